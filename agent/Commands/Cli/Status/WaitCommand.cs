using System.CommandLine;
using System.Text.Json.Nodes;
using MySqlHa.ApiClient;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>
/// <c>mysqlha wait</c>: waits until the node that answers is healthy, for scripts that change one node after the other. The timeout starts
/// again whenever the node makes progress, because a clone can take any time.
/// </summary>
internal static class WaitCommand
{
    public const string UsualTimeout = "60s";

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(300);

    /// <summary>
    /// The limit that a switchover has for its target. With more lag, the script could reach the next node while no other can take over.
    /// </summary>
    private static readonly TimeSpan MaxLag = TimeSpan.FromSeconds(5);

    /// <summary>An ordinary restart is over sooner, and needs no report of its progress.</summary>
    private static readonly TimeSpan Quiet = TimeSpan.FromSeconds(20);

    private static readonly Option<bool> Self = new("--self")
    {
        Description = "Does not wait for what only a failover needs: other nodes, and the end of a pause",
    };

    public static Option<string> TimeoutOption()
    {
        var timeout = new Option<string>("--timeout")
        {
            Description = "How long to wait without progress, like 30s or 5m; "
                + "a plain number means seconds",
            HelpName = "DURATION",
            DefaultValueFactory = _ => UsualTimeout,
        };
        timeout.Validators.Add(result =>
        {
            var text = result.GetValueOrDefault<string>();
            if (!Times.TryParse(text, out _))
            {
                result.AddError($"--timeout: '{text}' is not a duration; allowed: 30, 30s, 5m");
            }
        });
        return timeout;
    }

    public static Command Build()
    {
        var timeout = TimeoutOption();
        const string Description = "Waits until the node that answers leads or has caught up with "
            + "its leader, and a failover is possible";
        var command = new Command("wait", Description)
        {
            timeout, Self, ClientOptions.Json, ClientOptions.Address,
        };
        return command.Client(
            (_, given) => NodeAddresses.Here(given, NodeAddresses.File),
            (parse, client, cancellation) =>
                RunAsync(parse, client, Times.OrZero(parse.GetValue(timeout)), cancellation));
    }

    /// <summary>Returns why the node is not healthy yet; empty: it is.</summary>
    internal static IEnumerable<Reason> WaitReasons(ClusterView view, bool selfOnly = false)
    {
        var me = view.Member(view.Self);
        if (ViewText.Leader(view) is null || me is null)
        {
            var noLeader = new Reason(ReasonCodes.NoLeader, "there is no leader");
            return [noLeader, .. view.Reasons, .. me?.Problems ?? []];
        }

        if (StandbyWaitReason(view, selfOnly) is { } unready)
        {
            return [new Reason(RequestCodes.Standby, unready)];
        }

        if (!view.Established || !view.LeaderServes)
        {
            var text = $"epoch {view.Epoch} has a leader that takes no writes yet";
            return [new Reason(RequestCodes.NotEstablished, text), .. view.Reasons];
        }

        var own = view.Leader == view.Self ? [] : FollowerWaitReasons(view, me);
        var obstacles = selfOnly ? [] : FailoverObstacles(view);
        var zones = view.Members
            .Where(m => m.Id == me.Id || (!selfOnly && IsHealthyFollower(m)))
            .Where(m => m.Readable && ServerNotes.AwaitsTimeZones(view, m))
            .Select(m => new Reason(ReasonCodes.Busy, $"{m.Name} does not have the named time zones yet"));
        Reason[] proxy = view.SessionsStarting
            ? [new(ReasonCodes.Busy, "its session proxy is starting")]
            : [];
        return [.. own, .. obstacles, .. zones, .. proxy];

        static bool IsHealthyFollower(MemberView member) =>
            member is { Role: MemberRole.Follower, Health: MemberHealth.Ok };
    }

    // No failover is ever possible with fewer than three voters.
    private static IEnumerable<Reason> FailoverObstacles(ClusterView view)
    {
        var obstacles = view.VotersExpected < 3 ? [] : view.Explanation?.Obstacles ?? [];
        return obstacles.Select(o => o with { Text = $"no failover is possible: {o.Text}" });
    }

    /// <summary>The member replicates from the current leader, and admits clients.</summary>
    internal static bool Follows(ClusterView view, MemberView member) =>
        member is { Role: MemberRole.Follower, Mysqld: MysqldState.Running }
        && member is { ReceiverRunning: true, ApplierRunning: true }
        && member is { Readable: true, Health: MemberHealth.Ok or MemberHealth.Warning }
        && member.Epoch == view.Epoch;

