using System.CommandLine;
using MySqlHa.Sandbox;

namespace MySqlHa.Cli;

/// <summary>
/// <c>mysqlha completion bash|zsh</c>: prints the code with which a shell completes commands and options. The shell asks the program itself
/// (System.CommandLine's <c>[suggest]</c>), so the suggestions are always up to date.
/// </summary>
internal static class CompletionCommand
{
    private const string Bash = """
        _mysqlha() {
            local line=${COMP_LINE} word=${COMP_WORDS[COMP_CWORD]}
            local IFS=$'\n'
            COMPREPLY=($(compgen -W "$("${COMP_WORDS[0]}" "[suggest:${COMP_POINT}]" "${line}" 2>/dev/null)" -- "${word}"))
        }
        complete -o default -F _mysqlha mysqlha
        """;

    private const string Zsh = """
        #compdef mysqlha
        _mysqlha() {
            local -a all
            all=("${(@f)$("${words[1]}" "[suggest:${CURSOR}]" "${BUFFER}" 2>/dev/null)}")
            [[ -n "${all[1]}" ]] && compadd -a all || _files
        }
        compdef _mysqlha mysqlha
        """;

    public static Command Build()
    {
        var shell = new Argument<string>("shell") { Description = "bash or zsh" };
        shell.TakeOneOf("bash", "zsh");
        var command = new Command(
            "completion",
            "Prints code for shell completion with Tab: eval \"$(mysqlha completion bash)\"")
        {
            shell,
        };
        command.SetAction(parse =>
        {
            var code = parse.GetRequiredValue(shell) == "bash" ? Bash : Zsh;
            parse.InvocationConfiguration.Output.WriteLine(code);
        });
        return command;
    }
}
