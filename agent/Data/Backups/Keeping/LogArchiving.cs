using System.Globalization;
using Microsoft.Extensions.Logging;
using MySqlHa.Connections;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Supervision;

namespace MySqlHa.Backups;

/// <summary>While this node leads an established epoch: archives committed transactions within a second.</summary>
internal sealed class LogArchiving(
    OpenBackups backups,
    string dataDirectory,
    IBackupNode node,
    BackupConditions conditions,
    ILogger logger)
    : IAsyncDisposable
{
    private static readonly TimeSpan Every = TimeSpan.FromMilliseconds(700);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(30);

    /// <summary>
    /// After this delay the archive is reported as late. Also the precision with which other members learn how far it is.
    /// </summary>
    private static readonly TimeSpan Late = TimeSpan.FromSeconds(10);

    /// <summary>How often to check whether a base copy contains what the archived log lacks.</summary>
    private static readonly TimeSpan GapInterval = TimeSpan.FromSeconds(20);

    /// <summary>How often to check whether another cluster archives to the same place.</summary>
    private static readonly TimeSpan OthersInterval = TimeSpan.FromSeconds(20);

    private readonly SemaphoreSlim _due = new(0);
    private TimeSpan _pause = Every;
    private ExecutedTransactions? _executed;
    private LogArchiver? _archiver;
    private BackupVault? _vault;
    private long _epoch;
    private DateTimeOffset _since;
    private string _problem = "";
    private string _gap = "";
    private DateTimeOffset _gapCheckedAt;
    private DateTimeOffset _othersCheckedAt;
    private DateTimeOffset _seen;

    /// <summary>Null: this node does not archive, or has not found the end yet.</summary>
    public ArchivePosition? End => _archiver?.End;

    /// <summary>Begins the next round at once, and returns when these transactions are archived.</summary>
    public async Task ArchiveNowAsync(GtidSet transactions, CancellationToken cancellation)
    {
        _ = _due.Release();
        while (End?.Transactions.Contains(transactions) != true)
        {
            await Task.Delay(10, cancellation);
        }
    }

    /// <summary>Its problem depends on the age of what is not archived, so it reports that by itself.</summary>
    public BackgroundJob Job() =>
        new("log-archive", "archive committed transactions", () => _pause, RoundAsync) { Wake = _due, ReportProblem = _ => { } };

    public ValueTask DisposeAsync()
    {
        _due.Dispose();
        return DisconnectAsync();
    }

    /// <summary>A server keeps its zone until it restarts.</summary>
    private SettingsRecord RecordInForce()
    {
        var record = node.Record;
        var running = node.View is { } view ? view.Configuration?.Member(view.Self)?.TimeZone : null;
        return running is null || running == record.Zone()
            ? record
            : record with { Values = record.Values.SetItem(SettingsRecord.ZoneKey, running) };
    }

    private ValueTask DisconnectAsync() => _executed?.DisposeAsync() ?? ValueTask.CompletedTask;

    private async Task<string> RoundAsync(CancellationToken cancellation)
    {
        var round = Task.Run(() => TryArchiveAsync(cancellation), CancellationToken.None);
        while (!await round.EndsWithinAsync(Every, CancellationToken.None))
        {
            // A call to a bucket takes half a minute to fail, and one to a folder may hang for ever.
            ReportIfLate();
        }

        _problem = await round;
        ReportIfLate();
        var longer = _pause * 2 < LongestPause ? _pause * 2 : LongestPause;
        _pause = _problem.Length == 0 ? Every : longer;
        return _problem;
    }

    private async Task<string> TryArchiveAsync(CancellationToken cancellation)
    {
        try
        {
            return await ArchiveAsync(cancellation);
        }
        catch (Exception e) when (e is BackupStorageException or BackupConflictException
            or BackupDamagedException or BackupKeyException
            or SupervisionException or IOException or UnauthorizedAccessException)
        {
            return e.Message;
        }
        catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
        {
            return ""; // the agent or its server ends
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return $"{e.GetType().Name}: {e.Message}";
        }
    }

    private async Task<string> ArchiveAsync(CancellationToken cancellation)
    {
        var epoch = EpochNow();
        if (epoch == 0 || backups.Vault is not { } vault)
        {
            _archiver = null;
            _since = DateTimeOffset.UtcNow;
            ReportGap("");
            conditions.SetProblem("others", "");
            ReportWanted(0, Model.GtidSet.Empty);
            return "";
        }

        if (_archiver is null || _epoch != epoch || _vault != vault)
        {
            // The connection of an earlier epoch may be to a server that has ended.
            await DisconnectAsync();
            _executed = null;
            var version = node.View!.Member(node.View.Self)?.MysqlVersion ?? "";
            var cutter = new LogCutter(dataDirectory);
            _archiver = new LogArchiver(vault, cutter, epoch, version, TimeProvider.System)
            {
                CopyMark = node.Standby?.Mark,
                HasNumbered = node.HasNumbered,
                TakeStopWords = node.StopWords.TakeNewsAsync,
            };
            _vault = vault;
            _epoch = epoch;
            _since = DateTimeOffset.UtcNow;
            BackupLog.Archiving(logger, vault.Place, vault.Key);
        }

        var read = DateTimeOffset.UtcNow;
        _executed ??= new ExecutedTransactions(node.Agent);
        var executed = await _executed.ReadAsync(ServerCalls.Within(Timeout, node.Life));
        if (EpochNow() != _epoch)
        {
            return "";
        }

        if (executed is not Outcome<Executed>.Done { Value: var transactions })
        {
            return ServerCalls.Sentence(executed);
        }

        _archiver.HasStandby = node.View?.Standby is { ReadOnly: false };
        _archiver.Record = RecordInForce();
        await _archiver.ArchiveAsync(transactions, read, cancellation);
        ReportWanted(epoch, _archiver.Wanted);
        if (!_archiver.Wanted.IsEmpty)
        {
            return "this node was cloned recently, and waits for other nodes to supply"
                + " the transactions that its log lacks";
        }

        _since = read;
        if (read - _seen >= Late)
        {
            _seen = read;
            conditions.Update(known => known with { ArchivedUntil = read });
        }

        await CheckGapAsync(vault, _archiver, cancellation);
        await CheckOtherClustersAsync(vault, cancellation);
        return "";
    }

    /// <summary>
    /// Machines that are copied with their data form a cluster with the same id. Its first leader opens a later epoch, and nothing that
    /// this node archives after that can be restored.
    /// </summary>
    private async Task CheckOtherClustersAsync(BackupVault vault, CancellationToken cancellation)
    {
        if (DateTimeOffset.UtcNow - _othersCheckedAt >= OthersInterval)
        {
            _othersCheckedAt = DateTimeOffset.UtcNow;
            var hasLaterEpoch = await ArchiveEnd.HasLaterEpochAsync(vault, _epoch, cancellation);
            var isOtherCluster = hasLaterEpoch && EpochNow() == _epoch;
            conditions.SetProblem("others", isOtherCluster
                ? $"another cluster with this one's id archives to {vault.Place} too,"
                    + " and they corrupt each other's backups: give each of them a new 'backup.to'"
                : "");
        }
    }

    /// <summary>Other members see this in the node's reports.</summary>
    private void ReportWanted(long epoch, Model.GtidSet wanted)
    {
        var log = wanted.IsEmpty ? null : new Model.WantedLog(epoch, wanted);
        conditions.Update(known => known with { Wanted = log });
    }

    /// <summary>
    /// Transactions that could not be archived are reported until a base copy contains them. The follower that makes copies makes one for
    /// that.
    /// </summary>
    private async Task CheckGapAsync(
        BackupVault vault, LogArchiver archiver, CancellationToken cancellation)
    {
        if (!archiver.Missing.IsEmpty && DateTimeOffset.UtcNow - _gapCheckedAt >= GapInterval)
        {
            _gapCheckedAt = DateTimeOffset.UtcNow;
            if (await NewestCopyAsync(vault, cancellation) is { } copy)
            {
                archiver.MarkCopied(copy.Transactions);
            }
        }

        ReportGap(archiver.Missing.IsEmpty ? ""
            : "the archived log lacks transactions that no node has in a log any more: "
            + $"{RestorePlanner.Shortened(archiver.Missing)}. Moments from then to the next base copy"
            + " cannot be restored; a follower makes that copy now");
    }

    /// <summary>Null: there is none, or it is damaged.</summary>
    private static async Task<BaseCopy?> NewestCopyAsync(
        BackupVault vault, CancellationToken cancellation)
    {
        var ids = await BaseCopies.IdsAsync(vault, cancellation);
        if (BaseCopies.NewestOf(ids, DateTimeOffset.UtcNow) is not { } newest)
        {
            return null;
        }

        var id = ids.Last(one => BaseCopies.TimeOf(one) == newest);
        return await BackupDamagedException.OrNullAsync(BaseCopies.ReadAsync(vault, id, cancellation));
    }

    private void ReportGap(string gap)
    {
        if (gap.Length > 0 && gap != _gap)
        {
            BackupLog.Gap(logger, gap);
        }

        _gap = gap;
        conditions.SetGap(gap);
    }

    /// <summary>The epoch that this node archives; 0: none.</summary>
    private long EpochNow()
    {
        if (node.View is not { } view || view.Standby?.AwaitsData() == true)
        {
            return 0;
        }

        var leader = view.EpochOpen ? view.Leader : null;
        return ArchiveGate.EpochOf(view.Self, leader, view.Epoch, view.Established, node.LeaseRuns());
    }

    private void ReportIfLate()
    {
        var isResponsible = _problem.Length > 0 || _archiver is not null;
        var isLate = isResponsible && DateTimeOffset.UtcNow - _since > Late;
        var why = _problem.Length > 0
            ? _problem
            : "the storage is slow, does not answer, or cannot keep up with the commits";
        var since = FormattableString.Invariant($"{_since.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC");
        var problem = $"nothing that was committed since {since} is archived: {why}";
        conditions.SetProblem("log", isLate ? problem : "");
    }
}
