using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Verification;

[Collection(AgentCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class Ipv6Tests
{
    /// <summary>All processes end with the namespace.</summary>
    private const string Script =
        """
        cd "$1"
        ip link set lo up
        mysqlha=$2
        $mysqlha ring new --out ring.key
        for n in 1 2 3; do ip address add fd00::$n/64 dev lo nodad; done
        for n in 1 2 3; do
            echo "{name: n$n, listen: 'fd00::$n', data: d$n, peers: ['fd00::1', 'fd00::2', 'fd00::3'], ring-key: ring.key," \
                "timing: balanced, memory: small, mysqld: '$3'}" >$n.yaml
            $mysqlha agent --config $n.yaml >$n.log 2>&1 &
        done
        ask() { $mysqlha "$@" --address '[fd00::1]' --ring-key ring.key; }
        ask wait --timeout 180
        follower=$(ask status | awk '$6 == "follower" { print substr($2, 2); exit }')
        ask reinit n$follower
        timeout 180 sh -c "until grep 'this node was cloned' $follower.log; do sleep 1; done"
        ask wait --timeout 180
        ask compare
        """;

    [Fact(Skip = "needs root", SkipUnless = nameof(Has.Root), SkipType = typeof(Has))]
    public async Task A_node_is_cloned_and_compared_over_IPv6()
    {
        using var folder = new TemporaryDirectory();
        _ = await SandboxProgram.TryAtAsync(SandboxCluster.BaseIp, ["--help"], within: 900);
        var output = await MySqlHa.Machines.Hosts.Shell.MustAsync(
            "unshare", "--net", "--pid", "--fork", "--mount-proc", "sh", "-ec", Script, "sh", folder.Path,
            TestedAgent.OfSandbox, MysqldOnThisMachine.Mysqld);
        Assert.Equal(2, output.Split(" equals ").Length - 1);
    }
}
