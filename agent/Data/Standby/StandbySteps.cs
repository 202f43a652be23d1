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

/// <summary>The steps of one leader beside one primary, one at a time. They decide nothing.</summary>
internal sealed class StandbySteps : IAsyncDisposable
{
    /// <summary>A standby that needs longer is too far behind for a planned promotion.</summary>
    private static readonly TimeSpan CatchUpTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(3);

    /// <summary>How long a promotion waits for a setting that has just arrived.</summary>
    private static readonly TimeSpan SettingsTimeout = TimeSpan.FromSeconds(3);

    private readonly IStandbyNode _node;
    private readonly BackupJobs _backups;
    private readonly StagedData _staged;
    private readonly LocalServer _server;
    private readonly CancellationTokenSource _leads;
    private readonly TableReader _session;
    private readonly NoteExchange _notes;
    private readonly StandbyReporter _reporter;
    private ArchiveChannel? _channel;
    private CopyJob? _copy;

    public StandbySteps(
        IStandbyNode node,
        BackupJobs backups,
        StagedData staged,
        LocalServer server,
        CancellationToken leads)
    {
        _node = node;
        _backups = backups;
        _staged = staged;
        _server = server;
        _leads = CancellationTokenSource.CreateLinkedTokenSource(leads, node.Life);
        _session = new TableReader(node.Agent, _leads.Token) { LimitsScans = false };
        _notes = new NoteExchange(node, backups, _leads.Token);
        _reporter = new StandbyReporter(node, _notes, _leads.Token);
    }

    public bool HasEnded => _leads.IsCancellationRequested;

    public bool IsCopying => _copy is not null;

    public JobProgress? Job => _copy?.Job;

    public async Task<StandbyResult> RunAsync(StandbyStep step, StandbyRecord record, PrimaryTerm turn) => step switch
    {
        StandbyStep.Watch =>
            new StandbyResult { Progress = _notes.Watch(record), HasOldKey = turn.Key != _backups.VaultOf(record.Root).Key },
        StandbyStep.Close => await CloseAsync(record),
        StandbyStep.FindLostWrites => await CountAsync(turn.Promotion!),
        StandbyStep.Copy => await CopyAsync(record),
        StandbyStep.Follow => await FollowAsync(record),
        StandbyStep.CatchUp => await ApplyAllAsync(record, stops: false, CatchUpTimeout),
        StandbyStep.Drain => await DrainAsync(record),
        _ => await FinishAsync(record.Claim!.Turn.Promotion!),
    };

    public async ValueTask DisposeAsync()
    {
        await _leads.CancelAsync();
        if (_channel is not null)
        {
            await _channel.DisposeAsync();
        }

        if (_copy is not null)
        {
            await _copy.DisposeAsync();
        }

        await _session.DisposeAsync();
        _leads.Dispose();
    }

    private ArchiveChannel ChannelOf(StandbyRecord record) =>
        _channel ??= new ArchiveChannel(_node, _server, () => _backups.VaultOf(record.Turn.Primary), record.Position!, _leads.Token);

    /// <summary>An earlier run of the agent may have left a channel too.</summary>
    private async Task RemoveChannelAsync()
    {
        _ = await _session.UseAsync(LinkChannel.RemoveAsync);
        if (_channel is not null)
        {
            await _channel.EndFeedAsync();
        }
    }

    /// <summary>The place is read first, so that no transaction beyond the set is before it.</summary>
    private async Task<ArchivePosition> OwnPositionAsync()
    {
        var epoch = _node.View!.Epoch;
        var number = _backups.Archived is { } end && end.Epoch == epoch ? end.Number : 0;
        return new ArchivePosition(epoch, number, await _session.ExecutedAsync(), DateTimeOffset.UtcNow);
    }

