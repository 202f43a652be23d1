using System.Collections.Immutable;
using MySqlHa.Administration;
using MySqlHa.Backups;
using MySqlHa.Configuration;
using MySqlHa.Connections;
using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Supervision;
using static MySqlHa.Connections.ServerCalls;
using static MySqlHa.Runtime.EffectResults;

namespace MySqlHa.Runtime;

/// <summary>Effects that make room on the disk of a running server.</summary>
internal sealed class RoomEffects(AgentOptions options, MysqldHost host, BackupJobs backups, DiskReserve reserve, LoopPort loop)
{
    private const long WorthRotating = 16 * DiskSpace.MiB;

    // From these sizes on, a session is certain to matter for a disk that is nearly full.
    private const long LargeTemporaryTables = 8 * DiskSpace.MiB;
    private const long ManyRows = 10_000;

    // Ordinary statements and transactions are shorter than this, in milliseconds.
    private const long LongStatement = 250;
    private const long LongTransaction = 1000;

    private static readonly TimeSpan PurgeTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ArchiveTimeout = TimeSpan.FromSeconds(10);
    private readonly NewNames _behind = new();

    public async Task<EffectResult> FindUsersAsync(LocalServer server, FindDiskConsumers find, CancellationToken life)
    {
        var outcome = await server.DiskUsersAsync(Within(options.Timing.Lease * 2, life));
        if (outcome is not Outcome<ImmutableArray<DiskUser>>.Done { Value: var users })
        {
            return Of(outcome);
        }

        var fast = users.Any(IsCertain) ? [] : await FastWriters.AmongAsync(users, WrittenBy, life);
        var found = users.Select(user => UserOf(user, writesFast: fast.Contains(user.Session.Id)));
        return find.Returns(new RoomUse(DataDisk.Measure(options.Data).Free, [.. found]));
    }

    public async Task<EffectResult> EndAsync(LocalServer server, RoomRemedy remedy, CancellationToken life)
    {
        var outcome = await server.EndClientsAsync(
            remedy.Statements.Select(s => s.Id), remedy.Sessions.Select(s => s.Id), Within(options.Timing.Lease * 2, life));
        if (remedy.UsesReserve)
        {
            reserve.UseIfFull();
        }

        return Of(outcome);
    }

    public async Task<EffectResult> PurgeAsync(LocalServer server, PurgeLogs purge, CancellationToken life)
    {
        var logs = BinlogSizes.Read(options.MysqldDirectory);
        var archived = logs.FirstToKeep(purge.Had) is null ? GtidSet.Empty : await ArchivedOfAsync(purge.Had, life);
        var disk = DataDisk.Measure(options.Data);
        if (FirstToKeep(logs, disk, archived, purge.IfScarce) is { } first)
        {
            var isScarce = disk.Lacks(DiskRoom.Scarce) > 0;
            var outcome = await server.PurgeLogsAsync(Path.GetFileName(first), endsReaders: isScarce, Within(PurgeTimeout, life));
            if (outcome is Outcome<ImmutableArray<string>>.Done { Value: var readers })
            {
                NameReaders(readers, ended: isScarce);
            }

            return purge.Returns(new PurgeResult(logs.Bytes - BinlogSizes.Read(options.MysqldDirectory).Bytes), Of(outcome));
        }

        return purge.Rotate && logs.LastBytes >= WorthRotating
            ? Of(await server.RotateLogsAsync(Within(PurgeTimeout, life)))
            : new EffectResult();
    }

    /// <param name="needless">The transactions whose logs nothing needs.</param>
    internal static string? FirstToKeep(BinlogSizes logs, DiskSpace disk, GtidSet needless, GtidSet ifScarce)
    {
        string?[] choices =
            [logs.FirstToKeep(needless, disk.Lacks(DiskRoom.Low)), logs.FirstToKeep(ifScarce, disk.Lacks(DiskRoom.Scarce))];
        return choices.MaxBy(logs.BytesBefore);
    }

    internal static RoomUser UserOf(DiskUser user, bool writesFast) => new(
        ServerEffects.SessionOf(user.Session), writesFast ? RoomEvidence.Certain : EvidenceOf(user))
    {
        HasStatement = writesFast || HasLongStatement(user),
        KeepsRoom = user.TemporaryBytes >= LargeTemporaryTables || user.TransactionState.Length > 0,
        RollsBack = user.RollsBack,
    };

    /// <summary>The backups report a storage that fails, and room that gets scarce does not wait for it.</summary>
    private async Task<GtidSet> ArchivedOfAsync(GtidSet transactions, CancellationToken life)
    {
        try
        {
            return await backups.ArchivedOfAsync(transactions, Within(ArchiveTimeout, life));
        }
        catch (IOException)
        {
            return GtidSet.Empty;
        }
    }

    private void NameReaders(ImmutableArray<string> readers, bool ended)
    {
        var added = _behind.Among(readers);
        if ((ended && !readers.IsEmpty ? NewNames.List(readers) : added) is { } names)
        {
            loop.PostOrWait(new EventRaised(LogPurging.EventOf(names, ended)));
        }
    }

    private long? WrittenBy(long thread) => host.Running is { } mysqld ? ProcessUsage.WrittenBy(mysqld.Pid, thread) : null;

    private static bool IsCertain(DiskUser user) =>
        user.RebuildsTable || user.TemporaryBytes >= LargeTemporaryTables || user.ChangedRows >= ManyRows;

    private static bool HasLongStatement(DiskUser user) =>
        user.RebuildsTable || (user.HasStatement && user.Session.Milliseconds >= LongStatement);

    private static RoomEvidence EvidenceOf(DiskUser user)
    {
        if (IsCertain(user))
        {
            return RoomEvidence.Certain;
        }

        var writesForLong = user.ChangedRows > 0 && user.TransactionMilliseconds >= LongTransaction;
        return (HasLongStatement(user) && !user.Waits) || writesForLong ? RoomEvidence.Possible : RoomEvidence.None;
    }
}
