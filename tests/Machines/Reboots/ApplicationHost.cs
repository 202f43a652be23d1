using System.Diagnostics;
using System.Net.NetworkInformation;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Machines;

/// <summary>What stands between applications and the nodes: a load balancer, and a proxy beside the application.</summary>
internal sealed class ApplicationHost(string folder, IReadOnlyList<string> nodes) : IDisposable
{
    public const string Balancer = "127.0.0.241";
    public const string Sidecar = "127.0.0.242";
    private readonly List<Process> _processes = [];

    /// <summary>HAProxy with the health checks of the stack's load balancer. Like that one, it never tries a second node.</summary>
    public async Task StartBalancerAsync()
    {
        var file = Path.Combine(folder, "haproxy.cfg");
        await File.WriteAllTextAsync(file, $"""
            global
                maxconn 200
            defaults
                mode tcp
                balance roundrobin
                retries 0
                timeout connect 10s
                timeout check 3s
                timeout client 6000s
                timeout server 6000s
                default-server inter 5s fall 2 rise 2
            {Listener(6446, "/readiness", "on-marked-down shutdown-sessions")}
            {Listener(6450, "/sessions", "")}
            """);
        await StartAsync(Balancer, Programs.Haproxy!, "-db", "-q", "-f", file);
    }

    public async Task StartSidecarAsync(string token, string authority)
    {
        var (tokenFile, caFile) = (Path.Combine(folder, "shop.token"), Path.Combine(folder, "ca.pem"));
        await File.WriteAllTextAsync(tokenFile, token);
        await File.WriteAllTextAsync(caFile, authority);
        string[] options = ["--address", nodes[0], "--ca", caFile, "--token-file", tokenFile, "--listen", Sidecar];
        await StartAsync(Sidecar, [.. TestedAgent.Command, "proxy", .. options]);
    }

    public void Dispose()
    {
        foreach (var process in _processes)
        {
            process.Kill();
            process.WaitForExit();
            process.Dispose();
        }
    }

    private string Listener(int port, string check, string whenDown) =>
        $"listen port{port}\n bind {Balancer}:{port}\n option httpchk GET {check}\n"
        + string.Concat(nodes.Select(node => $" server {node} {node}:{port} check port 9631 {whenDown}\n"));

    private Task StartAsync(string address, params string[] command)
    {
        var process = Process.Start(new ProcessStartInfo(command[0], command[1..]) { RedirectStandardOutput = true })!;
        process.BeginOutputReadLine();
        _processes.Add(process);
        return Eventually.HoldsAsync(
            $"{address} listens",
            () => IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Any(l => $"{l}" == $"{address}:6450"));
    }
}