    private async Task<StandbyResult> CloseAsync(StandbyRecord record)
    {
        await _notes.ExchangeNowAsync(record);
        var limit = ServerCalls.Within(CloseTimeout, _leads.Token);
        await using var session = new TableReader(_node.Agent, limit);
        try
        {
            var obstacle = (await Writers.LongWorkAsync(session, session)).FirstOrDefault();
            if (obstacle is null)
            {
                await Writers.CloseClusterAsync(session);

                // read_only would not prevent XA COMMIT.
                obstacle = (await Writers.LongWorkAsync(session, session)).FirstOrDefault();
            }

            obstacle ??= (await _node.StopWords.ListAsync(limit)).IsSettled
                ? null
                : "the standby may not have the stop words of a full-text table yet; try again in 20 s";
            if (obstacle is not null)
            {
                return new StandbyResult { Problem = obstacle };
            }

            var own = await OwnPositionAsync();
            await _backups.ArchiveNowAsync(own.Transactions, limit);
            return new StandbyResult { Own = own };
        }
        catch (Exception e) when (limit.IsCancellationRequested || MysqlSession.IsServersAnswer(e))
        {
            return new StandbyResult { Problem = "its statements did not end in time, or were not archived; try again later" };
        }
    }

    private async Task<StandbyResult> CountAsync(Promotion promotion)
    {
        await using var session = _session.OtherSession();
        await Writers.CloseClusterAsync(session);
        var own = await OwnPositionAsync();
        var applied = promotion.Applied?.Transactions ?? GtidSet.Empty;
        var surplus = own.Transactions.Minus(promotion.Start.Transactions.Union(applied));
        var lost =
            LostWritesSearch.Run(_node.MysqldDirectory, own.Transactions, surplus, _leads.Token);
        return new StandbyResult { Own = own, Lost = lost };
    }

    private async Task<StandbyResult> CopyAsync(StandbyRecord record)
    {
        if (_copy is null)
        {
            await RemoveChannelAsync();
            _channel = null;
            var hasData = record.HasData(_node.View!.ClusterId);
            _copy = new CopyJob(_node, _staged, () => _backups.VaultOf(record.Turn.Primary), hasData);
            _copy.Start(_leads.Token);
        }

        var cause = record.CopyCause is { } why ? $"the standby has old data until a new copy is complete, because {why}" : null;
        var problem = cause is not null && _copy.Problem is { } failure ? $"{cause}; {failure}" : cause ?? _copy.Problem;
        var result = new StandbyResult { Staged = _copy.Result, Applied = record.Position, Problem = problem };
        return Complete(record, result, isAtEnd: true);
    }

    private async Task<StandbyResult> FollowAsync(StandbyRecord record)
    {
        var channel = ChannelOf(record);
        var hasNewSetting = channel.Awaited is not null && _reporter.Settings is { WasJustAtWork: true, IsAtWork: false };
        var result = await channel.KeepAsync(_session, atOnce: hasNewSetting);
        var note = _notes.NoteOf(record);
        await _reporter.StopWords.AdvanceAsync(note?.StopWords, mayRebuild: result.Applied?.Until >= note?.At);
        return Complete(record, result, isAtEnd: false);
    }

    /// <summary>Applies the rest of the log, and then the primary's last settings.</summary>
    private async Task<StandbyResult> ApplyAllAsync(
        StandbyRecord record, bool stops, TimeSpan timeout)
    {
        var applying = ChannelOf(record).ApplyAllAsync(_session, stops, timeout);
        await _notes.ExchangeNowAsync(record);
        var applied = await applying;
        var isAtEnd = applied is { IsBehind: false, Problem: null, Break: null };
        await _reporter.StopWords.AdvanceAsync(_notes.NoteOf(record)?.StopWords, mayRebuild: false);
        var waited = Stopwatch.StartNew();
        var result = Complete(record, applied, isAtEnd);
        while (isAtEnd && _reporter.Settings.IsAtWork && waited.Elapsed < SettingsTimeout)
        {
            await Task.Delay(50, _leads.Token);
            result = Complete(record, applied, isAtEnd);
        }

        return result;
    }

    private async Task<StandbyResult> DrainAsync(StandbyRecord record)
    {
        var follows = record.Phase == StandbyPhase.Following;
        var result = follows ? await ApplyAllAsync(record, stops: true, DrainTimeout) : new StandbyResult();
        if (result.IsBehind)
        {
            return result;
        }

        await RemoveChannelAsync();
        return result with { Own = await OwnPositionAsync() };
    }

    private async Task<StandbyResult> FinishAsync(Promotion promotion)
    {
        if (!promotion.Planned)
        {
            _ = await _session.UseAsync(RestoredData.RaiseTermsAsync);
        }

        return new StandbyResult();
    }

    private StandbyResult Complete(StandbyRecord record, StandbyResult result, bool isAtEnd) =>
        _reporter.Complete(record, result, new StandbyWork(_channel, _copy, isAtEnd));
}
