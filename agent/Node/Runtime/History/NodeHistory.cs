using MySqlHa.Configuration;
using MySqlHa.Connections;
using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Runtime;

/// <summary>Joins the parts of the history of the load, and answers the requests for it. It needs no running mysqld.</summary>
internal sealed class NodeHistory
{
    /// <summary>A request is given up after 35 s. So much of it is for the other members, and so much for all.</summary>
    private static readonly TimeSpan CopyTimeout = TimeSpan.FromSeconds(6);
    private static readonly TimeSpan ReportTimeout = TimeSpan.FromSeconds(32);

    /// <summary>A server that is slow must not keep its node from sending the stored slices.</summary>
    private static readonly TimeSpan SliceTimeout = TimeSpan.FromSeconds(3);

    private readonly AgentOptions _options;
    private readonly NodeId _self;
    private readonly LoopPort _loop;
    private readonly HistoryStore _store;
    private readonly HistoryCopier _copier;

    public NodeHistory(AgentOptions options, NodeId self, MysqldSetup setup, MysqldHost host, LoopPort loop)
    {
        _options = options;
        _self = self;
        _loop = loop;
        _store = new HistoryStore(Path.Combine(options.StateDirectory, "history"));
        var caller = new Caller(options.Name, Caller.Reader, "");
        _copier = new HistoryCopier(_store, () => loop.KnownView, (request, end) => loop.AskAsync(request, caller, refused: null, end));
        Recorder = new HistoryRecorder(self, options.Name, setup, host, loop, _store);
        Events = new KeptEvents(Path.Combine(options.StateDirectory, "events.jsonl"), loop.History);
    }

    public HistoryRecorder Recorder { get; }

    public KeptEvents Events { get; }

    public IEnumerable<BackgroundJob> Jobs() =>
        [Recorder.Define(_options.Timing.Lease), _copier.Define(), Events.Define(_options.Timing.Lease)];

    public async Task<OperatorAnswer> AnswerAsync(CopyHistoryRequest request, CancellationToken cancellation)
    {
        if (request.UpToNow)
        {
            await EndSliceAsync(cancellation);
        }

        var copy = _store.After(request.Has, request.Since, _self, HistoryCopier.Room);
        var reason = new Reason(RequestCodes.Queries, $"{copy.Slices.Count} slices");
        return new OperatorAnswer(OperatorOutcome.Done, reason) { HistoryCopy = copy };
    }

    public async Task<OperatorAnswer> AnswerAsync(PastQueriesRequest request, CancellationToken cancellation)
    {
        var now = DateTimeOffset.UtcNow;
        if (PastSpan.Refusal(request, now) is { } why)
        {
            return Refused(why);
        }

        var deadline = ServerCalls.Within(ReportTimeout, cancellation);
        var (since, until) = PastSpan.Of(request, now);
        var isRecent = until > now - (2 * HistorySlice.Period);
        var copying = _copier.CopyAsync(isRecent, CopyTimeout, cancellation);
        if (isRecent)
        {
            await EndSliceAsync(cancellation);
        }

        var unreached = await copying;
        try
        {
            var past = new PastReport(_store, request, deadline).Make(since, until, _loop.KnownView, unreached);
            var text = $"the history from {TimeText.Of(since)} to {TimeText.Of(until)}";
            return new OperatorAnswer(OperatorOutcome.Done, new Reason(RequestCodes.Queries, text)) { Past = past };
        }
        catch (OperationCanceledException)
        {
            return Refused($"{_options.Name} could not read so much history in {ReportTimeout.TotalSeconds:0} s; ask for a shorter span");
        }
    }

    private static OperatorAnswer Refused(string why) => new(OperatorOutcome.Refused, new Reason(RequestCodes.BadSpan, why));

    /// <summary>If that fails or takes long, the report names the gap. It goes on, because a sample that is given up is lost.</summary>
    private async Task EndSliceAsync(CancellationToken cancellation) =>
        _ = await Recorder.EndSliceAsync(cancellation).EndsWithinAsync(SliceTimeout, cancellation);
}
