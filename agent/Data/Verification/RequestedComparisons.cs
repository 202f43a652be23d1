using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Diagnostics;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tables;

namespace MySqlHa.Verification;

/// <summary>
/// Comparisons that operators request. One can take hours, so it runs beside the requests that ask for its progress. It is running, then
/// done, and forgotten when nobody asks any more, which also ends it. It keeps its position through a repair or a change of leader.
/// </summary>
public sealed class RequestedComparisons(IVerifiedNode node, LeaderConnection link, CheckLedger ledger, StopWordChecks stopWords)
{
    /// <summary>Each one reads on the leader too, usually without a rest.</summary>
    private const int MaxRunning = 4;

    /// <summary>The differing rows that are named for one table.</summary>
    private const int MaxKeys = 20;

    /// <summary>Limits each list, so that the answer fits into a message.</summary>
    private const int MaxListed = 200;

    /// <summary>A request waits this long for the end, and then answers with the progress.</summary>
    private static readonly TimeSpan AnswerAfter = TimeSpan.FromSeconds(5);

    /// <summary>For a caller that no longer asks, and for a comparison that no longer advances.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan AfterFailure = TimeSpan.FromMilliseconds(500);

    private readonly ConcurrentDictionary<long, Job> _jobs = new();

    public async Task<OperatorAnswer> AnswerAsync(
        CompareRequest request, CancellationToken cancellation)
    {
        if (request is { AsksStopWords: true, Schema: { } schema, Table: { } table })
        {
            return await StopWordsAsync(new TableName(schema, table), cancellation);
        }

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

            var begun = new Job { View = new ComparisonView(id, Done: false, 0, 0) };
            _jobs[id] = begun;
            begun.Work =
                Task.Run(() => RunAsync(begun, request, cancellation), CancellationToken.None);
        }

        if (!_jobs.TryGetValue(id, out var job))
        {
            return Refused(
                RequestCodes.NotCompared,
                $"this node does not know comparison {id} any more; begin a new one");
        }

        job.AskedAt = Stopwatch.GetTimestamp();
        var hasEnded = await job.Work.EndsWithinAsync(AnswerAfter, cancellation);
        if (!hasEnded)
        {
            return Done(RequestCodes.Comparing, "the comparison is under way", job.View);
        }

