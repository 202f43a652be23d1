using MySqlHa.Backups;
using MySqlHa.Model;

namespace MySqlHa.Tests.Fixtures.Backups;

/// <summary>Writes an archive with one transaction per hour, each in its own object, and a base copy at the end of each day.</summary>
internal static class HourlyArchive
{
    private const string Uuid = "3e11fa47-71ca-11e1-9e33-c80aa9429562";

    public static GtidSet UpTo(long to) => to == 0 ? GtidSet.Empty : GtidSet.Of(Uuid, 1, to);

    /// <summary>Returns the ids of the copies, oldest first.</summary>
    public static async Task<List<string>> WriteAsync(BackupVault vault, int days, DateTimeOffset end)
    {
        for (var hour = 1; hour <= days * 24; hour++)
        {
            await WriteLogAsync(vault, hour, end.AddDays(-days).AddHours(hour));
        }

        var ids = new List<string>();
        for (var day = 1; day <= days; day++)
        {
            ids.Add(await MadeUpBackups.CopyAsync(vault, end.AddDays(day - days), UpTo(day * 24), parts: 2));
        }

        return ids;
    }

    /// <param name="lost">Transactions before this one that could not be archived.</param>
    public static Task WriteLogAsync(BackupVault vault, int number, DateTimeOffset at, int lost = 0, int epoch = 1)
    {
        var head = new LogHead
        {
            Epoch = epoch, Number = number, Previous = "", Before = UpTo(number + lost - 1), Holds = GtidSet.Of(Uuid, number + lost),
            Server = "8.4.7", Until = at, Lost = UpTo(number + lost - 1).Minus(UpTo(number - 1)),
        };
        var events = MadeUpBackups.Events([new LoggedTransaction(Uuid, number + lost, at)]);
        return vault.WriteAsync(ObjectNames.Log(epoch, number), LogObjectFormat.Write(new LogObject(head, events)), CancellationToken.None);
    }
}
