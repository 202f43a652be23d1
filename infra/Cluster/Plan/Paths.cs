namespace MySqlHa.Infra.Plan;

/// <summary>Paths on a machine. The scripts use the same paths.</summary>
internal static class Paths
{
    /// <summary>The data volume.</summary>
    public const string Data = "/var/lib/mysqlha";

    /// <summary>The volume for base copies and restore tests, if there is one.</summary>
    public const string Scratch = "/var/lib/mysqlha-scratch";

    public const string RingKey = "/etc/mysqlha/ring.key";

    public const string BackupKey = "/etc/mysqlha/backup.key";

    /// <summary>The tokens of the agents' API.</summary>
    public const string Tokens = "/etc/mysqlha/tokens";

    /// <summary>Additional host names that clients use for the cluster.</summary>
    public const string ClientNames = "/etc/mysqlha/client-names";

    /// <summary>The folder of the scripts that the units call.</summary>
    public const string Scripts = "/opt/mysqlha";

    /// <summary>The agent that runs: a link into the folder of versions.</summary>
    public const string Current = "/opt/mysqlha/current";

    /// <summary>The program that steps call. It has the staged version, also while an older agent runs.</summary>
    public const string Tool = "/opt/mysqlha/tool/mysqlha";

    /// <summary>The upload path of the agent's archive. Every login user can write there.</summary>
    public static string Upload(string version) => $"/var/tmp/mysqlha-{version}";

    public static string Version(string version) => $"/opt/mysqlha/versions/{version}";
}
