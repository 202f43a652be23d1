using System.Collections.Immutable;
using System.Diagnostics;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Supervision;
using MySqlHa.Tables;

namespace MySqlHa.Backups;

/// <summary>
/// Proves on a follower that the backups can be restored. It computes checksums of the follower's tables at one moment, restores the
/// backups to exactly that moment in a temporary server, and checks and compares the tables there.
/// </summary>
internal sealed class BackupProof
{
    private const string Numbered = "its rows were numbered after the base copy; the next copy has their ids";

    private readonly ProofOrder _order;
    private readonly BackupVault _vault;
    private readonly IProgress<ProofProgress> _progress;
    private readonly ProofScratch _scratch;

    private BackupProof(ProofOrder order, BackupVault vault, IProgress<ProofProgress> progress)
    {
        _order = order;
        _vault = vault;
        _progress = progress;
        _scratch = new ProofScratch(order.Scratch);
    }

    private ScratchSpace Space => new(_order.Scratch, _order.Free, _order.Memory);

    /// <summary>
    /// Runs one proof. Only one may run at a time on a node. The result is also written to the backups, whether good or bad. Throws
    /// <see cref="ProofException"/> and <see cref="BackupStorageException"/> if there is no result, and
    /// <see cref="OperationCanceledException"/>. In any case nothing is left on the disk.
    /// </summary>
    public static async Task<ProofRecord> RunAsync(
        ProofOrder order,
        BackupVault vault,
        IProgress<ProofProgress> progress,
        CancellationToken cancellation)
    {
        Clear(order.Scratch);
        var proved = vault.Of(order.Following?.Turn.Primary ?? vault.Cluster);
        var proof = new BackupProof(order, proved, progress);
        proof._scratch.Begin();
        try
        {
            var before = await ProofRecords.NewestAsync(vault, cancellation);
            var record = await proof.RunAsync(before, cancellation);
            if (!order.IsStillValid())
            {
                throw new OperationCanceledException();
            }

            await ProofRecords.WriteAsync(vault, record, cancellation);
            return record;
        }
        finally
        {
            Clear(order.Scratch);
        }
    }

    /// <summary>Removes the remains of a proof whose agent was killed.</summary>
    public static void Clear(string scratch) => new ProofScratch(scratch).Clear();

    private async Task<ProofRecord> RunAsync(ProofRecord? before, CancellationToken cancellation)
    {
        var begun = DateTimeOffset.UtcNow;
        await RequireSpaceAsync(cancellation);
        await using var follower = new TableReader(_order.Agent, cancellation);

        // The first statements of a new session would wait for the pause, and all commits with them.
        _ = await SummedTables.RequireAsync(() => follower.RunAsync("DO 0"), cancellation);
        var taking = _order.Applier is { } applier
            ? applier.TakeAsync(_order.Agent, () => follower.BeginSnapshotAsync(), cancellation)
            : CommitPause.TakeAsync(_order.Agent, () => follower.BeginSnapshotAsync(), cancellation);
        var transactions = SummedTables.Value(await taking, cancellation);
        var at = DateTimeOffset.UtcNow;

        // information_schema reads the snapshot too, so the catalog needs neither the pause nor a lock.
        var shapes = await SummedTables.RequireAsync(
            () => follower.UseAsync(c => Catalog.ShapesAsync(c, null)), cancellation);
        var definitions = await SummedTables.RequireAsync(
            () => follower.UseAsync(c => Catalog.DefinitionsAsync(c)), cancellation);
        var tables = await SummedTables.RequireAsync(() => SummedTables.ComputeAsync(
            follower, shapes, _order, before?.NotCompared ?? [], done =>
                _progress.Report(new ProofProgress(ProofStep.Read, done, shapes.Length)),
            cancellation), cancellation);
        await follower.DisposeAsync(); // ends the snapshot

        var record = new ProofRecord
        {
            Node = _order.Node,
            Begun = begun,
            Ended = begun,
            Moment = at,
            Transactions = transactions,
            Bytes = tables.Sum(t => t.Bytes),
            Primary = _order.Following?.Turn.Primary,
        };
        try
        {
            var wanted = await InBackupsAsync(transactions, cancellation);
            var (archive, plan) = await PlanAsync(wanted, cancellation);
            var copied = record.Primary is null ? null : plan.Copy.Copy.Transactions;

            // A standby's test is about its own rows, on which a promotion depends. The primary tests its newest copy itself.
            var damaged = record.Primary is null ? DamagedAfter(plan.Copy, archive.Copies) : null;
            record = record with { Copy = plan.Copy.Id, Copied = copied, Damaged = damaged };
            record = await Space.WithinAsync(
                ending => RestoreAsync(archive, plan, record, definitions, tables, ending), null,
                (lack, e) => new ProofException(lack, e) { LacksSpace = true }, cancellation);
        }
        catch (Exception e) when (SaysNothingAboutBackups(e))
        {
            cancellation.ThrowIfCancellationRequested();
            throw new ProofException(e.Message, e);
        }
        catch (Exception e) when (DisprovesBackups(e))
        {
            cancellation.ThrowIfCancellationRequested();
            record = record with { Problem = e.Message };
            if (e is BackupDamagedException damaged)
            {
                await ArchiveSurvey.SuspectAsync(_vault, damaged.Name, cancellation);
            }
        }

        return record with { Ended = DateTimeOffset.UtcNow };
    }

