using MySqlHa.Packaging;

namespace MySqlHa.Infra.Plan;

/// <summary>The systemd units and the scripts that they call. The Debian package's files are their templates.</summary>
internal static class Units
{
    private const string PackageScripts = "/usr/lib/mysqlha";
    private const string PackageProgram = $"{PackageScripts}/mysqlha";

    public static string Agent { get; } = Unit("mysqlha.service");

    public static string Guard { get; } = Unit("mysqlha-guard.service");

    public static string Fence { get; } = Unit("mysqlha-fence.service");

    public static string FenceScript { get; } = DebianFiles.Text("fence");

    public static string HandOverScript { get; } =
        DebianFiles.Text("hand-over").Replace(PackageProgram, Paths.Tool, StringComparison.Ordinal);

    /// <summary>
    /// The package's units start only once agent.yaml exists. The stack's units need the data volume instead: without that volume, an agent
    /// would take itself for a new node.
    /// </summary>
    private static string Unit(string name) => DebianFiles.Text(name)
        .Replace("ConditionPathExists=/etc/mysqlha/agent.yaml\n", "", StringComparison.Ordinal)
        .Replace(
            $"ExecStart={PackageProgram}",
            $"ExecStartPre=/usr/bin/mountpoint -q /var/lib/mysqlha\nExecStart={Paths.Current}/mysqlha",
            StringComparison.Ordinal)
        .Replace(PackageScripts, Paths.Scripts, StringComparison.Ordinal);
}
