using System.Net;
using MySqlHa.Configuration;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Sessions;

namespace MySqlHa.Runtime;

/// <summary>Checks that this node's port for sessions greets clients.</summary>
internal sealed class SessionPortJob(AgentOptions options, Func<ClusterView> view)
{
    private static readonly TimeSpan Every = TimeSpan.FromSeconds(5);
    private volatile string _problem = "";
    private bool _failedBefore;

    /// <summary>Empty: none is known.</summary>
    public string Problem => _problem;

    public BackgroundJob Define() => new("session-port", "check the port for sessions", () => Every, CheckAsync);

    private async Task CheckAsync(CancellationToken stopping)
    {
        // A new proxy learns its greeting from a leader.
        var isRouted = view() is { LeaderWritable: true } or { LeaderServes: true, Standby: { ReadOnly: true, HasData: true } };
        if (options.Proxy is not { Sessions: { } port } proxy || !isRouted)
        {
            return;
        }

        var host = IPAddress.Parse(proxy.Listen switch
        {
            "0.0.0.0" => "127.0.0.1",
            "::" => "::1",
            var one => one,
        });
        var problem = await PortProbe.ProblemAsync(new IPEndPoint(host, port), PortProbe.Patience, stopping);

        // One failure may be a proxy that is just starting.
        _problem = _failedBefore ? problem : "";
        _failedBefore = problem.Length > 0;
    }
}
