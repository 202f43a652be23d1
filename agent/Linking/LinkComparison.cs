using System.Diagnostics;
using MySqlHa.Model;
using MySqlHa.Replication;

namespace MySqlHa.Linking;

/// <summary>Compares all rows and definitions of both sides in the background, and again from time to time.</summary>
/// <param name="isWayIn">The source takes the writes.</param>
/// <param name="equalAt">A clean result in the other direction, which counts until there is a new one.</param>
internal sealed class LinkComparison(
    ILinkNode node, LinkSource source, bool isWayIn, DateTimeOffset? equalAt, CancellationToken cancellation)
{
    private static readonly TimeSpan Every = TimeSpan.FromMinutes(30);
    private readonly ServerAccess _source = LinkSessions.AccessTo(source, node.OnSource);
    private readonly Dictionary<SchemaObject, (int Times, string What)> _faults = [];
    private Queue<SchemaObject>? _left;
    private TablePosition? _position;
    private RowCount _rows = new(0);
    private volatile LinkProgress _result = new() { EqualAt = equalAt, Compared = equalAt is null ? null : 1 };
    private volatile string? _interruption;

    public bool IsWayIn => isWayIn;

    public DateTimeOffset? EqualAt => _result.EqualAt;

    /// <summary>Adds the state of the comparison to that of a channel.</summary>
    public LinkProgress AddTo(LinkProgress channel)
    {
        var result = _result;
        var interruption = channel.WaitsFor.IsEmpty ? _interruption : null; // otherwise the channel is its cause
        var waits = result.EqualAt is not null ? null : result.Problem ?? interruption ?? "the rows are still being compared";
        return channel with
        {
            Compared = result.Compared ?? _rows.Share,
            SecondsLeft = result.Compared is null ? _rows.SecondsLeft : null,
            EqualAt = result.EqualAt,
            Problem = channel.Problem ?? result.Problem,
            WaitsFor = waits is null ? channel.WaitsFor : channel.WaitsFor.Add(waits),
        };
    }

    public async Task<Nothing> RunAsync()
    {
        while (true)
        {
            var begun = Stopwatch.GetTimestamp();
            while (await LinkRunner.OutcomeAsync(ContinueAsync) is var outcome and not Outcome<Nothing>.Done)
            {
                _interruption = $"the comparison is interrupted: {ServerCalls.Sentence(outcome)}";
                await Task.Delay(TimeSpan.FromSeconds(1), cancellation);
            }

            // Definitions are read without a lock, so only a fault that is found twice counts.
            var sure = _faults.Values.Where(f => f.Times > 1).Select(f => f.What).ToList();
            var remedy = isWayIn ? "run 'mysqlha link start --again'" : "correct the source, or go back with --unverified";
            _result = new LinkProgress
            {
                Compared = 1,
                EqualAt = _faults.Count == 0 ? DateTimeOffset.UtcNow : null,
                Problem = sure.Count == 0 ? null : $"{NewNames.List(sure)}; {remedy}",
            };
            _left = _faults.Count == 0 ? null : new Queue<SchemaObject>(_faults.Keys);
            var rest = sure.Count < _faults.Count ? TimeSpan.Zero : Stopwatch.GetElapsedTime(begun) * 10;
            await Task.Delay(rest + (_left is null ? Every : TimeSpan.FromSeconds(2)), cancellation);
        }
    }

    private async Task<Nothing> ContinueAsync()
    {
        var (writable, copy) = isWayIn ? (_source, node.Agent) : (node.Agent, _source);
        await using var comparer = new LiveComparer(writable, copy, cancellation, acrossLink: true) { Position = _position };
        if (isWayIn)
        {
            comparer.WaitStatement = WayIn.WaitStatementAsync;
        }

        if (_left is null)
        {
            await using var counted = new TableReader(writable, cancellation);
            (_rows, _left) = (await RowCount.OfAsync(counted), new Queue<SchemaObject>(await comparer.ObjectsAsync(null, null)));
        }

        var before = _rows.Done;
        comparer.Pause = _ =>
        {
            (_rows.Done, _position, _interruption) = (before + comparer.Rows, comparer.Position, null);
            return Task.CompletedTask;
        };
        while (_left.TryPeek(out var what))
        {
            var verdict = await comparer.CompareAsync(what);
            var fault = verdict.Difference is not { Keys: var keys } ? verdict.WhyNotCompared
                : $"{what} differs between the source and the cluster{(keys.IsEmpty ? "" : $" at {Quoted.Of(keys[0])}")}";
            _ = _faults.Remove(what, out var earlier);
            _ = fault is not null && _faults.TryAdd(what, (earlier.Times + 1, fault));
            _result = fault is null ? _result : _result with { EqualAt = null };
            (_, _position) = (_left.Dequeue(), null);
        }

        return default;
    }
}
