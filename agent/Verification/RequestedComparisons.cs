using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Diagnostics;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Tables;

namespace MySqlHa.Verification;

/// <summary>Comparisons that operators request. Each runs beside the requests that ask for its progress, and ends when they stop.</summary>
internal sealed class RequestedComparisons(IVerifiedNode node, LeaderLink link, CheckLedger ledger)
{
    private const int MaxRunning = 4;
    private const int MaxKeys = 20;

    /// <summary>Limits each list, so that the answer fits into a message.</summary>
    private const int MaxListed = 200;

    private static readonly TimeSpan AnswerAfter = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<long, Job> _jobs = new();

    public async Task<OperatorAnswer> AnswerAsync(CompareRequest request, CancellationToken cancellation)
    {
        foreach (var (forgotten, _) in _jobs.Where(j => j.Value.IsForgotten))
        {
            _ = _jobs.TryRemove(forgotten, out _);
        }

        var id = request.Comparison ?? Random.Shared.Next(1, int.MaxValue);
        if (request.Comparison is null)
        {
            if (Refusal() is { } refused)
            {
                return refused;
            }

            var begun = _jobs[id] = new Job { View = new ComparisonView(id, Done: false, 0, 0) };
            begun.Work = Task.Run(() => RunAsync(begun, request, cancellation), CancellationToken.None);
        }

        if (!_jobs.TryGetValue(id, out var job))
        {
            return Refused("not-compared", $"this node does not know comparison {id} any more; begin a new one");
        }

        job.AskedAt = Stopwatch.GetTimestamp();
        if (await Task.WhenAny(job.Work, Task.Delay(AnswerAfter, cancellation)) != job.Work)
        {
            return new OperatorAnswer(OperatorOutcome.Done, new Reason("comparing", "the comparison is under way"))
            {
                Comparison = job.View,
            };
        }

        return await job.Work ?? new OperatorAnswer(OperatorOutcome.Done, new Reason("compared", "the comparison has ended"))
        {
            Comparison = job.View with { Done = true },
        };
    }

    /// <summary>Compares everything for the agent itself. Each difference becomes a defect of this node.</summary>
    public async Task CompareAllAsync(NodeId self, CancellationToken cancellation)
    {
        var request = new CompareRequest(0, self, null, null, null);
        while (await AnswerAsync(request, cancellation) is { Comparison: { Done: false } running })
        {
            cancellation.ThrowIfCancellationRequested();
            request = request with { Comparison = running.Id };
        }
    }

    private static OperatorAnswer Refused(string code, string text) => new(OperatorOutcome.Refused, new Reason(code, text));

    private static ImmutableArray<T> Listed<T>(ImmutableArray<T> list, T? more)
        where T : class => more is null || list.Length >= MaxListed ? list : list.Add(more);

    private OperatorAnswer? Refusal() =>
        node.Self is { Role: MemberRole.Leader } ? Refused("leads", "this node leads; name a follower, which is compared with it")
        : link.Leader is null && node.Self?.Defect is not { NeedsClone: false } ? Refused("not-compared", WhyNotNow())
        : _jobs.Values.Count(j => !j.Work.IsCompleted) >= MaxRunning
            ? Refused("not-compared", $"{MaxRunning} comparisons are under way on this node; try again later")
        : null;

    private string WhyNotNow() => node.Self?.Defect is { } defect
        ? $"this node needs a repair ({defect.What}); try again after it"
        : "this node does not follow a sound leader whose agent allows comparisons; see 'mysqlha status'";

    /// <summary>Goes on after a repair, a lag or a change of leader, unless it gets no further for a minute.</summary>
    private async Task<OperatorAnswer?> RunAsync(Job job, CompareRequest request, CancellationToken cancellation)
    {
        var began = DateTimeOffset.UtcNow;
        while (job.Left is not { Count: 0 })
        {
            var outcome = await Outcomes.OfAsync(async () =>
            {
                var leader = link.Leader ?? throw new RefusedException(RefusalReason.Busy, WhyNotNow());
                await link.CompareAsync(
                    leader, (comparer, check, valid) => ContinueAsync(job, request, comparer, check, valid), cancellation);
                return default(Nothing);
            }, () => "a comparison");
            if (outcome is not Outcome<Nothing>.Done && (job.IsForgotten || Stopwatch.GetElapsedTime(job.AdvancedAt) > Patience))
            {
                job.View =
                    job.View with { NotCompared = job.View.NotCompared.Add($"the comparison stopped: {ServerCalls.Sentence(outcome)}") };
                return null;
            }

            await Task.Delay(outcome is Outcome<Nothing>.Done ? 0 : 500, cancellation);
        }

        if (request.Schema is null && job.View is { Differences: [], NotCompared: [] })
        {
            ledger.UpdateChecks(checks => checks with { RowsAt = began, LeftOut = null });
        }

        return job.HasObjects || request.Schema is not { } schema ? null : Refused(
            "no-such-table",
            $"{Quoted.Of(request.Table is { } table ? new TableName(schema, table).ToString() : schema)} is not one of your schemas or"
                + " tables; check the name and its case");
    }

    private async Task ContinueAsync(Job job, CompareRequest request, LiveComparer comparer, Action requireValid, CancellationToken valid)
    {
        var (pace, before) = (new CheckPace(CheckPace.Urgent, TimeProvider.System), job.View.Rows);
        (comparer.MaxKeys, comparer.Position) = (MaxKeys, job.Position);
        comparer.Pause = work =>
        {
            requireValid();
            job.AdvancedAt = comparer.Position == job.Position ? job.AdvancedAt : Stopwatch.GetTimestamp();
            (job.Position, job.View) = (comparer.Position, job.View with { Rows = before + comparer.Rows });
            return job.IsForgotten ? throw new OperationCanceledException() : Task.Delay(pace.After(work), valid);
        };
        job.Left ??= new Queue<SchemaObject>(await comparer.ObjectsAsync(request.Schema, request.Table));
        for (job.HasObjects |= job.Left.Count > 0; job.Left.TryPeek(out var what); _ = job.Left.Dequeue())
        {
            var verdict = await comparer.CompareAsync(what);
            requireValid();
            if (verdict.Defect is { } defect)
            {
                node.ReportDefect(defect);
            }

            (job.Position, job.AdvancedAt) = (null, Stopwatch.GetTimestamp());
            job.View = job.View with
            {
                Tables = job.View.Tables + (what.AsTable() is not null && verdict.Skipped is null ? 1 : 0),
                Rows = before + comparer.Rows,
                Differences = Listed(job.View.Differences, verdict.Difference),
                NotCompared = Listed(job.View.NotCompared, verdict.WhyNotCompared),
                WithoutKey = Listed(job.View.WithoutKey, verdict.HasNoKey ? what.AsTable()?.ToString() : null),
            };
        }
    }

    private sealed class Job
    {
        public required ComparisonView View { get; set; }

        /// <summary>Returns a refusal, or null if <see cref="View"/> is the result.</summary>
        public Task<OperatorAnswer?> Work { get; set; } = Task.FromResult<OperatorAnswer?>(null);

        public Queue<SchemaObject>? Left { get; set; }

        public bool HasObjects { get; set; }

        public TablePosition? Position { get; set; }

        public long AskedAt { get; set; } = Stopwatch.GetTimestamp();

        public long AdvancedAt { get; set; } = Stopwatch.GetTimestamp();

        public bool IsForgotten => Stopwatch.GetElapsedTime(AskedAt) > Patience;
    }
}