    /// <summary>A single node needs only the data, so that the nodes of a fenced or copying cluster can be updated in turn.</summary>
    private static string? StandbyWaitReason(ClusterView view, bool selfOnly)
    {
        if (view.Standby is not { ReadOnly: true } standby)
        {
            return null;
        }

        if (standby.AwaitsData() || (!selfOnly && standby.Phase != StandbyPhase.Following))
        {
            return StandbyCommand.StateOf(view).Text;
        }

        return standby.HasPassword
            ? null
            : "the primary has not sent the application's password yet; "
                + "if it is lost, run 'mysqlha promote --accept-data-loss' and 'mysqlha user rotate'";
    }

    private static IEnumerable<Reason> FollowerWaitReasons(ClusterView view, MemberView me)
    {
        if (Follows(view, me))
        {
            var explained = view.Explanation?.Members.FirstOrDefault(m => m.Id == me.Id);
            foreach (var doubt in explained?.Reasons.Where(r => r.Is(ReasonCodes.InDoubt)) ?? [])
            {
                yield return doubt;
            }

            if (me.LagSeconds is null)
            {
                yield return new Reason(ReasonCodes.CatchingUp, "it has not caught up with the leader yet");
            }
            else if (me.LagSeconds > MaxLag.TotalSeconds)
            {
                yield return new Reason(
                    ReasonCodes.LagTooHigh,
                    $"it is {ViewText.Lag(me.LagSeconds)} behind, "
                    + $"{MaxLag.TotalSeconds:0} s are allowed");
            }

            yield break;
        }

        yield return new Reason(
            RequestCodes.DoesNotFollow,
            $"it does not follow the leader yet (mysqld is {ViewText.Word(me.Mysqld)})");
        if (me.Activity.Length > 0)
        {
            yield return new Reason(ReasonCodes.Busy, $"it is busy: {me.Activity}");
        }

        foreach (var problem in me.Problems)
        {
            yield return problem;
        }
    }

    private static async Task<int> RunAsync(
        ParseResult parse, ClusterClient client, TimeSpan limit, CancellationToken cancellation)
    {
        var selfOnly = parse.GetValue(Self);
        var (ready, text) = await UntilReadyAsync(client, selfOnly, limit, say: _ => { }, cancellation);
        CommandOutput.PrintIfJson(parse, new JsonObject { ["ready"] = ready, ["message"] = text });
        if (!ready)
        {
            throw new ClientException(ExitCodes.Error, text);
        }

        CommandOutput.Messages(parse).WriteLine(text);
        return ExitCodes.Ok;
    }

    /// <summary>Returns whether the node became ready, and a sentence that says so or why not.</summary>
    /// <param name="say">Gets each new phase of a long wait.</param>
    internal static async Task<(bool Ready, string Text)> UntilReadyAsync(
        ClusterClient client,
        bool selfOnly,
        TimeSpan limit,
        Action<string> say,
        CancellationToken cancellation)
    {
        var job = new TimedJob(limit, client.Clock);
        var began = client.Clock.GetTimestamp();
        var said = new HashSet<string>(StringComparer.Ordinal);
        while (true)
        {
            var (name, reasons, signs) = await PollAsync(client, selfOnly, cancellation);
            if (reasons.Count == 0)
            {
                return (true, $"{name} is ready");
            }

            var hasStalled = job.HasStalledAfter(signs);
            if (hasStalled)
            {
                var last = string.Join("; ", reasons);
                return (false, $"{name} is not ready after {limit.TotalSeconds:0} s: {last}");
            }

            var isLong = client.Clock.GetElapsedTime(began) > Quiet;
            if (isLong && job.Doing is { } doing && !said.Contains(doing))
            {
                _ = said.Add(doing);
                say(doing);
            }

            await Task.Delay(Pause, client.Clock, cancellation);
        }
    }

    private static async Task<Readiness> PollAsync(
        ClusterClient client, bool selfOnly, CancellationToken cancellation)
    {
        try
        {
            var view = await client.ViewAsync(cancellation);
            var name = view.Member(view.Self)?.Name ?? view.Self.Short;
            var signs = selfOnly
                ? MemberJobs.Of(view, view.Self)
                : MemberJobs.WithOthers(view, view.Self);
            return new(name, [.. WaitReasons(view, selfOnly).Select(r => r.Text).Distinct()], signs);
        }
        catch (ClientException e)
        {
            // An agent that has just started does not answer yet.
            return new("the node", [PlainText.OneLine(e.Message)], []);
        }
    }

    private sealed record Readiness(
        string Name, IReadOnlyList<string> Reasons, IReadOnlyList<JobProgress> Signs);
}
