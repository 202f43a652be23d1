namespace MySqlHa.ApiClient;

/// <summary>Exit codes for scripts. Their numbers never change.</summary>
public static class ExitCodes
{
    public const int Ok = 0;
    public const int Error = 1;
    public const int Usage = 2;
    public const int NoLeader = 3;
    public const int Refused = 4;
    public const int Unknown = 5;
    public const int Warning = 6;

    public const string Help =
        "Exit codes: 0 ok, 1 error, 2 usage or configuration, 3 no leader, 4 refused, 5 outcome unknown (check before you repeat it).";

    internal static IReadOnlyList<(int Code, string Meaning)> Meanings { get; } =
    [
        (Ok, "Done"),
        (Error, "An error, which the message explains"),
        (Usage, "Invalid arguments or configuration: repeating the command does not help"),
        (NoLeader, "The cluster answers, but has no leader. For `status --check`: clients cannot commit"),
        (Refused, "The cluster refused, with a reason; nothing was done"),
        (Unknown, "The result is unknown: check before you repeat the command"),
        (Warning, "Only `status --check`: clients can commit, but the verdict is a warning"),
    ];
}
