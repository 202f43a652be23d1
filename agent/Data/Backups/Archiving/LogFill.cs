using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>
/// Supplies transactions that a leader has to archive, but that its own log lacks because it was cloned recently. Other members have them
/// in their logs, and write them beside the archive. The leader archives them in order, before its own transactions.
/// </summary>
internal static class LogFill
{
    /// <summary>Called on a member: writes the wanted transactions that this member's log contains.</summary>
    /// <param name="vault">The cluster's backups.</param>
    /// <param name="cutter">Reads this member's binary log.</param>
    /// <param name="epoch">The epoch of the leader that asks.</param>
    /// <param name="wanted">The transactions that the leader asks for.</param>
    /// <param name="executed">What this member has executed.</param>
    /// <param name="cancellation">After a cancellation the leader ignores what was written.</param>
    public static async Task WriteAsync(
        BackupVault vault,
        LogCutter cutter,
        long epoch,
        GtidSet wanted,
        GtidSet executed,
        CancellationToken cancellation)
    {
        var run = Guid.NewGuid().ToString("N");
        var left = executed.Minus(wanted);
        var written = GtidSet.Empty;
        var number = 0L;
        while (cutter.Next(left, executed, cancellation) is { } piece)
        {
            await PutAsync(piece);
            left = left.Union(piece.Holds);
            written = written.Union(piece.Holds);
        }

        if (number > 0)
        {
            await PutAsync(new LogPiece([], GtidSet.Empty, null, null));
        }

        Task PutAsync(LogPiece piece)
        {
            var head = new LogHead
            {
                Epoch = epoch,
                Number = ++number,
                Previous = "",
                Before = written,
                Holds = piece.Holds,
                First = piece.First,
                Last = piece.Last,
                Part = piece.Part,
                PartAt = piece.PartAt,
                Until = DateTimeOffset.UtcNow,
                Server = "",
            };
            var content = LogObjectFormat.Write(new LogObject(head, piece.Events));
            return vault.WriteAsync(ObjectNames.Fill(epoch, run, number), content, cancellation);
        }
    }

    /// <summary>
    /// Called on the leader: returns the names of the objects of one member, the one that supplied the most, and their transactions. One
    /// member is enough: all logs end with the same transactions, so the others have nothing older. Empty: no member has completed its
    /// answer. Also returns how many objects the longest answer has, complete or not. An answer that fails and is repeated is no progress.
    /// </summary>
    public static async Task<(IReadOnlyList<string> Names, GtidSet Holds, int Supplied)> FindAsync(
        BackupVault vault, long epoch, CancellationToken cancellation)
    {
        var names = new List<string>();
        await foreach (var found in vault.ListAsync(ObjectNames.FillsOf(epoch), "", cancellation))
        {
            names.Add(found.Name);
        }

        (IReadOnlyList<string> Names, GtidSet Holds) best = ([], GtidSet.Empty);
        var runs = names.GroupBy(name => name[..name.LastIndexOf('/')]).ToList();
        foreach (var run in runs)
        {
            if (await vault.ReadIntactAsync(run.Last(), cancellation) is not { } content)
            {
                continue;
            }

            // The last object has no events, and names the transactions of the others.
            var (head, events) = LogObjectFormat.Read(run.Last(), content);
            var isComplete = events.Length == 0;
            if (isComplete && head.Before.Count > best.Holds.Count)
            {
                best = ([.. run.SkipLast(1)], head.Before);
            }
        }

        var longest = runs.Select(run => run.Count()).DefaultIfEmpty().Max();
        return (best.Names, best.Holds, longest);
    }

    /// <summary>Deletes all objects that were supplied to leaders of epochs before this one.</summary>
    public static async Task ClearAsync(
        BackupVault vault, long before, CancellationToken cancellation)
    {
        var names = new List<string>();
        await foreach (var found in vault.ListAsync(ObjectNames.Fills, "", cancellation))
        {
            if (string.CompareOrdinal(found.Name, ObjectNames.FillsOf(before)) >= 0)
            {
                break;
            }

            names.Add(found.Name);
        }

        foreach (var name in names)
        {
            await vault.DeleteAsync(name, cancellation);
        }
    }
}
