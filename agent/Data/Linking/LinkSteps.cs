using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Tables;

namespace MySqlHa.Linking;

/// <summary>
/// The steps of one leader, one at a time, and its one job in the background: the copy or the comparison. The core chooses each step by the
/// logged <see cref="LinkPhase"/>, and logs the returned record before the next. A change of direction has three parts:
/// <list type="bullet">
/// <item>Prepare does all that is slow or may fail, while clients still write.</item>
/// <item>Drain closes the writable side, and waits until the other one has everything. If it fails, the change is undone.</item>
/// <item>The other side opens only after that is logged, so the two are never writable at once.</item>
/// </list>
/// The fields last only as long as this leader. The next one repeats the step from the record, and compares again.
/// </summary>
internal sealed class LinkSteps(
    ILinkNode node, LocalServer server, TimeSpan answerAfter, CancellationToken leads, CancellationToken life)
{
    private const string NoWayBack =
        "the switch was made without a way back; run 'mysqlha link end'";
    private const int Interrupted = 1317;

    /// <summary>The search for obstacles lists all tables of the source, so it may take only a twentieth of the time.</summary>
    private const int RestPerSearch = 19;

    /// <summary>Three seconds in all. After that the request is refused, and names what it waits for.</summary>
    private const int ComparisonLooks = 30;
    private static readonly TimeSpan BetweenLooks = TimeSpan.FromMilliseconds(100);

    private readonly WayIn _in = new(server);
    private readonly WayBack _back = new();
    private readonly AccountHandover _accounts = new();
    private readonly AutoIncrements _counters = new(new LongWork<Nothing>(answerAfter, leads));
    private readonly LongWork<TableFindings> _tableChecks = new(answerAfter, leads);
    private (List<string> Found, long Until) _obstacles = ([], 0);
    private (CancellationTokenSource Stop, Task Running)? _job;
    private (long Revision, FirstCopy Copy, Task<Outcome<LinkRecord>> Result)? _copy;
    private LinkComparison? _comparison;
    private ServerProfile? _source;
    private bool _goesBackUnverified;

    /// <summary>The end of the other side's log at the last drain.</summary>
    private LinkPosition? _drainedAt;

    /// <summary>The events for which the last preparation of a switch has decided whether they start.</summary>
    private HashSet<string> _settledEvents = [];

    public LocalServer Server => server;

    public Task<LinkResult> EnrolAsync(LinkRequest request, CancellationToken cancellation) =>
        Enrolment.RunAsync(node, request, _tableChecks, cancellation);

    public async Task<LinkResult> RunAsync(
        LinkStep step, LinkRecord link, LinkRequest? request, CancellationToken cancellation)
    {
        LinkPhaseGuard.Require(step, link, request);
        await using var both = new LinkSessions(node, link.Source, node.OnSource, cancellation);
        if (step is not (LinkStep.Close or LinkStep.End or LinkStep.Lead or LinkStep.UnlockSource))
        {
            await RequireSameServerAsync(both, link);
        }

        return step switch
        {
            LinkStep.Copy => await CopyAsync(both, link),
            LinkStep.Follow => await FollowAsync(both, link),
            LinkStep.PrepareSwitch => await PrepareSwitchAsync(both, link, request!),
            LinkStep.PrepareBack => await PrepareBackAsync(both, link, isUnverified: request!.Force),
            LinkStep.Lead => new LinkResult { Progress = await LeadAsync(both, link) },
            _ => new LinkResult { Link = await ChangeAsync(step, both, link, request) },
        };
    }

    private static void Require(IEnumerable<string> obstacles)
    {
        if (string.Join("; ", obstacles) is { Length: > 0 } all)
        {
            throw LinkSessions.Refused(all);
        }
    }

    private static void Require(bool holds, string obstacle) => Require(holds ? [] : [obstacle]);

    private async Task<LinkRecord> ChangeAsync(
        LinkStep step, LinkSessions both, LinkRecord link, LinkRequest? request)
    {
        switch (step)
        {
            case LinkStep.Close:
                await Writers.CloseClusterAsync(both.Cluster);
                var content = await SourceCheck.ContentAsync(both.Cluster);
                Require(content.Count == 0, SourceCheck.NotEmpty(content));
                return link;
            case LinkStep.DrainSource:
                return await DrainSourceAsync(both, link);
            case LinkStep.DrainCluster:
                return await DrainClusterAsync(both, link);
            case LinkStep.UnlockSource:
                await Writers.UnlockSourceAsync(both, link.Locks!);
                return link;
            case LinkStep.Skip:
                var transaction = request!.Transaction;
                var skipped = link.Phase == LinkPhase.Leading
                    ? link with { Shared = await WayBack.SkipAsync(both, link, transaction) }
                    : link with { Position = await _in.SkipAsync(both, link, transaction) };
                await EndJobAsync();
                return skipped;
            case LinkStep.End:
                await EndJobAsync();
                await _in.RemoveAsync(both);
                await LinkRemoval.RunAsync(both, link);
                return new LinkRecord(link.Source with { Authority = null });
            default:
                throw new ArgumentOutOfRangeException(nameof(step), step, "no such step of a link");
        }
    }

    private async Task<LinkRecord> DrainSourceAsync(LinkSessions both, LinkRecord link)
    {
        var source = _source ?? await ServerProfile.ReadAsync(both.Source);
        await Writers.LockSourceAsync(both, link, source);
        var hasCaughtUp = await WayIn.CatchUpAsync(both);
        Require(hasCaughtUp, "the cluster did not catch up within a second; try again");

        var events = await ScheduledEvents.NamesAsync(both.Cluster);
        Require(
            _settledEvents.IsSupersetOf(events),
            "an event of the source has just changed; try again");

        await RequireStillEqualAsync(both.Source);
        await _accounts.RequireUnchangedAsync(both.Source, isCluster: false);
        _drainedAt = await SourceLog.EndAsync(both.Cluster);
        var shared = link.Shared is null ? null : await both.Cluster.ExecutedAsync();
        return link with { Shared = shared };
    }

    private async Task<LinkResult> PrepareBackAsync(LinkSessions both, LinkRecord link, bool isUnverified)
    {
        _goesBackUnverified = isUnverified;
        Require(link.Shared is not null, NoWayBack);
        await AwaitComparisonAsync(both, link, isWayIn: false);
        var progress = await BackProgressAsync(both, link, compares: !isUnverified);
        Require(progress.WaitsFor);
        var events = await ScheduledEvents.ObserveClusterAsync(both.Cluster);
        var (unlocked, notes) = await _accounts.ToSourceAsync(both, link);
        return Prepared(link with { Locks = new SourceLocks([.. unlocked], [.. events]) }, notes);
    }

    private static LinkResult Prepared(LinkRecord next, List<string> notes) => new()
    {
        Link = next,
        Answer = new(OperatorOutcome.Done, new Reason(RequestCodes.Link, ""))
        {
            Findings = notes.Count > 0 ? new([], [], [], [.. notes]) : null,
        },
    };

    private async Task<LinkRecord> DrainClusterAsync(LinkSessions both, LinkRecord link)
    {
        await Writers.CloseClusterAsync(both.Cluster);

        // read_only would not prevent XA COMMIT.
        Require(await Writers.LongWorkAsync(both.Cluster, both.Cluster));
        await _accounts.RequireUnchangedAsync(both.Cluster, isCluster: true);
        var hasCaughtUp = await WayBack.CatchUpAsync(both);
        Require(hasCaughtUp, "the source did not catch up within a second; try again");
        if (!_goesBackUnverified)
        {
            await RequireStillEqualAsync(both.Cluster);
        }

        _drainedAt = await SourceLog.EndAsync(both.Source);
        return link with { Position = _drainedAt };
    }

    /// <summary>Gives the comparison a moment for the newest statements.</summary>
    private async Task AwaitComparisonAsync(LinkSessions both, LinkRecord link, bool isWayIn)
    {
        var comparison = await ComparisonAsync(both, link, isWayIn);
        for (var look = 0; look < ComparisonLooks && comparison.IsOutdated; look++)
        {
            await Task.Delay(BetweenLooks, both.Cancellation);
        }
    }

    /// <summary>Call it when no client can write any more.</summary>
    private async Task RequireStillEqualAsync(TableReader drained)
    {
        if (_comparison is not null)
        {
            await _comparison.Statements.AdvanceAsync(drained);
        }

        var isEqual = _comparison?.EqualAt is not null;
        Require(isEqual, "a statement has just run whose result is not compared yet; try again");
    }

    /// <summary>Positions mean nothing on another server that has taken the source's name.</summary>
    private async Task RequireSameServerAsync(LinkSessions both, LinkRecord link)
    {
        var uuid = await both.Source.RowAsync("SELECT @@server_uuid");
        if (uuid.First != link.Source.ServerUuid)
        {
            await _in.RemoveAsync(both);
            throw LinkSessions.Refused(
                $"{link.Source} is another server than before; bring that one back, or run 'mysqlha link end'");
        }
    }

    private async Task<LinkResult> CopyAsync(LinkSessions both, LinkRecord link)
    {
        if (_copy?.Revision != link.Revision)
        {
            await EndJobAsync();
            await _in.RemoveAsync(both);

            // The copy drops schemas, so no former leader may still start the way back.
            await both.FenceAsync();
            await WayBack.RemoveAsync(both);
            var stop = CancellationTokenSource.CreateLinkedTokenSource(leads, life);
            var begun = new FirstCopy(node, link, stop.Token);
            _copy = (link.Revision, begun, LinkRunner.OutcomeAsync(begun.RunAsync));
            _job = (stop, _copy.Value.Result);
        }

        var (_, copy, result) = _copy.Value;
        if (!result.IsCompleted)
        {
            var obstacle = copy.Obstacle;
            var progress = new LinkProgress
            {
                Copied = copy.Rows.Share,
                SecondsLeft = copy.Rows.SecondsLeft,
                WaitsFor = [obstacle ?? copy.Remaining],
                IsBlocked = obstacle is not null,
            };
            return new LinkResult { Progress = progress };
        }

        var outcome = await result;
        if (outcome is Outcome<LinkRecord>.Done done)
        {
            return new LinkResult { Link = done.Value };
        }

        var why = ServerCalls.Sentence(outcome).TrimEnd('.');
        var hasLostSession = outcome is Outcome<LinkRecord>.Unknown
            or Outcome<LinkRecord>.Failed { ErrorNumber: Interrupted }
            or Outcome<LinkRecord>.Refused { Refusal.Reason: RefusalReason.NotInForce };
        if (hasLostSession)
        {
            _copy = null;
            throw LinkSessions.Refused(
                $"the copy was interrupted, and goes on from where it was: {why}");
        }

        throw LinkSessions.Refused(
            $"the copy failed: {why}; then run 'mysqlha link start --again'");
    }

    private async Task<LinkResult> FollowAsync(LinkSessions both, LinkRecord link)
    {
        await WayBack.RemoveAsync(both);
        await CopiedObjects.ForgetAsync(both.Cluster);
        var source = link.Source;
        var address = await Enrolment.ResolveAsync(source.Host, source.Address, both.Cancellation);
        var position = await _in.KeepAsync(both, link) ?? link.Position;
        var next = link with { Source = source with { Address = address }, Position = position };
        var progress = await InProgressAsync(both, link, request: null);
        return new LinkResult { Link = next == link ? null : next, Progress = progress };
    }

    /// <param name="request">Null: nobody asks for a switch, so the obstacles may be those of an earlier step.</param>
    private async Task<LinkProgress> InProgressAsync(LinkSessions both, LinkRecord link, LinkRequest? request)
    {
        _source = await ServerProfile.ReadAsync(both.Source);
        await ScheduledEvents.ObserveAsync(both, _source);
        var comparison = await ComparisonAsync(both, link, isWayIn: true);
        var progress = comparison.AddTo(await WayIn.ProgressAsync(both, link));
        var longWork = await Writers.LongWorkAsync(both.Source, both.Cluster);
        var obstacles = _obstacles.Found;
        if (request is not null || Environment.TickCount64 >= _obstacles.Until)
        {
            var begun = Environment.TickCount64;
            obstacles = await ObstaclesAsync(both, _source, request);
            var ended = Environment.TickCount64;
            _obstacles = (obstacles, request is null ? ended + ((ended - begun) * RestPerSearch) : 0);
        }

        return progress with { Copied = 1, WaitsFor = [.. progress.WaitsFor, .. longWork, .. obstacles] };
    }

    private static async Task<List<string>> ObstaclesAsync(LinkSessions both, ServerProfile source, LinkRequest? request)
    {
        var cluster = await ServerProfile.ReadAsync(both.Cluster);
        var obstacles = await SourceCheck.BeforeSwitchAsync(both, source, cluster, request?.AcceptDifferences ?? []);
        var noWayBack = request is { Force: true } ? [] : await WayBack.ObstaclesAsync(both, source);
        var hasOtherRemedy = RdsLimits.NoWayBack(source) is null;
        return [.. obstacles, .. noWayBack.Select(why => hasOtherRemedy ? $"{why}, or switch with --no-way-back" : why)];
    }

    private async Task<LinkResult> PrepareSwitchAsync(LinkSessions both, LinkRecord link, LinkRequest request)
    {
        var withWayBack = !request.Force;
        await AwaitComparisonAsync(both, link, isWayIn: true);
        var progress = await InProgressAsync(both, link, request);
        Require(progress.WaitsFor);
        await _counters.RaiseAsync(node, link.Source);
        if (withWayBack)
        {
            await WayBack.ProveAsync(both);
        }

        _settledEvents = await ScheduledEvents.NamesAsync(both.Cluster);

        // Some events may be newer than the last look at the source.
        await ScheduledEvents.ObserveAsync(both, _source!);
        var note = await ScheduledEvents.HoldBackAsync(both.Cluster);
        var (handed, accounts) = await _accounts.ToClusterAsync(both, link, _source!);
        var toLock = accounts.Where(a => a.MustBeLocked).Select(a => a.Name);
        var toDisable = _source!.CanNameDefiners
            ? await ScheduledEvents.EnabledAsync(both.Source)
            : [];
        var next = handed with
        {
            Shared = withWayBack ? GtidSet.Empty : null,
            Locks = new SourceLocks([.. toLock], [.. toDisable]),
        };

        // This leaves little of the log to read while clients wait.
        await AwaitComparisonAsync(both, link, isWayIn: true);
        var channel = await WayIn.ProgressAsync(both, link);
        Require(channel.WaitsFor);
        return Prepared(next, note is null ? [] : [note]);
    }

    private async Task<LinkProgress> LeadAsync(LinkSessions both, LinkRecord link)
    {
        await _in.RemoveAsync(both);
        if (link.Shared is null)
        {
            await EndJobAsync();
            return new LinkProgress { WaitsFor = [NoWayBack] };
        }

        await RequireSameServerAsync(both, link);
        await _back.KeepAsync(both, link);
        return await BackProgressAsync(both, link, compares: true);
    }

    private async Task<LinkProgress> BackProgressAsync(
        LinkSessions both, LinkRecord link, bool compares)
    {
        var comparison = await ComparisonAsync(both, link, isWayIn: false);
        var channel = await WayBack.ProgressAsync(both);
        var progress = compares ? comparison.AddTo(channel) : channel;
        var longWork = await Writers.LongWorkAsync(both.Cluster, both.Cluster);
        return progress with { WaitsFor = [.. progress.WaitsFor, .. longWork] };
    }

    /// <summary>A result counts only for this leader, and until a transaction is skipped.</summary>
    private async Task<LinkComparison> ComparisonAsync(
        LinkSessions both, LinkRecord link, bool isWayIn)
    {
        var writable = isWayIn ? both.Source : both.Cluster;
        if (_comparison?.IsWayIn != isWayIn)
        {
            var equalAt = isWayIn && _goesBackUnverified ? null : _comparison?.EqualAt;
            var equalUpTo = equalAt is null ? null : _drainedAt;
            var start = equalUpTo ?? await SourceLog.EndAsync(writable);
            await EndJobAsync();
            var stop = CancellationTokenSource.CreateLinkedTokenSource(leads, life);
            _comparison = new LinkComparison(
                node, link.Source, isWayIn, equalAt, start, stop.Token);
            _job = (stop, LinkRunner.OutcomeAsync(_comparison.RunAsync));
        }

        await _comparison.Statements.AdvanceAsync(writable);
        return _comparison;
    }

    private async Task EndJobAsync()
    {
        var job = _job;
        _job = null;
        _copy = null;
        _comparison = null;
        if (job is var (stop, running))
        {
            await stop.CancelAsync();
            await running;
            stop.Dispose();
        }
    }
}
