namespace MySqlHa.ApiClient;

/// <summary>Exit codes for scripts. Their numbers never change.</summary>
public static class ExitCodes
{
    public const int Ok = 0;
    public const int Error = 1;

    /// <summary>Invalid arguments or configuration: repeating the command does not help.</summary>
    public const int Usage = 2;

    /// <summary>The cluster answers, but has no leader.</summary>
    public const int NoLeader = 3;

    /// <summary>The cluster refused, with a reason; nothing was done.</summary>
    public const int Refused = 4;

    /// <summary>It is unknown whether the request was carried out: check before you repeat it.</summary>
    public const int Unknown = 5;

    public const string Help =
        "Exit codes: 0 ok, 1 error, 2 usage or configuration, 3 no leader, 4 refused, 5 outcome unknown (check before you repeat it).";
}