        var refusal = await job.Work;
        return refusal
            ?? Done(RequestCodes.Compared, "the comparison has ended", job.View with { Done = true });
    }

    /// <summary>Compares everything for the agent itself. Each difference becomes a defect of this node.</summary>
    public async Task CompareAllAsync(NodeId self, CancellationToken cancellation)
    {
        var request = new CompareRequest(0, self, null, null, null);
        var answer = await AnswerAsync(request, cancellation);
        while (answer.Comparison is { Done: false } running)
        {
            cancellation.ThrowIfCancellationRequested();
            answer = await AnswerAsync(request with { Comparison = running.Id }, cancellation);
        }
    }

    private static OperatorAnswer Done(ReasonCode code, string text, ComparisonView view) =>
        new(OperatorOutcome.Done, new Reason(code, text)) { Comparison = view };

    private static OperatorAnswer Refused(ReasonCode code, string text) =>
        new(OperatorOutcome.Refused, new Reason(code, text));

    private static ImmutableArray<T> Listed<T>(ImmutableArray<T> list, T? more)
        where T : class => more is null || list.Length >= MaxListed ? list : list.Add(more);

    private async Task<OperatorAnswer> StopWordsAsync(TableName table, CancellationToken cancellation)
    {
        await using var server = new TableReader(node.Agent, cancellation);
        var outcome = await Outcomes.OfAsync(() => StopWordComparison.AnswerAsync(server, table), () => "reading stop words");
        return outcome is Outcome<OperatorAnswer>.Done done ? done.Value : Refused(RequestCodes.NotCompared, ServerCalls.Sentence(outcome));
    }

    private OperatorAnswer? Refusal()
    {
        if (node.Self is { Role: MemberRole.Leader })
        {
            return Refused(ReasonCodes.Leads, "this node leads; name a follower, which is compared with it");
        }

        // A comparison waits for a repair of tables, but not for a clone.
        if (link.Leader is null && node.Self?.Defect is not { NeedsClone: false })
        {
            return Refused(RequestCodes.NotCompared, WhyNotNow());
        }

        if (_jobs.Values.Count(j => !j.Work.IsCompleted) >= MaxRunning)
        {
            return Refused(
                RequestCodes.NotCompared,
                $"{MaxRunning} comparisons are under way on this node; try again later");
        }

        return null;
    }

    private string WhyNotNow() => node.Self?.Defect is { } defect
        ? $"this node needs a repair ({defect.What}); try again after it"
        : "this node does not follow a sound leader whose agent allows comparisons;"
            + " see 'mysqlha status'";

    /// <summary>A comparison waits for this node's start or catching up. It does not wait for a clone.</summary>
    private List<JobProgress> SignsOf(Job job)
    {
        var own = new JobProgress("comparing", job.Steps);
        return node.Self is { Mysqld: not MysqldState.Cloning, Job: { } awaited } ? [own, awaited] : [own];
    }

    /// <summary>Goes on after a repair, a lag or a change of leader, unless nothing advances for a minute.</summary>
    private async Task<OperatorAnswer?> RunAsync(
        Job job, CompareRequest request, CancellationToken cancellation)
    {
        var began = DateTimeOffset.UtcNow;
        var watch = new TimedJob(Patience, TimeProvider.System);
        while (job.Left is not { Count: 0 })
        {
            var outcome = await Outcomes.OfAsync(async () =>
            {
                var leader = link.Leader
                    ?? throw new RefusedException(RefusalReason.Busy, WhyNotNow());
                await link.CompareAsync(
                    leader,
                    (comparer, check, valid) => ContinueAsync(job, request, comparer, check, valid),
                    cancellation);
                return default(Nothing);
            }, () => "a comparison");
            var failed = outcome is not Outcome<Nothing>.Done;
            if (failed && (job.IsForgotten || watch.HasStalledAfter(SignsOf(job))))
            {
                var why = $"the comparison stopped: {ServerCalls.Sentence(outcome)}";
                job.View = job.View with { NotCompared = job.View.NotCompared.Add(why) };
                return null;
            }

            cancellation.ThrowIfCancellationRequested();
            if (failed)
            {
                await Task.Delay(AfterFailure, cancellation);
            }
        }

        if (request.Schema is null && job.View is { Differences: [], NotCompared: [] })
        {
            ledger.UpdateChecks(checks => checks with { RowsAt = began, LeftOut = null });
        }

        if (job.HasObjects || request.Schema is not { } schema)
        {
            return null;
        }

        var name = request.Table is { } table ? new TableName(schema, table).ToString() : schema;
        return Refused(
            RequestCodes.NoSuchTable,
            $"{Quoted.Of(name)} is not one of your schemas or tables; check the name and its case");
    }

    private async Task ContinueAsync(
        Job job,
        CompareRequest request,
        LiveComparer comparer,
        Action requireValid,
        CancellationToken valid)
    {
        var strain = new ClientStrain(() => node.View, TimeProvider.System) { LoadsLeader = true };
        var before = job.View.Rows;
        comparer.MaxKeys = MaxKeys;
        comparer.Position = job.Position;
        comparer.Pause = work =>
        {
            requireValid();
            if (comparer.Position != job.Position)
            {
                job.Steps++;
            }

            job.Position = comparer.Position;
            job.View = job.View with { Rows = before + comparer.Rows };
            if (job.IsForgotten)
            {
                throw new OperationCanceledException();
            }

            return Task.Delay(strain.RestAfter(work), valid);
        };
        job.Left ??= new Queue<SchemaObject>(
            await comparer.ObjectsAsync(request.Schema, request.Table));
        job.HasObjects |= job.Left.Count > 0;
        await using var local = new TableReader(node.Agent, valid);
        job.FullText ??= [.. (await StopWords.TablesAsync(local, request.Schema)).Select(SchemaObject.Of)];
        job.WithoutHistograms ??= await comparer.WithoutHistogramsAsync();
        while (job.Left.TryPeek(out var what))
        {
            var verdict = await comparer.CompareAsync(what);
            requireValid();
            if (verdict.Defect is { } defect)
            {
                node.ReportDefect(defect);
            }
            else if (verdict.Skipped is null && job.FullText.Contains(what))
            {
                verdict = await stopWords.AddToAsync(verdict, comparer, requireValid, valid);
            }

            job.Position = null;
            job.Steps++;
            var table = what.AsTable();
            var isComparedTable = table is not null && verdict.Skipped is null;
            var withoutKey = verdict.HasNoKey ? table?.ToString() : null;
            var withoutHistograms = table is not null && job.WithoutHistograms.Contains(table) ? table.ToString() : null;
            job.View = job.View with
            {
                Tables = job.View.Tables + (isComparedTable ? 1 : 0),
                Rows = before + comparer.Rows,
                Differences = Listed(job.View.Differences, verdict.Difference),
                NotCompared = Listed(job.View.NotCompared, verdict.WhyNotCompared),
                WithoutKey = Listed(job.View.WithoutKey, withoutKey),
                WithoutHistograms = Listed(job.View.WithoutHistograms, withoutHistograms),
            };
            _ = job.Left.Dequeue();
        }
    }

    private sealed class Job
    {
        public required ComparisonView View { get; set; }

        /// <summary>Returns a refusal, or null if <see cref="View"/> is the result.</summary>
        public Task<OperatorAnswer?> Work { get; set; } = Task.FromResult<OperatorAnswer?>(null);

        public Queue<SchemaObject>? Left { get; set; }

        /// <summary>The tables with a full-text index.</summary>
        public HashSet<SchemaObject>? FullText { get; set; }

        public HashSet<TableName>? WithoutHistograms { get; set; }

        public bool HasObjects { get; set; }

        public TablePosition? Position { get; set; }

        public long AskedAt { get; set; } = Stopwatch.GetTimestamp();

        public long Steps { get; set; }

        public bool IsForgotten => Stopwatch.GetElapsedTime(AskedAt) > Patience;
    }
}
