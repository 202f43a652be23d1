using System.Reflection;
using System.Text;

namespace MySqlHa.Infra.Plan;

/// <summary>
/// Builds shell input for the machines. A step is an embedded script preceded by its variables. It is sent over standard input, so that a
/// failure shows its output and not the whole script. The shell reads all of it before running it, or a child process could consume the
/// rest as input.
/// </summary>
internal static class Shell
{
    /// <summary>Runs a step as root, for any login user.</summary>
    public const string Runner = $"{AsRoot} bash -s";

    /// <summary>The last lines of every step.</summary>
    internal const string End = "main </dev/null\nflush\n";

    private const string AsRoot =
        "root=; [ \"$(id -u)\" = 0 ] || root='sudo -n'; $root true || "
        + "{ echo \"$(hostname): $(id -un) may not use sudo without a password: set loginUser to one who may\" >&2; exit 1; }; $root";

    /// <summary>Builds the input for <see cref="Runner"/>.</summary>
    public static string Step(string script, params (string Name, string Value)[] variables) => Step([script], variables);

    /// <summary>Joins several scripts. The last defines the step, and the others define functions that it calls.</summary>
    public static string Step(IEnumerable<string> scripts, params (string Name, string Value)[] variables)
    {
        var text = new StringBuilder();
        foreach (var (name, value) in variables)
        {
            _ = text.Append(name).Append('=').Append(Quoted(value)).Append('\n');
        }

        return text.Append(Script("common")).AppendJoin("", scripts.Select(Script)).Append(End).ToString();
    }

    /// <summary>A short script as a command of its own, run as root: standard input is left to it.</summary>
    public static string Command(string script, params (string Name, string Value)[] variables) =>
        $"{AsRoot} {string.Join(' ', variables.Select(v => $"{v.Name}={Quoted(v.Value)}").Prepend("env"))} sh -c {Quoted(Script(script))}";

    /// <summary>The script's own text, without variables.</summary>
    public static string Script(string name)
    {
        var resource = $"{typeof(Shell).Namespace}.Scripts.{name}.sh";
        using var stream = typeof(Shell).Assembly.GetManifestResourceStream(resource)
            ?? throw new InvalidOperationException($"there is no script {name}");
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd().ReplaceLineEndings("\n");
    }

    /// <summary>Quotes any value as one shell word.</summary>
    public static string Quoted(string value) => $"'{value.Replace("'", "'\\''", StringComparison.Ordinal)}'";
}
