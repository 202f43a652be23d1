using MySqlHa.ApiClient;

namespace MySqlHa.Sandbox;

/// <summary>Finds the mysqld that a sandbox runs, and the mysql client beside it.</summary>
public static class Mysqld
{
    /// <summary>
    /// Returns the absolute path of the first of these: the requested mysqld, the one in MYSQLD, the one with which the sandbox was
    /// created, the one that ./sandbox found or downloaded, the one in PATH. Throws if there is none.
    /// </summary>
    public static string Choose(string? asked, SandboxSettings? made)
    {
        var named = asked ?? Environment.GetEnvironmentVariable("MYSQLD")
            ?? (File.Exists(made?.Mysqld) ? made.Mysqld : Environment.GetEnvironmentVariable("MYSQLHA_SANDBOX_MYSQLD"));
        if (named is { Length: > 0 })
        {
            var path = Path.GetFullPath(named);
            return File.Exists(path) ? path : throw new SandboxException(ExitCodes.Error, $"there is no mysqld at {path}");
        }

        return OnPath("mysqld") ?? throw new SandboxException(
            ExitCodes.Error,
            "no mysqld is on the PATH: ./sandbox downloads one; otherwise install MySQL 8.4 or 9.x, or name its server with --mysqld");
    }

    /// <summary>Returns the mysql client that came with the server, otherwise the one in PATH. Throws if there is none.</summary>
    public static string Client(SandboxSettings settings)
    {
        var folder = Path.GetDirectoryName(settings.Mysqld)!;
        string[] places = [Path.Combine(folder, "mysql"), Path.Combine(folder, "..", "bin", "mysql")];
        return places.Where(File.Exists).Select(Path.GetFullPath).FirstOrDefault() ?? OnPath("mysql")
            ?? throw new SandboxException(ExitCodes.Error, $"there is no mysql client beside {settings.Mysqld} and none on the PATH");
    }

    private static string? OnPath(string program) =>
        $"{Environment.GetEnvironmentVariable("PATH")}:/usr/sbin".Split(':', StringSplitOptions.RemoveEmptyEntries)
            .Select(folder => Path.Combine(folder, program)).FirstOrDefault(File.Exists);
}
