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
            return work.IsCompleted;
        }, seconds: 600, every: TimeSpan.FromMilliseconds(100));
        await work;
    }
}
