using System.Diagnostics;
using MySqlHa.ApiClient;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>
/// Runs a drill: clients write while the leader is killed or hands over, and the cluster is watched until it is healthy again.
/// </summary>
internal sealed class DrillRun(
    ClusterClient cluster, string kind, DrillClients clients, TextWriter progress)
{
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ServiceTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan BackTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    /// <summary>Returns the report; null: the cluster did not carry out the request, and its answer says why.</summary>
    public async Task<(DrillReport? Report, OperatorAnswer Answer)> RunAsync(
        ClusterView view, int rounds, CancellationToken cancellation)
    {
        var started = Stopwatch.GetTimestamp();
        bool IsWarm() =>
            clients.AcknowledgedSince(started) >= 50 && Stopwatch.GetElapsedTime(started) >= WarmUp;

        clients.Start();
        await UntilAsync(
            IsWarm,
            ServiceTimeout,
            "the clients cannot write even before the drill begins",
            cancellation);

        var began = Stopwatch.GetTimestamp();
        var (last, answer) = await ChangeAsync(view, cancellation);
        if (last is null)
        {
            return (null, answer);
        }

        var done = 1;
        for (; done < rounds && last.Back is not null; done++)
        {
            progress.WriteLine(
                $"round {done} of {rounds}: "
                + $"{Name(LeaderOf(last.After))} leads epoch {last.After.Epoch}");
            (var change, answer) = await ChangeAsync(await ReadyAsync(cancellation), cancellation);
            if (change is null)
            {
                progress.WriteLine(
                    $"mysqlha: round {done + 1} failed: {answer.Reason.Text}");
                last = last with { After = await cluster.ViewAsync(cancellation) };
                break;
            }

            last = change;
        }

        await clients.StopAsync();
        var next = LeaderOf(last.After);
        var (lost, twice) = await ReadBackAsync(next);
        var isComparable = lost is not null;
        var answers = isComparable && clients is SessionDrillClients sessions
            ? await sessions.CompareAsync(EndpointOf(next))
            : null;
        var report = new DrillReport(
            kind,
            Name(LeaderOf(last.Before)),
            Name(next),
            last.After.Epoch,
            clients.Count,
            Math.Round(clients.LongestGap(began).TotalMilliseconds, 1),
            Math.Round(clients.LongestWait(began).TotalMilliseconds, 1),
            last.Back is { } time ? Math.Round(time.TotalMilliseconds, 1) : null,
            clients.Acknowledged,
            lost,
            twice,
            last.After.History.FirstOrDefault(e => e.Number > last.Before.Epoch)?.Phases)
        {
            Rounds = rounds > 1 ? new DrillRounds(rounds, done) : null,
            Sessions = answers,
        };
        return (report, answer);
    }

    public static OperatorRequest Request(string kind, ClusterView view, bool dryRun) =>
        kind == DrillCommand.Mysqld ? new DrillRequest(view.Epoch, dryRun)
        : dryRun ? new SwitchoverCheckRequest(view.Epoch, null)
        : new SwitchoverRequest(view.Epoch, null);

    public static (string Host, int Port) EndpointOf(MemberView member) =>
        (member.Address.Host, member.Address.MysqlPort);

    public static string Name(MemberView member) => $"{member.Name} ({member.Address.Host})";

    private static MemberView LeaderOf(ClusterView view) =>
        ViewText.Leader(view)
        ?? throw new ClientException(
            ExitCodes.NoLeader, $"after the drill: {ViewText.Headline(view)}");

    /// <summary>One change of leader; null: the cluster did not carry it out.</summary>
    private async Task<(Change? Change, OperatorAnswer Answer)> ChangeAsync(
        ClusterView before, CancellationToken cancellation)
    {
        var began = Stopwatch.GetTimestamp();
        var answer = await cluster.AskAsync(Request(kind, before, dryRun: false), cancellation);
        if (answer.Outcome != OperatorOutcome.Done)
        {
            return (null, answer);
        }

        var led = Stopwatch.GetTimestamp();
        await UntilAsync(
            () => clients.AcknowledgedSince(led) >= 50,
            ServiceTimeout,
            $"{answer.Reason.Text}, but the clients cannot write there; check the census",
            cancellation);
        var (after, back) = await OldLeaderBackAsync(before, began, cancellation);
        return (new Change(before, after, back), answer);
    }

    /// <summary>Waits until the cluster allows the next change. If it does not in time, it refuses the request and says why.</summary>
    private async Task<ClusterView> ReadyAsync(CancellationToken cancellation)
    {
        var since = Stopwatch.GetTimestamp();
        while (true)
        {
            await Task.Delay(WarmUp, cancellation);
            var view = await cluster.ViewAsync(cancellation);
            var check = await cluster.AskAsync(Request(kind, view, dryRun: true), cancellation);
            var isLate = Stopwatch.GetElapsedTime(since) > BackTimeout;
            if (check.Outcome == OperatorOutcome.Done || isLate)
            {
                return view;
            }
        }
    }

    /// <summary>
    /// Waits until the old leader is a healthy follower. Returns the last view, and how long that took; null: it took too long.
    /// </summary>
    private async Task<(ClusterView View, TimeSpan? Back)> OldLeaderBackAsync(
        ClusterView before, long began, CancellationToken cancellation)
    {
        var leader = LeaderOf(before);
        while (true)
        {
            var view = await cluster.ViewAsync(cancellation);
            var took = Stopwatch.GetElapsedTime(began);
            var old = view.Member(leader.Id);
            var isHealthyFollower = old is { Role: MemberRole.Follower, Health: MemberHealth.Ok };
            var isBack = view.Epoch > before.Epoch && isHealthyFollower && old?.Epoch == view.Epoch;
            // The phases are recorded shortly after clients are let in.
            var hasPhases = view.History.Any(e => e.Number > before.Epoch && e.Phases is not null);
            if (isBack && (hasPhases || took > ServiceTimeout))
            {
                return (view, took);
            }

            if (took > BackTimeout)
            {
                return (view, null);
            }

            await Task.Delay(Pause, cancellation);
        }
    }

    private async Task<(int? Lost, int? Twice)> ReadBackAsync(MemberView next)
    {
        try
        {
            return await clients.ReadBackAsync(EndpointOf(next));
        }
        catch (DrillClientsException)
        {
            return (null, null);
        }
    }

    private static async Task UntilAsync(
        Func<bool> condition, TimeSpan timeout, string otherwise, CancellationToken cancellation)
    {
        var since = Stopwatch.GetTimestamp();
        while (!condition())
        {
            if (Stopwatch.GetElapsedTime(since) > timeout)
            {
                throw new ClientException(ExitCodes.Error, otherwise);
            }

            await Task.Delay(Pause, cancellation);
        }
    }

    private sealed record Change(ClusterView Before, ClusterView After, TimeSpan? Back);
}
