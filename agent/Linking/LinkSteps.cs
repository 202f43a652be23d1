using MySqlHa.Model;
using MySqlHa.Replication;

namespace MySqlHa.Linking;

/// <summary>The steps of one leader, one at a time, and its one job in the background: the copy or the comparison.</summary>
internal sealed class LinkSteps(ILinkNode node, LocalServer server, CancellationToken leads, CancellationToken life)
{
    private const string NoWayBack = "the switch was made without a way back; run 'mysqlha link end'";
    private readonly WayIn _in = new(server);
    private readonly WayBack _back = new();
    private (CancellationTokenSource Stop, Task Running)? _job;
    private (long Revision, FirstCopy Copy, Task<Outcome<LinkRecord>> Result)? _copy;
    private LinkComparison? _comparison;
    private ServerProfile? _facts;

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

                return link with { Shared = link.Shared is null ? null : await both.Cluster.ExecutedAsync() };
            case LinkStep.PrepareBack:
                Require(link.Shared is null ? [NoWayBack] : (await BackProgressAsync(both, link, compares: !request!.Force)).WaitsFor);
                return link with { Locks = link.Locks! with { Events = [.. await ScheduledEvents.ObserveClusterAsync(both.Cluster)] } };
            case LinkStep.DrainCluster:
                await Writers.CloseClusterAsync(both);
                Require(await Writers.LongWorkAsync(both.Cluster, both.Cluster)); // read_only would not prevent XA COMMIT
                Require(await WayBack.CatchUpAsync(both) ? [] : ["the source did not catch up within a second; try again"]);
                return link with { Position = await SourceLog.EndAsync(both.Source) };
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

        // A copy that failed is not repeated by itself, because each one fills the binary logs and the backups.
        var (_, copy, result) = _copy.Value;
        return !result.IsCompleted
            ? new LinkResult
            {
                Progress = new LinkProgress
                {
                    Copied = copy.Rows.Share, SecondsLeft = copy.Rows.SecondsLeft, WaitsFor = ["the copy is not complete"],
                },
            }
            : await result is Outcome<LinkRecord>.Done done ? new LinkResult { Link = done.Value }
            : throw LinkSessions.Refused(
                $"the copy failed: {ServerCalls.Sentence(await result).TrimEnd('.')}; then run 'mysqlha link start --again'");
    }

    private async Task<LinkResult> FollowAsync(LinkSessions both, LinkRecord link)
    {
        await WayBack.RemoveAsync(both);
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
        await ScheduledEvents.ObserveAsync(both, _facts);
        var seen = (await ComparisonAsync(link, isWayIn: true)).AddTo(await WayIn.ProgressAsync(both, link));
        var noWayBack = withWayBack ? await WayBack.ObstaclesAsync(both, _facts) : [];
        return seen with
        {
            Copied = 1,
            WaitsFor =
            [
                .. seen.WaitsFor, .. await Writers.LongWorkAsync(both.Source, both.Cluster),
                .. await SourceCheck.BeforeSwitchAsync(both, _facts), .. noWayBack.Select(why => $"{why}, or switch with --no-way-back"),
            ],
        };
    }

    private async Task<LinkResult> PrepareSwitchAsync(LinkSessions both, LinkRecord link, bool withWayBack)
    {
        Require((await InProgressAsync(both, link, withWayBack)).WaitsFor);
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
        var (comparison, seen) = (await ComparisonAsync(link, isWayIn: false), await WayBack.ProgressAsync(both));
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
    private async Task<LinkComparison> ComparisonAsync(LinkRecord link, bool isWayIn)
    {
        if (_comparison?.IsWayIn != isWayIn)
        {
            var equalAt = _comparison?.EqualAt;
            await EndJobAsync();
            var stop = CancellationTokenSource.CreateLinkedTokenSource(leads, life);
            _comparison = new LinkComparison(node, link.Source, isWayIn, equalAt, stop.Token);
            _job = (stop, LinkRunner.OutcomeAsync(_comparison.RunAsync));
        }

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
