using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>A place in the log at which a follower's applier failed. A restore replays the log in the same way.</summary>
/// <param name="Applied">The transactions before the place. Their text is the object's content.</param>
internal sealed record ApplierStop(string Name, GtidSet Applied)
{
    public static Task WriteAsync(
        BackupVault vault, GtidSet applied, CancellationToken cancellation)
    {
        var content = Encoding.UTF8.GetBytes(applied.ToString());
        var id = Convert.ToHexStringLower(SHA256.HashData(content), 0, 8);
        return vault.WriteAsync(ObjectNames.Stops + id, content, cancellation);
    }

    public static async Task<List<ApplierStop>> AllAsync(
        BackupVault vault, CancellationToken cancellation)
    {
        var all = new List<ApplierStop>();
        await foreach (var found in vault.ListAsync(ObjectNames.Stops, "", cancellation))
        {
            if (await vault.ReadIntactAsync(found.Name, cancellation) is { } content)
            {
                all.Add(new ApplierStop(found.Name, Parse(found.Name, content)));
            }
        }

        return all;
    }

    /// <summary>Whether a replay from this copy comes to the place.</summary>
    public bool IsAfter(BaseCopy copy) => Applied.Contains(copy.Transactions);

    /// <summary>The object of the log that has the place; null: it is not archived.</summary>
    public ArchivedObject? In(ImmutableArray<ArchivedObject> log) =>
        log.Reverse().TakeWhile(one => !Applied.Contains(one.Head.After)).LastOrDefault();

    public ArchivedObject? Before(ImmutableArray<ArchivedObject> log) =>
        log.LastOrDefault(one => Applied.Contains(one.Head.After));

    private static GtidSet Parse(string name, byte[] content)
    {
        try
        {
            return GtidSet.Parse(Encoding.UTF8.GetString(content));
        }
        catch (FormatException e)
        {
            throw new BackupDamagedException(name, $"is not a GTID set: {e.Message}");
        }
    }
}
