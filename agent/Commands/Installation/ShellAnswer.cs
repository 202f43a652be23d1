namespace MySqlHa.Installation;

/// <summary>The output and exit code of a script that ran on a machine.</summary>
/// <param name="Lines">The lines that the script itself printed.</param>
/// <param name="Error">Standard error. If the script failed, its last line is the reason.</param>
public sealed record ShellAnswer(int Code, IReadOnlyList<string> Lines, string Error)
{
    public bool Good => Code == 0;

    public string Reason => Error.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries).LastOrDefault()
        ?? $"the connection ended with {Code}";
}
