using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Faults;

/// <summary>The traffic to drop: everything between nodes, the agents' ring, or the data from mysqld to mysqld.</summary>
internal enum Plane
{
    All,
    Ring,
    Data,
}

/// <summary>
/// Silently drops packets between nodes on arrival. Uses its own nftables table, separate from that of <c>./sandbox partition</c>, in the
/// test's network namespace.
/// </summary>
internal sealed class PacketRules
{
    private readonly string _table = $"mysqlha_test_{SandboxCluster.BaseIp.Replace('.', '_')}";

    /// <summary>Drops packets in one direction only.</summary>
    public Task CutAsync(int[] from, int[] to, Plane plane = Plane.All) =>
        AddAsync([.. Ports(plane).Select(p => $"{Between(from, to)} {p} drop")]);

    public async Task CutBothWaysAsync(int[] one, int[] other, Plane plane = Plane.All)
    {
        await CutAsync(one, other, plane);
        await CutAsync(other, one, plane);
    }

    /// <summary>Cuts a node off from everything, including clients and this test.</summary>
    public Task IsolateAsync(int node) =>
        AddAsync($"ip saddr {Set([node])} ip daddr != {Set([node])} drop", $"ip daddr {Set([node])} ip saddr != {Set([node])} drop");

    /// <summary>Drops this percentage of packets between nodes, and optionally between nodes and clients.</summary>
    public Task LoseAsync(int percent, bool clientsToo)
    {
        var nodes = Set(SandboxCluster.Numbers);
        var lost = $"numgen random mod 100 < {percent} drop";
        return AddAsync(
            clientsToo
                ? [$"ip daddr {nodes} {lost}", $"ip saddr {nodes} ip daddr != {nodes} {lost}"]
                : [$"ip saddr {nodes} ip daddr {nodes} {lost}"]);
    }

    /// <summary>Removes all rules.</summary>
    public Task ClearAsync() => NftAsync($"add table inet {_table}\ndelete table inet {_table}\n");

    private Task AddAsync(params string[] rules) =>
        NftAsync($$"""
            add table inet {{_table}}
            add chain inet {{_table}} arriving { type filter hook input priority -9; }
            {{string.Join('\n', rules.Select(r => $"add rule inet {_table} arriving {r}"))}}

            """);

    private static string Between(IEnumerable<int> from, IEnumerable<int> to) => $"ip saddr {Set(from)} ip daddr {Set(to)}";

    private static string Set(IEnumerable<int> nodes) => $"{{ {string.Join(", ", nodes.Select(SandboxCluster.AddressOf))} }}";

    private static string[] Ports(Plane plane) => plane switch
    {
        Plane.Ring => ["meta l4proto { tcp, udp } th dport 9638", "meta l4proto { tcp, udp } th sport 9638"],
        Plane.Data => ["tcp dport 3306", "tcp sport 3306"],
        _ => [""],
    };

    private static async Task NftAsync(string commands)
    {
        var (exit, _, errors) = await new ProgramCall("nft", "-f", "-") { Input = commands }.TryAsync();
        Assert.True(exit == 0, $"nft refuses: {errors}\n{commands}");
    }
}
