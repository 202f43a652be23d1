using MySqlHa.Configuration;
using MySqlHa.Gossip;
using MySqlHa.Model;
using Xunit;

namespace MySqlHa.Tests.Units.Configuration;

/// <summary>
/// All other components accept any value that the configuration accepts: --check refuses a value that is too long, so it cannot crash an
/// agent later.
/// </summary>
public sealed class LimitsTests
{
    private static readonly string[] Keys = ["group", "name"];

    [Fact]
    public void The_longest_name_and_group_fit_into_gossip_and_longer_ones_are_refused()
    {
        var longest = new string('a', 63);
        var host = $"{new string('a', 50)}.{new string('b', 12)}";
        var options = Read($"group: {longest}\nname: {longest}\npeers: [{host}]\n");
        Assert.Null(MemberLimits.Problem(new MemberFacts(options.Group, options.Name, new string('c', 32), "0.1.0-g0123456789ab")));
        Assert.Null(MemberLimits.ProblemOfHost(options.Peers[0].Host));

        foreach (var key in Keys)
        {
            var refused = Assert.Throws<ConfigurationException>(() => Read($"{key}: {longest}a\n"));
            Assert.Contains("at most 63", Assert.Single(refused.Problems).Allowed, StringComparison.Ordinal);
        }

        var tooLong = Assert.Throws<ConfigurationException>(() => Read($"peers: [{host}b]\n"));
        Assert.Contains("has 64 characters", tooLong.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_seed_limit_allows_the_maximum_of_peers_plus_as_many_members()
    {
        string Peers(int count) => $"peers: [{string.Join(", ", Enumerable.Range(1, count).Select(n => $"10.0.0.{n}"))}]\n";
        Assert.Equal(NodeAddress.MaxPeers, Read(Peers(NodeAddress.MaxPeers)).Peers.Length);
        Assert.Equal(2 * NodeAddress.MaxPeers, MemberLimits.Seeds);
        Assert.Contains("names 129 nodes", Assert.Throws<ConfigurationException>(() => Read(Peers(129))).Message, StringComparison.Ordinal);
    }

    /// <summary>Linux allows host names of 64 characters, and almost any character.</summary>
    [Theory]
    [InlineData("db1.example", "db1.example")]
    [InlineData("-büro 7", "b-ro-7")]
    [InlineData("...", "node")]
    public void The_default_node_name_is_the_sanitised_host_name(string machine, string name)
    {
        Assert.Equal(name, ValueText.NameOf(machine));
        Assert.Equal(63, ValueText.NameOf(new string('m', 64)).Length);
        Assert.True(ValueText.TryName(name, out _));
    }

    private static AgentOptions Read(string lines) => AgentOptionsFile.Read(
        $"listen: 10.9.9.9\ndata: /data\nring-key: /ring.key\n{lines}",
        "/etc/mysqlha/agent.yaml",
        new Dictionary<string, IReadOnlyList<string>>());
}
