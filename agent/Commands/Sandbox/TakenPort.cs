using System.Net;
using MySqlHa.Transport;

namespace MySqlHa.Sandbox;

/// <summary>A port that a node needs, and on which another process listens.</summary>
/// <param name="Holder">The other process, such as "1234 (mysqld)"; empty: it is ending, or this user may not see it.</param>
/// <param name="OnAll">True: it listens on all addresses of this machine, so that no other address helps.</param>
internal sealed record TakenPort(string Ip, int Port, string Protocol, string Holder, bool OnAll = false)
{
    // No sandbox has this address.
    private static readonly IPAddress Elsewhere = IPAddress.Parse("127.255.255.254");

    public override string ToString() =>
        $"{Ip}:{Port}/{Protocol} is taken{By(Holder)}"
        + (OnAll ? ", on all addresses of this machine: stop that" : ": stop that, or choose other addresses with --base-ip");

    /// <summary>
    /// Returns which process listens on a port of all addresses, as " by process …"; empty: this user may not see it; null: none does.
    /// </summary>
    public static string? Everywhere(int port, string protocol = "tcp") =>
        PortHolder.Of(Elsewhere, port, protocol) is [var pid, ..] ? By(NameOf(pid)) : null;

    /// <summary>Returns the ports of a node that other processes use, also those that listen on all addresses.</summary>
    public static IReadOnlyList<TakenPort> Of(SandboxNode node, NodeProcesses own)
    {
        var address = node.Address;
        var taken = new List<TakenPort>();
        (int Port, string Protocol)[] needed =
            [(address.MysqlPort, "tcp"), (address.HttpPort, "tcp"), (address.RingPort, "tcp"), (address.RingPort, "udp")];
        foreach (var (port, protocol) in needed)
        {
            var holders = PortHolder.Of(IPAddress.Parse(node.Ip), port, protocol);
            foreach (var pid in holders.Where(pid => pid == 0 || own.All.All(p => p.Pid != pid)))
            {
                taken.Add(new TakenPort(node.Ip, port, protocol, NameOf(pid), Everywhere(port, protocol) is not null));
            }
        }

        return taken;
    }

    /// <summary>
    /// Returns the taken ports of the nodes that have no agent. Waits while the process of one is unknown: when a process ends, it loses
    /// the arguments that identify it before its sockets are closed. The result is that of the last look, because a process may begin to
    /// end at any time.
    /// </summary>
    public static async Task<IReadOnlyList<TakenPort>> SettleAsync(
        IReadOnlyCollection<SandboxNode> nodes, DateTime until, CancellationToken cancellation)
    {
        while (true)
        {
            var withoutAgent = NodeProcesses.Of(nodes).Where(node => node.Value.Agents.Count == 0);
            var taken = withoutAgent.SelectMany(node => Of(node.Key, node.Value)).ToList();
            var mayBecomeFree = taken.Exists(port => port.Holder.Length == 0);
            if (!mayBecomeFree || DateTime.UtcNow >= until)
            {
                return taken;
            }

            await Task.Delay(20, cancellation);
        }
    }

    private static string NameOf(int pid) => LiveProcess.Read(pid) is { Name.Length: > 0 } holder ? $"{holder.Pid} ({holder.Name})" : "";

    private static string By(string holder) => holder.Length > 0 ? $" by process {holder}" : "";
}
