using MySqlHa.Packaging;

namespace MySqlHa.Infra.Plan;

/// <summary>The systemd units of the Debian package, adapted to the stack's paths and its data volume.</summary>
internal static class Units
{
    public static string Agent { get; } = Adapt("mysqlha.service");

    public static string Guard { get; } = Adapt("mysqlha-guard.service");

    public static string Fence { get; } = Adapt("mysqlha-fence.service");

    /// <summary>Without its data volume an agent must not start, because it would take itself for a new node.</summary>
    private static string Adapt(string unit) => DebianFiles.Text(unit)
        .Replace("ConditionPathExists=/etc/mysqlha/agent.yaml\n", "")
        .Replace("ExecStart=/usr/lib/mysqlha/", $"ExecStartPre=/usr/bin/mountpoint -q {Paths.Data}\nExecStart={Paths.Current}/")
        .Replace("/usr/lib/mysqlha/", "/opt/mysqlha/");
}
