using System.Collections.Immutable;
using System.Diagnostics;
using MySqlHa.Administration;
using MySqlHa.Backups;
using MySqlHa.Connections;
using MySqlHa.Linking;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Supervision;
using MySqlHa.Tables;

namespace MySqlHa.Standby;

/// <summary>R26: keeps the leader's channel and its <see cref="ArchiveFeed"/> running. After any fault it creates both anew.</summary>
/// <param name="leads">Cancelled before a demotion begins, and when the server ends.</param>
internal sealed class ArchiveChannel(
    IStandbyNode node,
    LocalServer server,
    Func<BackupVault> primary,
    ArchivePosition start,
    CancellationToken leads)
    : IAsyncDisposable
{
    /// <summary>An applier that fails this often at one place will not pass it.</summary>
    private const int Attempts = 3;

    /// <summary>A full disk or table, a lock timeout, a deadlock, and a server that was read-only or interrupted.</summary>
    private static readonly int[] PassingErrors = [3, 1021, 1114, 1205, 1213, 1290, 1317];

    private static readonly TimeSpan Retry = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan UrgentPatience = TimeSpan.FromSeconds(0.5);

    private readonly Stopwatch _age = Stopwatch.StartNew();
    private readonly Stopwatch _sinceStart = new();
    private readonly Stopwatch _sinceAdvance = Stopwatch.StartNew();
    private readonly Stopwatch _withoutProgress = new();
    private ArchiveFeed? _feed;
    private GtidSet _executed = GtidSet.Empty;
    private int _failures;
    private bool _applierRuns;

    /// <summary>Why an earlier feed has ended, until a later one makes progress.</summary>
    private string? _lastProblem;
    private string? _break;
    private ImmutableSortedDictionary<string, string>? _lastAwaited;

    public ArchivePosition Applied { get; private set; } = start;

    /// <summary>The settings that the next transactions need, when all earlier ones are applied; null: it waits for none.</summary>
    public ImmutableSortedDictionary<string, string>? Awaited =>
        _feed is { Awaited: { } settings, IsAllApplied: true } ? settings : _lastAwaited;

    /// <summary>The server lacks settings of the primary. A transaction may fail for that, and a new copy would not help.</summary>
    public bool LacksSettings { get; set; }

    public bool IsIdle => _feed?.IsIdle == true;

    /// <summary>Its position is still the logged one, or that of a copy, which says nothing about the lag.</summary>
    public bool IsStarting => _age.Elapsed < Retry * 2;

    public bool HasBacklog => _feed is { IsAllApplied: false } || _sinceAdvance.Elapsed < Retry;

    private StandbyResult Result =>
        new() { Applied = Applied, Break = _break, Problem = FeedProblem ?? _lastProblem };

    /// <summary>Other settings are needed only after the transactions that were sent.</summary>
    private string? FeedProblem =>
        _feed is { Awaited: not null, IsAllApplied: false } ? null : _feed?.Problem;

    /// <summary>The present feed will not get the server any further.</summary>
    private bool IsOver =>
        _feed is null || !_applierRuns || _feed.IsCut || (_feed.HasEnded && _feed.IsAllApplied);

    /// <param name="atOnce">There is no pause after a fault.</param>
    public async Task<StandbyResult> KeepAsync(TableReader session, bool atOnce = false)
    {
        await ObserveAsync(session, node.ReaderPatience);
        var mayStart = atOnce || Result.Problem is null || _sinceStart.Elapsed > Retry;
        if (IsOver && _break is null && mayStart)
        {
            _ = await session.UseAsync(LinkChannel.RemoveAsync);
            await EndFeedAsync();
            await StartAsync(session);
        }

        return Result;
    }

    /// <summary>Waits until everything is applied that is archived now, or until that proves impossible.</summary>
    /// <param name="stops">Nothing later is applied.</param>
    public async Task<StandbyResult> ApplyAllAsync(
        TableReader session, bool stops, TimeSpan timeout)
    {
        _ = await KeepAsync(session, atOnce: true);
        _feed?.SeekEnd(stops);
        var waited = Stopwatch.StartNew();
        var before = Applied;
        while (!IsOver && !_feed!.HasReachedEnd && waited.Elapsed < timeout)
        {
            await Task.Delay(20, leads);
            await ObserveAsync(session, UrgentPatience);
        }

        if (_feed is { HasReachedEnd: true })
        {
            _lastProblem = null;
            return Result;
        }

        var isWorking = !IsOver && (!_feed!.IsAllApplied || Applied != before);
        var isUnexplained = IsOver && Result is { Problem: null, Break: null };
        return isWorking || isUnexplained
            ? Result with { IsBehind = true }
            : Result with { Problem = Result.Problem ?? "the primary's backups do not answer; check the bucket" };
    }

    public async ValueTask DisposeAsync() => await EndFeedAsync();

    public async Task EndFeedAsync()
    {
        if (_feed is { } feed)
        {
            if (_applierRuns)
            {
                _lastProblem = feed.Problem ?? _lastProblem;
            }

            _lastAwaited = Awaited;
            _feed = null;
            await feed.DisposeAsync();
        }
    }

    private async Task StartAsync(TableReader session)
    {
        var row = await session.RowAsync($"SELECT @@version AS version, {DataSettings.Columns}");
        var zone = ZoneOffsets.Of(await session.RowAsync(ZoneOffsets.OfSystem));
        var tail = new ArchiveTail(primary, Applied, Path.Combine(node.Data, "standby-log"));
        var source = new LoopbackSource();
        var applying = new ApplyingServer(row.Text("version"), DataSettings.Of(row), zone);
        _feed = new ArchiveFeed(tail, source, applying, Applied);
        _sinceStart.Restart();
        _withoutProgress.Restart();
        var statements = source.Listen(Path.GetDirectoryName(node.Agent.Socket)!);
        _feed.Start(leads);
        await server.StartLinkAsync(statements, leads);
        _applierRuns = true;
    }

    private async Task ObserveAsync(TableReader session, TimeSpan patience)
    {
        if (_feed is not { } feed)
        {
            return;
        }

        var executed = await session.ExecutedAsync();
        feed.Confirm(executed);
        var hasAdvanced = feed.Applied != Applied;
        if (hasAdvanced)
        {
            Applied = feed.Applied;
            _sinceAdvance.Restart();
            _failures = 0;
            _lastProblem = null;
        }

        if (_lastAwaited is not null && (hasAdvanced || !feed.IsAllApplied))
        {
            _lastAwaited = null;
            _lastProblem = null;
        }

        if (feed.IsAllApplied || !executed.Equals(_executed))
        {
            _executed = executed;
            _withoutProgress.Restart();
        }

        if (feed.IsAllApplied)
        {
            _break ??= feed.Break;
        }

        if (_applierRuns && !hasAdvanced)
        {
            var state = await ChannelState.ReadAsync(session, $"CHANNEL_NAME = '{LinkChannel.Name}'");
            ObserveThreads(state, feed);
        }

        if (_applierRuns && _withoutProgress.Elapsed > patience)
        {
            await EndReadersAsync();
        }
    }

    private void ObserveThreads(ChannelState? state, ArchiveFeed feed)
    {
        if (state?.ApplierError is var (number, cause))
        {
            var mayPass = PassingErrors.Contains(number) || LacksSettings;
            if (!mayPass)
            {
                _failures++;
            }

            _lastProblem = $"the standby cannot apply a transaction of the primary ({cause})";
            _break = _failures >= Attempts ? _lastProblem : null;
            _applierRuns = false;
        }
        else if (state is not { Applies: true } || (state.HasStopped && !feed.HasEnded))
        {
            var error = state?.ReceiverError ?? "no error is known";
            _lastProblem = $"the leader's channel has stopped ({error}); see its mysqld.log";
            _applierRuns = false;
        }
    }

    private async Task EndReadersAsync()
    {
        _withoutProgress.Restart();
        var outcome = await server.FreeApplierAsync(
            ends: true, (branches, enough) => ErrantLog.Prepared(node.MysqldDirectory, branches, enough, leads), leads);
        if (outcome is Outcome<LockHolders>.Done { Value.Sessions: [_, ..] ended })
        {
            var sessions = string.Join(", ", ended.Select(session => session.Id));
            node.ReportEvent(
                new Reason(EventCodes.Standby, $"these sessions were ended, because they blocked the primary's changes: {sessions}"));
        }
    }
}
