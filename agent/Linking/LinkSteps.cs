using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Tables;

namespace MySqlHa.Linking;

/// <summary>The steps of one leader, one at a time, and its one job in the background: the copy or the comparison.</summary>
internal sealed class LinkSteps(ILinkNode node, LocalServer server, CancellationToken leads, CancellationToken life)
{
    private const string NoWayBack = "the switch was made without a way back; run 'mysqlha link end'";
    private const int Interrupted = 1317;
    private readonly WayIn _in = new(server);
    private readonly WayBack _back = new();
    private (CancellationTokenSource Stop, Task Running)? _job;
    private (long Revision, FirstCopy Copy, Task<Outcome<LinkRecord>> Result)? _copy;
    private LinkComparison? _comparison;
    private ServerProfile? _facts;
    private bool _replayAlike;
    private bool _goesBackUnverified;

    /// <summary>The end of the other side's log at the last drain.</summary>
    private LinkPosition? _drainedAt;

    /// <summary>The events for which the last preparation of a switch has decided whether they start.</summary>
    private HashSet<string> _settledEvents = [];

    public LocalServer Server => server;

    public async Task<LinkResult> RunAsync(LinkStep step, LinkRecord link, LinkRequest? request, CancellationToken cancellation)
    {
        await using var both = new LinkSessions(node, link.Source, node.OnSource, cancellation);
        if (step is not (LinkStep.Close or LinkStep.End or LinkStep.Lead or LinkStep.UnlockSource))
        {
            await RequireSameServerAsync(both, link);
        }

        return step switch
        {
            LinkStep.Copy => await CopyAsync(both, link),
            LinkStep.Follow => await FollowAsync(both, link),
            LinkStep.PrepareSwitch => await PrepareSwitchAsync(both, link, withWayBack: !request!.Force),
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

    private async Task<LinkRecord> ChangeAsync(LinkStep step, LinkSessions both, LinkRecord link, LinkRequest? request)
    {
        switch (step)
        {
            case LinkStep.Close:
                await Writers.CloseClusterAsync(both);
                Require(await SourceCheck.ContentAsync(both.Cluster) is { Count: > 0 } content ? [SourceCheck.NotEmpty(content)] : []);
                return link;
            case LinkStep.DrainSource:
                await Writers.LockSourceAsync(both, link, _facts ?? await ServerProfile.ReadAsync(both.Source));
                Require(await WayIn.CatchUpAsync(both) ? [] : ["the cluster did not catch up within a second; try again"]);
                if (!_settledEvents.IsSupersetOf(await ScheduledEvents.NamesAsync(both.Cluster)))
                {
                    throw LinkSessions.Refused("an event of the source has just changed; try again");
                }

                await RequireStillEqualAsync(both.Source);
                _drainedAt = await SourceLog.EndAsync(both.Cluster);
                return link with { Shared = link.Shared is null ? null : await both.Cluster.ExecutedAsync() };
            case LinkStep.PrepareBack:
                _goesBackUnverified = request!.Force;
                Require(link.Shared is null ? [NoWayBack] : []);
                await AwaitComparisonAsync(both, link, isWayIn: false);
                Require((await BackProgressAsync(both, link, compares: !request.Force)).WaitsFor);
                return link with { Locks = link.Locks! with { Events = [.. await ScheduledEvents.ObserveClusterAsync(both.Cluster)] } };
            case LinkStep.DrainCluster:
                await Writers.CloseClusterAsync(both);
                Require(await Writers.LongWorkAsync(both.Cluster, both.Cluster)); // read_only would not prevent XA COMMIT
                Require(await WayBack.CatchUpAsync(both) ? [] : ["the source did not catch up within a second; try again"]);
                await (_goesBackUnverified ? Task.CompletedTask : RequireStillEqualAsync(both.Cluster));
                _drainedAt = await SourceLog.EndAsync(both.Source);
                return link with { Position = _drainedAt };
            case LinkStep.UnlockSource:
                await Writers.UnlockSourceAsync(both, link.Locks!);
                return link;
            case LinkStep.Skip:
                link = link.Phase == LinkPhase.Leading ? link with { Shared = await WayBack.SkipAsync(both, link, request!.Transaction) }
                    : link with { Position = await _in.SkipAsync(both, link, request!.Transaction) };
                await EndJobAsync();
                return link;
            default:
                await EndAsync(both, link);
                return new LinkRecord(link.Source with { Authority = null });
        }
    }

    /// <summary>Gives the comparison a moment for the newest statements.</summary>
    private async Task AwaitComparisonAsync(LinkSessions both, LinkRecord link, bool isWayIn)
    {
        var comparison = await ComparisonAsync(both, link, isWayIn);
        for (var tenths = 0; tenths < 30 && comparison.IsOutdated; tenths++)
        {
            await Task.Delay(100, both.Cancellation);
        }
    }

    /// <summary>Call it when no client can write any more.</summary>
    private async Task RequireStillEqualAsync(TableReader drained)
    {
        await (_comparison?.Statements.AdvanceAsync(drained, _replayAlike) ?? Task.CompletedTask);
        Require(_comparison?.EqualAt is null ? ["a statement has just run whose result is not compared yet; try again"] : []);
    }

    /// <summary>Positions mean nothing on another server that has taken the source's name.</summary>
    private async Task RequireSameServerAsync(LinkSessions both, LinkRecord link)
    {
        if ((await both.Source.RowAsync("SELECT @@server_uuid")).First != link.Source.ServerUuid)
        {
            await _in.RemoveAsync(both);
            throw LinkSessions.Refused($"{link.Source} is another server than before; bring that one back, or run 'mysqlha link end'");
        }
    }

    private async Task<LinkResult> CopyAsync(LinkSessions both, LinkRecord link)
    {
        if (_copy?.Revision != link.Revision)
        {
            await EndJobAsync();
            await _in.RemoveAsync(both);
            await both.FenceAsync(); // the copy drops schemas, so no former leader may still start the way back
            await WayBack.RemoveAsync(both);
            var stop = CancellationTokenSource.CreateLinkedTokenSource(leads, life);
            var begun = new FirstCopy(node, link, stop.Token);
            _copy = (link.Revision, begun, LinkRunner.OutcomeAsync(begun.RunAsync));
            _job = (stop, _copy.Value.Result);
        }

        var (_, copy, result) = _copy.Value;
        if (!result.IsCompleted)
        {
            var progress = new LinkProgress { Copied = copy.Rows.Share, SecondsLeft = copy.Rows.SecondsLeft, WaitsFor = [copy.WaitsFor] };
            return new LinkResult { Progress = progress };
        }

        var outcome = await result;
        if (outcome is Outcome<LinkRecord>.Done done)
        {
            return new LinkResult { Link = done.Value };
        }

        var why = ServerCalls.Sentence(outcome).TrimEnd('.');
        var hasLostSession = outcome is Outcome<LinkRecord>.Unknown or Outcome<LinkRecord>.Failed { ErrorNumber: Interrupted }
            or Outcome<LinkRecord>.Refused { Refusal.Reason: RefusalReason.NotInForce };
        _copy = hasLostSession ? null : _copy;
        throw LinkSessions.Refused(hasLostSession
            ? $"the copy was interrupted, and goes on from where it was: {why}"
            : $"the copy failed: {why}; then run 'mysqlha link start --again'");
    }

    private async Task<LinkResult> FollowAsync(LinkSessions both, LinkRecord link)
    {
        await WayBack.RemoveAsync(both);
        await CopiedObjects.ForgetAsync(both.Cluster);
        var next = link with
        {
            Source = link.Source with { Address = await Enrolment.ResolveAsync(link.Source.Host, link.Source.Address, both.Cancellation) },
            Position = await _in.KeepAsync(both, link) ?? link.Position,
        };
        return new LinkResult { Link = next == link ? null : next, Progress = await InProgressAsync(both, link, withWayBack: true) };
    }

    private async Task<LinkProgress> InProgressAsync(LinkSessions both, LinkRecord link, bool withWayBack)
    {
        _facts = await ServerProfile.ReadAsync(both.Source);
        var cluster = await ServerProfile.ReadAsync(both.Cluster);
        _replayAlike = SettingDifferences.ReplayAlike(_facts, cluster);
        await ScheduledEvents.ObserveAsync(both, _facts);
        var seen = (await ComparisonAsync(both, link, isWayIn: true)).AddTo(await WayIn.ProgressAsync(both, link));
        var noWayBack = withWayBack ? await WayBack.ObstaclesAsync(both, _facts) : [];
        return seen with
        {
            Copied = 1,
            WaitsFor =
            [
                .. seen.WaitsFor, .. await Writers.LongWorkAsync(both.Source, both.Cluster),
                .. await SourceCheck.BeforeSwitchAsync(both, _facts, cluster),
                .. noWayBack.Select(why => $"{why}, or switch with --no-way-back"),
            ],
        };
    }

    private async Task<LinkResult> PrepareSwitchAsync(LinkSessions both, LinkRecord link, bool withWayBack)
    {
        await AwaitComparisonAsync(both, link, isWayIn: true);
        Require((await InProgressAsync(both, link, withWayBack)).WaitsFor);
        await Counters.RaiseAsync(both);
        await (withWayBack ? WayBack.ProveAsync(both) : Task.CompletedTask);
        var accounts = await SourceAccount.ReadAllAsync(both.Source);
        _settledEvents = await ScheduledEvents.NamesAsync(both.Cluster);
        await ScheduledEvents.ObserveAsync(both, _facts!); // some may be newer than the last look at the source
        var note = await ScheduledEvents.HoldBackAsync(both.Cluster);
        var next = link with
        {
            Accounts = await AccountCopy.RunAsync(both, _facts!, accounts, link.Accounts),
            Shared = withWayBack ? GtidSet.Empty : null,
            Locks = new SourceLocks(
                [.. accounts.Where(a => a.MustBeLocked).Select(a => a.Name)],
                _facts!.CanNameDefiners ? [.. await ScheduledEvents.EnabledAsync(both.Source)] : []),
        };
        await AwaitComparisonAsync(both, link, isWayIn: true); // leaves little of the log to read while clients wait
        Require((await WayIn.ProgressAsync(both, link)).WaitsFor);
        var findings = note is null ? null : new LinkFindings([], [], [], [note]);
        var answer = new OperatorAnswer(OperatorOutcome.Done, new Reason("link", "")) { Findings = findings };
        return new LinkResult { Link = next, Answer = answer };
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

    private async Task<LinkProgress> BackProgressAsync(LinkSessions both, LinkRecord link, bool compares)
    {
        var (comparison, seen) = (await ComparisonAsync(both, link, isWayIn: false), await WayBack.ProgressAsync(both));
        seen = compares ? comparison.AddTo(seen) : seen;
        return seen with { WaitsFor = [.. seen.WaitsFor, .. await Writers.LongWorkAsync(both.Cluster, both.Cluster)] };
    }

    /// <summary>It works without the source, which may be gone.</summary>
    private async Task EndAsync(LinkSessions both, LinkRecord link)
    {
        await EndJobAsync();
        await _in.RemoveAsync(both);
        await using var brief =
            new LinkSessions(node, link.Source, node.OnSource, ServerCalls.Within(TimeSpan.FromSeconds(10), both.Cancellation));
        var removed = await LinkRunner.OutcomeAsync(async () =>
        {
            await brief.FenceAsync();
            await WayBack.RemoveAsync(brief);
            return default(Nothing);
        });
        if (removed is not Outcome<Nothing>.Done)
        {
            node.ReportEvent(new Reason("link", $"{link.Source} did not answer, and may still follow the cluster; stop its replication"));
        }

        await CopiedObjects.ForgetAsync(both.Cluster);
        _ = await both.Cluster.RunAsync($"DROP USER IF EXISTS {AccountStatements.Account(node.WayBack.User, "%")}");
        await (link is { Phase: LinkPhase.Copying } && (removed is Outcome<Nothing>.Done || link.Position is null)
            ? FirstCopy.ClearAsync(both.Cluster) : Task.CompletedTask);
        if (link.KeepsClusterReadOnly())
        {
            var note = await ScheduledEvents.HoldBackAsync(both.Cluster);
            if (note is not null)
            {
                node.ReportEvent(new Reason("link", note));
            }
        }
    }

    /// <summary>A result counts only for this leader, and until a transaction is skipped.</summary>
    private async Task<LinkComparison> ComparisonAsync(LinkSessions both, LinkRecord link, bool isWayIn)
    {
        var writable = isWayIn ? both.Source : both.Cluster;
        if (_comparison?.IsWayIn != isWayIn)
        {
            var equalAt = isWayIn && _goesBackUnverified ? null : _comparison?.EqualAt;
            var start = (equalAt is null ? null : _drainedAt) ?? await SourceLog.EndAsync(writable);
            await EndJobAsync();
            var stop = CancellationTokenSource.CreateLinkedTokenSource(leads, life);
            _comparison = new LinkComparison(node, link.Source, isWayIn, equalAt, start, stop.Token);
            _job = (stop, LinkRunner.OutcomeAsync(_comparison.RunAsync));
        }

        await _comparison.Statements.AdvanceAsync(writable, _replayAlike);
        return _comparison;
    }

    private async Task EndJobAsync()
    {
        (var job, _job, _copy, _comparison) = (_job, null, null, null);
        if (job is var (stop, running))
        {
            await stop.CancelAsync();
            await running;
            stop.Dispose();
        }
    }
}