    /// <summary>A sound copy may be passed over too, because it is newer than the follower's moment.</summary>
    private static string? DamagedAfter(StoredCopy used, CopyMap copies)
    {
        var latest = DateTimeOffset.UtcNow + BaseCopies.MaxClockSkew;
        var unusable = copies.Unusable.Select(one => one.Name).ToHashSet();
        var broken = copies.Copies.Where(copy => !copy.MissingParts.IsEmpty).Select(copy => copy.Id).ToHashSet();
        return copies.Ids
            .Where(id => string.CompareOrdinal(id, used.Id) > 0 && !(BaseCopies.TimeOf(id) > latest))
            .LastOrDefault(id => broken.Contains(id) || unusable.Contains(ObjectNames.Manifest(id)));
    }

    private static bool SaysNothingAboutBackups(Exception e) =>
        e is RestoreRefusedException { NeedsNewerServer: true }
            or RestoreFailedException { IsPassing: true }
            or SupervisionException { Error: SupervisionError.Stalled };

    private static bool DisprovesBackups(Exception e) =>
        e is RestoreRefusedException or RestoreFailedException
            or BackupDamagedException or SupervisionException;

    /// <summary>Checks disk and memory before the proof causes any load.</summary>
    private async Task RequireSpaceAsync(CancellationToken cancellation)
    {
        var ids = await BaseCopies.IdsAsync(_vault, cancellation);
        if (ids.Count == 0)
        {
            throw new ProofException("there is no base copy yet; 'mysqlha backup now' makes one");
        }

        try
        {
            var newest = await BaseCopies.ReadAsync(_vault, ids[^1], cancellation);
            RequireSpace(newest?.Files.Sum(file => file.Length) ?? 0);
        }
        catch (BackupDamagedException)
        {
            // The result of the proof will report it.
        }
    }

    private void RequireSpace(long data)
    {
        if (Space.FindShortage(data) is { } lack)
        {
            throw new ProofException(lack) { LacksSpace = true };
        }
    }

    /// <summary>A standby has markers that its primary lacks, and may lack some from before it began to follow.</summary>
    private async Task<GtidSet> InBackupsAsync(GtidSet executed, CancellationToken cancellation)
    {
        if (_order.Following?.Origin is not { } origin)
        {
            return executed;
        }

        var end = await ArchiveEnd.FindAsync(_vault, long.MaxValue, cancellation);
        return origin.Union(executed.Common(end?.Transactions ?? GtidSet.Empty));
    }

    /// <summary>Plans the restore, and retries for a while, because the follower's newest transactions may not be archived yet.</summary>
    private async Task<(ArchiveReader Archive, RestorePlan Plan)> PlanAsync(
        GtidSet transactions, CancellationToken cancellation)
    {
        var point = new RestorePoint.AtSet(transactions);
        var begun = Stopwatch.GetTimestamp();
        for (var pause = TimeSpan.FromSeconds(1); ; pause *= 2)
        {
            try
            {
                var archive = new ArchiveReader(_vault);
                return (archive, await archive.PlanAsync(point, cancellation));
            }
            catch (RestoreRefusedException e)
                when (!e.Missing.IsEmpty && Stopwatch.GetElapsedTime(begun) < _order.Timeout)
            {
                await Task.Delay(pause, cancellation);
            }
        }
    }

    private async Task<ProofRecord> RestoreAsync(
        ArchiveReader archive,
        RestorePlan plan,
        ProofRecord record,
        ImmutableDictionary<SchemaObject, DefinitionSums> definitions,
        ImmutableArray<SummedTable> tables,
        CancellationToken cancellation)
    {
        RequireSpace(plan.CopyBytes);
        var run = new RestoreRun(archive, _order.Mysqld, _scratch.Data)
        {
            InBackground = true,
            AssumedZone = _order.Zone,
            AcceptsNewIds = true,
            PreparedXa = XaDecisions.RollBack,
            Rate = Pace.RateFor(_order.Rate, _order.Longest, plan.CopyBytes),
            Strain = _order.Strain,
        };
        var steps = new InlineProgress(
            step => _progress.Report(new ProofProgress(ProofStep.Restore, 0, 0) { Restore = step }));
        _ = await run.RunAsync(plan, steps, cancellation);
        tables = [.. tables.Select(table => run.Renumbered.Contains(table.Shape.Name) ? table with { Runs = [], Why = Numbered } : table)];
        var options = new ScratchOptions
        {
            Command = _order.Mysqld,
            DataDirectory = _scratch.Data,
            RunDirectory = _scratch.Run,
            Settings = plan.Copy.Copy.Settings.SetItems(plan.DataSettings),
            Zone = _order.Zone,
        };
        var mysqld = await PrivateMysqld.StartAsync(options, cancellation);
        try
        {
            var access = new ServerAccess(PrivateMysqld.SocketOf(options), PrivateMysqld.User, "");
            await using var restored = new TableReader(access, cancellation) { LimitsScans = false };
            void Report(int done) =>
                _progress.Report(new ProofProgress(ProofStep.Compare, done, tables.Length));
            var there = new RestoredTables(restored, Report) { Strain = _order.Strain };
            var comparing = there.CompareAsync(record, definitions, tables, cancellation);
            await PrivateMysqld.WhileWorkingAsync(mysqld, comparing, "reading the restored tables");
            return await comparing;
        }
        finally
        {
            mysqld.Kill();
            _ = await mysqld.Exited;
        }
    }

    /// <summary>Reports at once, on the caller's thread, so that reports stay in order.</summary>
    private sealed class InlineProgress(Action<RestoreProgress> report) : IProgress<RestoreProgress>
    {
        public void Report(RestoreProgress value) => report(value);
    }
}
