using System.Net;
using System.Net.Sockets;
using MySqlHa.Configuration;
using MySqlHa.Linux;
using MySqlHa.Transport;

namespace MySqlHa.Runtime;

/// <summary>Checks all ports of a node before anything else, so that one message names every port that is taken.</summary>
internal static class StartPorts
{
    // A killed process keeps its ports until the kernel has removed it, and is not visible any more meanwhile.
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// Throws <see cref="IOException"/> with each port that another process uses, and that process if it can be found. If no process is
    /// visible, the port may become free, so it waits for up to five seconds.
    /// </summary>
    /// <param name="mysqldRuns">This node's own mysqld has its port already.</param>
    /// <param name="kept">The proxy's sockets that this agent has taken over.</param>
    public static async Task RequireFreeAsync(
        AgentOptions options, bool mysqldRuns, IReadOnlyList<Socket> kept, CancellationToken cancellation)
    {
        var ports = options.Ports;
        (string Host, int Port, ProtocolType Protocol, string Key)[] needed =
        [
            (options.Listen, ports.Ring, ProtocolType.Tcp, "ports.ring"),
            (options.Listen, ports.Ring, ProtocolType.Udp, "ports.ring"),
            (options.HttpListen, ports.Http, ProtocolType.Tcp, "ports.http"),
            .. mysqldRuns ? [] : new[] { (options.Listen, ports.Mysql, ProtocolType.Tcp, "ports.mysql") },
            .. options.Proxy is not { } proxy ? [] : new[]
            {
                (proxy.Listen, proxy.ReadWrite, ProtocolType.Tcp, "proxy.read-write"),
                (proxy.Listen, proxy.ReadOnly, ProtocolType.Tcp, "proxy.read-only"),
            }.Where(wanted => !kept.Any(socket => socket.LocalEndPoint is IPEndPoint at && at.Port == wanted.Item2)),
        ];
        for (var since = Environment.TickCount64; ;)
        {
            var taken = needed.Select(n => Problem(n.Host, n.Port, n.Protocol, n.Key)).OfType<(string What, bool Seen)>().ToList();
            if (taken.Count == 0)
            {
                return;
            }

            if (taken.Any(t => t.Seen) || Environment.TickCount64 - since > Timeout.TotalMilliseconds)
            {
                throw new IOException(string.Join("; ", taken.Select(t => t.What)));
            }

            await Task.Delay(RetryInterval, cancellation);
        }
    }

    /// <summary>Null: the port is free. Seen: the process that uses it is known, or the reason why it can never be used.</summary>
    private static (string What, bool Seen)? Problem(string host, int port, ProtocolType protocol, string key)
    {
        var address = IPAddress.Parse(host);
        var udp = protocol == ProtocolType.Udp;
        using var probe = new Socket(address.AddressFamily, udp ? SocketType.Dgram : SocketType.Stream, protocol);
        try
        {
            probe.Bind(new IPEndPoint(address, port));
            return null;
        }
        catch (SocketException e)
        {
            var name = $"{key}: {new IPEndPoint(address, port)}/{(udp ? "udp" : "tcp")}";
            return e.SocketErrorCode switch
            {
                SocketError.AddressAlreadyInUse => Taken(name, PortHolder.Of(address, port, udp ? "udp" : "tcp")),
                SocketError.AccessDenied => ($"{name} may not be used by this user", true),
                _ => ($"{name} cannot be used: {e.Message}", true),
            };
        }
    }

    private static (string What, bool Seen) Taken(string name, IReadOnlyList<int> holders) => holders is [> 0 and var pid, ..]
        ? ($"{name} is taken by process {pid} ({LinuxProcess.Name(pid)}); stop that, or choose another port", true)
        : ($"{name} is taken by a process of another user; stop that, or choose another port", false);
}
