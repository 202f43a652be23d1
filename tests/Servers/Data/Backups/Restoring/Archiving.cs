using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Servers.Backups.Restoring;

internal static class Archiving
{
    /// <summary>Archives the log, as an agent would, until some work has ended that commits and then waits for the archive.</summary>
    public static async Task WhileArchivingAsync(this ArchivedServer server, Task work)
    {
        await Eventually.HoldsAsync("the work has ended", async () =>
        {
            _ = await server.ArchiveAsync();
            return await Task.WhenAny(work, Task.Delay(100)) == work;
        }, seconds: 600);
        await work;
    }
}
