using MySqlHa.Failover;
using Xunit;

namespace MySqlHa.Tests.Decisions.Failover;

/// <summary>Conditions under which MySQL's CLONE would fail are detected before any data is discarded.</summary>
public sealed class CloneRulesTests
{
    private static readonly CloneFacts Usual = new("utf8mb4", "utf8mb4_0900_ai_ci", "16384", "ibdata1:12M:autoextend", "0", 64 << 20);

    [Fact]
    public void Equal_servers_of_one_series_are_cloned() => Assert.Empty(Check(Usual, Usual, "9.7.4", "9.7.1"));

    [Fact]
    public void An_older_agent_that_reports_no_clone_facts_is_not_refused() =>
        Assert.Empty(Check(Usual with { LowerCase = "1" }, null, "9.7.4", "9.7.4"));

    [Fact]
    public void Each_reason_names_the_setting_the_nodes_and_both_values()
    {
        var own = Usual with { Collation = "latin1_bin", MaxAllowedPacket = 1 << 20 };
        var found = Check(own, Usual with { LowerCase = "1" }, "9.7.4", "8.4.9");
        Assert.Equal(
            [
                "na runs MySQL 9.7.4 and nb 8.4.9: the series must be the same",
                "collation_server is latin1_bin on na and utf8mb4_0900_ai_ci on nb: it must be the same",
                "lower_case_table_names is 0 on na and 1 on nb: it must be the same",
                "max_allowed_packet is 1048576 on na: at least 2097152 is needed",
            ],
            found);
    }

    [Fact]
    public void Data_that_does_not_fit_on_the_disk_is_not_cloned()
    {
        var (small, large) = (new DataSize(1L << 30, 10L << 30), new DataSize(20L << 30, 100L << 30));
        Assert.Equal("nb has 20480 MiB of data, and the disk of na has room for 10240", CloneRules.Against(small, "na", large, "nb"));
        Assert.Null(CloneRules.Against(large, "na", small, "nb"));
        Assert.Null(CloneRules.Against(null, "na", large, "nb"));
    }

    [Theory]
    [InlineData("1M", false)]
    [InlineData("1048576", false)]
    [InlineData("2047k", false)]
    [InlineData("2M", true)]
    [InlineData("2097152", true)]
    [InlineData("1g", true)]
    [InlineData("99999999999999T", true)]
    [InlineData("plenty", true)]
    [InlineData("", true)]
    public void A_cluster_wide_setting_that_prevents_cloning_is_refused(string packet, bool allowed) =>
        Assert.Equal(allowed, CloneRules.Against("max_allowed_packet", packet) is null);

    private static IEnumerable<string> Check(
        CloneFacts own, CloneFacts? donor, string ownVersion, string donorsVersion) => CloneRules.Against(
        new MysqldStatus { ServerUuid = "a", Version = ownVersion, ForClone = own }, "na",
        new MysqldStatus { ServerUuid = "b", Version = donorsVersion, ForClone = donor }, "nb");
}
