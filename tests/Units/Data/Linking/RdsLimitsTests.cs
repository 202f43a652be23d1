using MySqlHa.Linking;
using Xunit;

namespace MySqlHa.Tests.Units.Linking;

public sealed class RdsLimitsTests
{
    [Theory]
    [InlineData("aurora_version", "3.08.0", "Aurora")]
    [InlineData("rpl_semi_sync_master_enabled", "ON", "Multi-AZ DB cluster")]
    [InlineData("rpl_semi_sync_source_enabled", "ON", "Multi-AZ DB cluster")]
    public async Task A_source_without_any_way_back_gets_no_other_advice(string variable, string value, string kind)
    {
        var obstacle = Assert.Single(await WayBack.ObstaclesAsync(null!, Server(variable, value, "rds_kill")));
        Assert.Matches($"{kind}.*--no-way-back$", obstacle);
    }

    [Fact]
    public void An_rds_instance_and_a_semi_synchronous_server_elsewhere_may_have_a_way_back()
    {
        Assert.Null(RdsLimits.NoWayBack(Server("rpl_semi_sync_source_enabled", "OFF", "rds_kill")));
        Assert.Null(RdsLimits.NoWayBack(Server("rpl_semi_sync_source_enabled", "ON")));
    }

    [Fact]
    public void The_account_that_manages_a_multi_az_cluster_is_left_alone() => Assert.Matches(SourceAccount.Internal, "rdstopmgr");

    [Theory]
    [InlineData("1", true)]
    [InlineData("23", true)]
    [InlineData("24", false)]
    [InlineData(null, false)]
    public void Logs_that_are_kept_for_less_than_a_day_get_a_note(string? hours, bool hasNote) =>
        Assert.Equal(hasNote, RdsLimits.RetentionNotes(hours).Any());

    private static ServerProfile Server(string variable, string value, params string[] procedures) =>
        new(new() { ["version"] = "8.0.40", [variable] = value }, [], [.. procedures]);
}
