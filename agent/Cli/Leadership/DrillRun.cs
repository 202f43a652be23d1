using System.Diagnostics;
using MySqlHa.ApiClient;
using MySqlHa.Model;
using MySqlHa.Replication;

namespace MySqlHa.Cli;

/// <summary>
/// Runs a drill: clients write while the leader is killed or hands over, and the cluster is watched until it is healthy again.
/// </summary>
internal sealed class DrillRun(ClusterClient cluster, ClusterView before, MemberView leader, DrillClients clients)
{
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ServiceTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan BackTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    /// <summary>Returns the report; null: the cluster did not carry out the request, and its answer says why.</summary>
    public async Task<(DrillReport? Report, OperatorAnswer Answer)> RunAsync(
        string kind, OperatorRequest request, CancellationToken cancellation)
    {
        var started = Stopwatch.GetTimestamp();
        clients.Start(EndpointOf(leader));
        await UntilAsync(
            () => clients.AcknowledgedSince(started) >= 50 && Stopwatch.GetElapsedTime(started) >= WarmUp,
            ServiceTimeout,
            "the clients cannot write even before the drill begins",
            cancellation);

        var began = Stopwatch.GetTimestamp();
        var answer = await cluster.AskAsync(request, cancellation);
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
        var (view, back) = await OldLeaderBackAsync(began, cancellation);
        await clients.StopAsync();
        var next = ViewText.Leader(view) ?? throw new ClientException(ExitCodes.NoLeader, $"after the drill: {ViewText.Headline(view)}");
        var (lost, twice) = await ReadBackAsync(next);
        var epoch = view.History.FirstOrDefault(e => e.Number > before.Epoch);
        return (new DrillReport(
            kind,
            Name(leader),
            Name(next),
            view.Epoch,
            DrillClients.Count,
            Math.Round(clients.LongestGap(began).TotalMilliseconds, 1),
            Math.Round(clients.LongestWait(began).TotalMilliseconds, 1),
            back is { } time ? Math.Round(time.TotalMilliseconds, 1) : null,
            clients.Acknowledged,
            lost,
            twice,
            epoch?.Phases), answer);
    }

    public static (string Host, int Port) EndpointOf(MemberView member) => (member.Address.Host, member.Address.MysqlPort);

    public static string Name(MemberView member) => $"{member.Name} ({member.Address.Host})";

    /// <summary>
    /// Waits until the old leader is a healthy follower. Returns the last view, and how long that took; null: it took too long.
    /// </summary>
    private async Task<(ClusterView View, TimeSpan? Back)> OldLeaderBackAsync(long began, CancellationToken cancellation)
    {
        while (true)
        {
            var view = await cluster.ViewAsync(cancellation);
            var took = Stopwatch.GetElapsedTime(began);
            var back = view.Epoch > before.Epoch && view.Member(leader.Id) is { Role: MemberRole.Follower, Health: MemberHealth.Ok } old
                && old.Epoch == view.Epoch;
            // The phases are recorded shortly after clients are let in.
            if (back && (view.History.Any(e => e.Number > before.Epoch && e.Phases is not null) || took > ServiceTimeout))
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

    private static async Task UntilAsync(Func<bool> condition, TimeSpan timeout, string otherwise, CancellationToken cancellation)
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
}
