using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Infra.Stacks;

/// <summary>Runs a script in the local bash, through standard input.</summary>
internal static class LocalShell
{
    /// <summary>Returns the exit code, and standard output followed by standard error.</summary>
    public static async Task<(int Code, string Output)> RunAsync(
        string option, string text, IReadOnlyDictionary<string, string>? environment = null)
    {
        var bash = new ProgramCall("bash", option) { Input = text };
        foreach (var (name, value) in environment ?? new Dictionary<string, string>())
        {
            bash.Variables[name] = value;
        }

        var (exit, output, errors) = await bash.TryAsync();
        return (exit, output + errors);
    }
}
