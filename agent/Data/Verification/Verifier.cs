using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Tables;

namespace MySqlHa.Verification;

/// <summary>Runs all checks of this node's data, and carries out repairs of tables. The core decides what follows from a finding.</summary>
public sealed class Verifier
{
    /// <summary>The pause after a complete pass, so that little data is not checked all the time.</summary>
    public static readonly TimeSpan BetweenPasses = TimeSpan.FromSeconds(30);

    /// <summary>How soon an altered table or a sign of damage is noticed.</summary>
    private static readonly TimeSpan Every = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan AfterFailure = TimeSpan.FromSeconds(5);

    private readonly IVerifiedNode _node;
    private readonly CheckLedger _ledger;
    private readonly LeaderConnection _link;
    private readonly AlteredTables _altered;
    private readonly NumberingJob _numberings;
    private readonly NumberedIds _ids;
    private readonly StopWordChecks _stopWords;
    private readonly LeaderStopWords _leaderWords;
    private readonly PageChecks _pages;
    private readonly DamageSigns _signs;

    public Verifier(IVerifiedNode node)
    {
        _node = node;
        _link = new LeaderConnection(node);
        _ledger =
            new CheckLedger(Path.Combine(node.StateDirectory, "checks.json"), node.ReportChecks);
        _altered = new AlteredTables(node, _ledger);
        _stopWords = new StopWordChecks(node, _link);
        _numberings = new NumberingJob(node, _ledger) { Defined = Defined };
        _leaderWords = new LeaderStopWords(node, _ledger, _numberings);
        _ids = new NumberedIds(node, _link, _numberings);
        _pages = new PageChecks(node, _ledger);
        _signs = new DamageSigns(node, _pages);
        Requested = new RequestedComparisons(node, _link, _ledger, _stopWords);
    }

    public RequestedComparisons Requested { get; }

    public ILeaderStopWords LeaderWords => _leaderWords;

    /// <summary>Meanwhile the server has read_only without super_read_only.</summary>
    public bool IsRepairing => _link.IsRepairing;

    /// <summary>Reports the results of the agent's last run, and returns the jobs that go on from there.</summary>
    public IEnumerable<BackgroundJob> Jobs()
    {
        _node.ReportChecks(_ledger.Record.Checks);
        var rows = new RowChecks(_node, _link, _ledger, _stopWords);
        return
        [
            new("ddl", "check the binary log's DDL", () => Every, stop => FailureOfAsync(() => ReadDdlAsync(stop))) { FirstDelay = Every },
            new("check-progress", "save the checks' progress", () => Every, Save) { FirstDelay = Every },
            Check("numberings", "the binary log's numberings", _numberings.WatchAsync),
            Check("leader-numberings", "the leader's numberings", _numberings.ConfirmAsync),
            Check("keyless-tables", "the tables without a key", _numberings.ListAsync),
            Check("numbered-ids", "the ids of numbered rows", _ids.ProveAsync),
            Check("tables-aside", "the tables that are set aside", _ids.PutBackAsync),
            Check("stop-words", "the stop words", _stopWords.ContinueAsync),
            Check("leader-stop-words", "the leader's stop words", _leaderWords.ContinueAsync),
            Check("rows", "the rows", rows.ContinueAsync),
            Check("altered-tables", "the altered tables", rows.ConfirmAsync),
            Check("table-files", "the tables' files", _altered.ReadFilesAsync),
            Check("pages", "the pages", _pages.ContinueAsync),
            Check("damage-signs", "mysqld's log", token => _signs.ReadLogAsync(startFailed: false, token)),
            Check("shared-files", "the shared files", _signs.CheckSharedFilesAsync),
            Check("binary-logs", "the binary logs", _signs.CheckBinaryLogsAsync),
            Check("table-keys", "the tables' keys", _altered.NameTablesWithoutKeyAsync),
        ];
    }

    /// <summary>On the leader: when this returns, the core has been told of every ALTER TABLE that has ended.</summary>
    /// <remarks>The job that reads the same log reports a failure.</remarks>
    public Task ReadAlteredTablesAsync(CancellationToken cancellation) => FailureOfAsync(() => ReadDdlAsync(cancellation));

    /// <inheritdoc cref="NumberedIds.MustSetAside"/>
    public bool MustSetAside(bool replaysAnother) => _ids.MustSetAside(replaysAnother);

    /// <summary>On a leader, before clients are let in: renames the tables whose ids it has not proved.</summary>
    public Task<Outcome<Nothing>> SetAsideAsync(CancellationToken cancellation) =>
        Outcomes.OfAsync(() => _ids.SetAsideAsync(cancellation), () => "setting tables aside");

    /// <inheritdoc cref="NumberingJob.HasNumbered"/>
    public bool HasNumbered(GtidSet transaction) => _numberings.HasNumbered(transaction);

