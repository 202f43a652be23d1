using MySqlHa.Packaging;

namespace MySqlHa.Infra.Plan;

/// <summary>The systemd units and the scripts that they call, for the stack's paths. The Debian package uses the same templates.</summary>
internal static class Units
{
    private static readonly Layout Stack = new($"{Paths.Current}/mysqlha", Paths.Tool, Paths.Scripts, IsStack: true);

    public static string Agent { get; } = Stack.Render("mysqlha.service");

    public static string Guard { get; } = Stack.Render("mysqlha-guard.service");

    public static string Fence { get; } = Stack.Render("mysqlha-fence.service");

    public static string FenceScript { get; } = DebianFiles.Text("fence");

    public static string HandOverScript { get; } = Stack.Render("hand-over");
}
