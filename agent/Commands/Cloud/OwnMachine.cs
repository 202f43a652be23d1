using System.Net;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Sessions;

namespace MySqlHa.Cloud;

/// <summary>The differences between the releases that a machine of the stack may run as its agent.</summary>
internal static class OwnMachine
{
    private const int MysqlPort = 3306;
    private const int SessionsPort = 6450;
    private static readonly Version FirstWithSessions = new(0, 4);
    private static readonly Version FirstThatMeasures = new(0, 5);

    /// <summary>It does not depend on whether a proxy runs at the moment.</summary>
    public static int PortForApplications(ClusterView view) =>
        ReleaseOf(view) >= FirstWithSessions ? SessionsPort : view.Proxy?.ReadWrite.Port ?? MysqlPort;

    /// <summary>Measures what an older agent does not report about its own machine.</summary>
    public static async Task<ClusterView> CompleteAsync(ClusterView view, CancellationToken cancellation)
    {
        if (view.Member(view.Self) is not { } self || ReleaseOf(view) >= FirstThatMeasures)
        {
            return view;
        }

        var measured = self with { Usage = MachineRoom.AddTo(self.Usage ?? new NodeUsage()) };
        var shouldGreet = ReleaseOf(view) >= FirstWithSessions && view.LeaderWritable;
        if (shouldGreet && IPAddress.TryParse(self.Address.Host, out var host))
        {
            var problem = await PortProbe.ProblemAsync(new IPEndPoint(host, SessionsPort), PortProbe.Patience, cancellation);
            if (problem.Length > 0)
            {
                measured = measured with { Problems = self.Problems.Add(new Reason(MemberAlarms.SessionProxy, problem)) };
            }
        }

        return view with { Members = view.Members.Replace(self, measured) };
    }

    private static Version? ReleaseOf(ClusterView view) =>
        Version.TryParse(view.Member(view.Self)?.AgentVersion.Split('-', '+')[0], out var release) ? release : null;
}
