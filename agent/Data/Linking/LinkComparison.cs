using System.Diagnostics;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Tables;

namespace MySqlHa.Linking;

/// <summary>
/// Compares both sides in the background, in rounds. The first round compares everything, and so does one from time to time. The others
/// compare what replayed statements have put in doubt, and the faults of the last round.
/// A switch relies on <see cref="EqualAt"/>. So a new statement or a first fault withdraws it at once, although a fault is reported only
/// when a second round has found it too.
/// </summary>
/// <param name="isWayIn">The source takes the writes.</param>
/// <param name="equalAt">A clean result in the other direction, which counts until there is a new one.</param>
/// <param name="start">The place in the writable side's log from which on statements count.</param>
internal sealed class LinkComparison(
    ILinkNode node,
    LinkSource source,
    bool isWayIn,
    DateTimeOffset? equalAt,
    LinkPosition start,
    CancellationToken cancellation)
{
    /// <summary>The least pause between two rounds that compare everything.</summary>
    private static readonly TimeSpan Every = TimeSpan.FromMinutes(30);

    /// <summary>A round uses about a core on each side. Resting this many times as long keeps that below a tenth of the time.</summary>
    private const int RestFactor = 10;

    /// <summary>The least pause before a fault is looked at again, so that DDL under way can reach the other side.</summary>
    private static readonly TimeSpan AfterFault = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan AfterInterruption = TimeSpan.FromSeconds(1);

    /// <summary>How soon a new statement is noticed. A switch waits only a few seconds for its comparison.</summary>
    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(250);

    private readonly ServerAccess _source = LinkSessions.AccessTo(source, node.OnSource);
    private readonly Dictionary<SchemaObject, (int Times, string What)> _faults = [];
    private ReplayedStatements.Doubts _doubts = new();
    private long _coveredStatements;
    private Queue<SchemaObject>? _left;
    private TablePosition? _position;
    private RowCount _rows = new(0);
    private volatile LinkProgress _result = new()
    {
        EqualAt = equalAt,
        Compared = equalAt is null ? null : 1,
    };
    private volatile string? _interruption;

    public bool IsWayIn => isWayIn;

    public ReplayedStatements Statements { get; } = new(start);

    /// <summary>Statements have run whose results are not compared yet.</summary>
    public bool IsOutdated => Statements.Count > Volatile.Read(ref _coveredStatements);

    public DateTimeOffset? EqualAt => IsOutdated ? null : _result.EqualAt;

    private string Unfinished => Statements.LastWrite > Volatile.Read(ref _coveredStatements)
        ? "rows that were logged as statements are still being compared; set binlog_format=ROW, and let the clients reconnect"
        : "the rows are still being compared";

    /// <summary>Adds the state of the comparison to that of a channel.</summary>
    public LinkProgress AddTo(LinkProgress channel)
    {
        var result = IsOutdated ? _result with { EqualAt = null } : _result;
        var interruption = channel.WaitsFor.IsEmpty ? _interruption : null; // otherwise the channel is its cause
        var waits = result.EqualAt is not null ? null : result.Problem ?? interruption ?? Unfinished;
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
        var clock = Stopwatch.StartNew();
        var nextWhole = TimeSpan.Zero;
        var wholeAt = DateTimeOffset.UtcNow;
        while (true)
        {
            var begun = clock.Elapsed;
            (_doubts, var statements) = Statements.Take();
            _doubts.All |= begun >= nextWhole;
            await CompareAsync();

            var took = clock.Elapsed - begun;
            if (_doubts.All)
            {
                nextWhole = clock.Elapsed + Every + (took * RestFactor);
                wholeAt = DateTimeOffset.UtcNow;
            }

            var confirmedFaults = PublishResult(wholeAt);
            Volatile.Write(ref _coveredStatements, statements);
            _left = null;
            var needsConfirmation = confirmedFaults < _faults.Count;
            var rest = AfterFault + (needsConfirmation ? TimeSpan.Zero : took * RestFactor);
            var due = _faults.Count == 0 ? nextWhole : clock.Elapsed + rest;

            // Writes that are logged as statements may never pause.
            if (Statements.LastWrite > statements)
            {
                await Task.Delay(took, cancellation);
            }

            do
            {
                await Task.Delay(LookEvery, cancellation);
            }
            while (!IsOutdated && clock.Elapsed < due);
        }
    }

    /// <summary>Goes on after each interruption, until all objects in doubt are compared.</summary>
    private async Task CompareAsync()
    {
        while (true)
        {
            var outcome = await LinkRunner.OutcomeAsync(ContinueAsync);
            if (outcome is Outcome<Nothing>.Done)
            {
                return;
            }

            _interruption = $"the comparison is interrupted: {ServerCalls.Sentence(outcome)}";
            await Task.Delay(AfterInterruption, cancellation);
        }
    }

    /// <summary>Returns the number of confirmed faults.</summary>
    private int PublishResult(DateTimeOffset wholeAt)
    {
        // Definitions are read without a lock, so only a fault that is found twice counts.
        var confirmed = _faults.Values.Where(f => f.Times > 1).Select(f => f.What).ToList();
        var remedy = isWayIn
            ? "run 'mysqlha link start --again'"
            : "correct the source, or go back with --unverified";
        _result = new LinkProgress
        {
            Compared = 1,
            EqualAt = _faults.Count == 0 ? wholeAt : null,
            Problem = confirmed.Count == 0 ? null : $"{NewNames.List(confirmed)}; {remedy}",
        };
        return confirmed.Count;
    }

    private async Task<Nothing> ContinueAsync()
    {
        var (writable, copy) = isWayIn ? (_source, node.Agent) : (node.Agent, _source);
        await using var comparer = new LiveComparer(writable, copy, cancellation, acrossLink: true)
        {
            Position = _position,
        };
        if (isWayIn)
        {
            comparer.WaitStatement = WayIn.WaitStatementAsync;
        }

        if (_left is null)
        {
            await using var counted = new TableReader(writable, cancellation);
            if (_result.Compared is null)
            {
                _rows = new RowCount(await RowCount.EstimateAsync(counted));
            }

            var objects = await comparer.ObjectsAsync(null, null);
            _left = new Queue<SchemaObject>(_doubts.Among(objects).Union(_faults.Keys));
        }

        var reported = 0L;
        comparer.Pause = _ =>
        {
            _rows.Add(comparer.Rows - reported);
            reported = comparer.Rows;
            _position = comparer.Position;
            _interruption = null;
            return Task.CompletedTask;
        };
        while (_left.TryPeek(out var what))
        {
            var verdict = await comparer.CompareAsync(what);
            Record(what, verdict);
            _ = _left.Dequeue();
            _position = null;
        }

        return default;
    }

    private void Record(SchemaObject what, Verdict verdict)
    {
        var fault = verdict.WhyNotCompared;
        if (verdict.Difference is { Keys: var keys })
        {
            var atKey = keys.IsEmpty ? "" : $" at {Quoted.Of(keys[0])}";
            fault = $"{what} differs between the source and the cluster{atKey}";
        }

        _ = _faults.Remove(what, out var earlier);
        if (fault is not null)
        {
            _faults.Add(what, (earlier.Times + 1, fault));
            _result = _result with { EqualAt = null };
        }
    }
}