    /// <summary>After a start of mysqld: when this returns, the core has been told of the damage that mysqld reported.</summary>
    public async Task StartedAsync(bool endedByItself)
    {
        if (await FailureOfAsync(() => _signs.ReadLogAsync(endedByItself, _node.Life)) is { Length: > 0 } why)
        {
            _node.ReportFailure("mysqld's log", why);
        }
    }

    /// <summary>Nothing that is known about the old data holds for the new one.</summary>
    public void DataReplaced(bool byClone)
    {
        _signs.Forget();
        _numberings.DataReplaced(byClone);
        _ledger.Update(_ => new CheckRecord(new DataChecks { ChecksClone = byClone }));
    }

    /// <summary>Refuses on the leader, which a repair would close to clients, and whose logs it would purge.</summary>
    public async Task<(Outcome<Nothing> Outcome, bool HasChanged)> RepairAsync(
        long epoch,
        NodeAddress leader,
        IEnumerable<TableName> tables,
        CancellationToken cancellation,
        IReadOnlyList<TableName>? stopWords = null)
    {
        // The view can be older than the order, so it counts only for the same epoch.
        var leads = _node.View is { } view && view.Epoch == epoch && view.Leader == view.Self;
        if (leads)
        {
            var refusal = new ServerRefusal(RefusalReason.Unfit, $"This node leads epoch {epoch}, and only a follower is repaired.");
            return (new Outcome<Nothing>.Refused(refusal), HasChanged: false);
        }

        return await _link.RepairAsync(epoch, valid => ReplaceRowsAsync(leader, [.. tables], stopWords, valid), cancellation);
    }

    /// <summary>Load and lag postpone a check, which is no failure. <see cref="CheckSchedule"/> tells when checks are overdue.</summary>
    internal static bool Postpones(Exception e) =>
        e is RefusedException { Refusal.Reason: RefusalReason.NotApplied or RefusalReason.Busy or RefusalReason.ReadOnly };

    private void Defined(IEnumerable<TableName> tables)
    {
        _stopWords.Defined(tables);
        _leaderWords.Defined(tables);
    }

    private void Save()
    {
        var leads = _node.Self is { Role: MemberRole.Leader };
        _ledger.Update(record => CheckSchedule.Judged(record, leads, isSwitchedOff: _node.CheckShare == 0, DateTimeOffset.UtcNow));
        _altered.Save();
        _ledger.Save();
    }

    private async Task<(Outcome<Nothing> Outcome, bool HasChanged)> ReplaceRowsAsync(
        NodeAddress leader, List<TableName> tables, IReadOnlyList<TableName>? stopWords, CancellationToken valid)
    {
        // This node's rows may be the right ones, so each is archived before it is overwritten.
        var replaced = new ReplacedRows(_node.ArchiveDirectory);
        var repair = new TableRepair(_node.AccessTo(leader), _node.Agent, replaced.SaveAsync, valid)
        {
            Rebuild = stopWords is null ? null : local => _stopWords.RebuildAsync(local, stopWords, valid),
        };
        var unproved = _numberings.Unproved.Where(one => !one.IsAside && tables.Contains(one.Table)).ToList();
        var outcome = await repair.RunAsync(tables);
        if (outcome is Outcome<Nothing>.Done)
        {
            _numberings.Proved(unproved);
            _stopWords.Defined(tables);
            _ledger.UpdateChecks(checks => stopWords is null ? checks : checks with { CopyAfter = DateTimeOffset.UtcNow });
        }

        if (replaced.Path is { } path)
        {
            _node.ReportEvent(new Reason(
                EventCodes.RowsArchived, $"the rows that the repair replaced are in {path}"));
        }

        return (outcome, repair.HasChanged);
    }

    private Task ReadDdlAsync(CancellationToken cancellation)
    {
        _altered.Update(cancellation);
        return Task.CompletedTask;
    }

    /// <summary>A round runs while mysqld does, and ends with it at the latest.</summary>
    private BackgroundJob Check(string name, string what, Func<CancellationToken, Task> check)
    {
        return new(name, $"check {what}", () => Every, RoundAsync)
        {
            FirstDelay = Every,
            AfterFailure = AfterFailure,
            HasLongRounds = true,
        };

        async Task<string> RoundAsync(CancellationToken cancellation)
        {
            if (_node.Self is not { Mysqld: MysqldState.Running })
            {
                return "";
            }

            using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation, _node.Life);
            return await FailureOfAsync(() => check(stop.Token), mayPostpone: true);
        }
    }

    /// <summary>Empty: the check has not failed. MySQL's message is left out, because it may quote a row.</summary>
    private static async Task<string> FailureOfAsync(Func<Task> check, bool mayPostpone = false)
    {
        try
        {
            await check();
            return "";
        }
        catch (OperationCanceledException)
        {
            return ""; // the server, the epoch or the agent has ended
        }
        catch (Exception e) when (mayPostpone && Postpones(e))
        {
            throw new RoundPostponedException(e);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return e is DbException error ? $"MySQL's error {MysqlDriver.ErrorNumber(error)}" : e.Message;
        }
    }
}
