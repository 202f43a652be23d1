using MySqlHa.Infra.Plan;
using Xunit;

namespace MySqlHa.Tests.Infra.Stacks;

public sealed class MonthlyCostTests
{
    private const string Ending = "; at list prices of us-east-1 in June 2026, which are not those of eu-central-1; without data transfer, "
        + "also between zones, snapshots and taxes";

    [Fact]
    public void The_default_monthly_cost_covers_machines_disks_and_addresses() =>
        Assert.Equal("about 217 USD (3 x m7g.large 179, disks 28, public addresses 11)" + Ending, MonthlyCost.Of(Good.Plan()));

    [Fact]
    public void A_new_stack_also_pays_for_backups() => Assert.Matches(
        @"\Aabout 240 USD \(.*scratch disks for backups 23, .*; backups in S3 add",
        MonthlyCost.Of(ClusterPlan.Of(ExistingVolumes.WithDefaults(Good.Settings(), []))));

    [Fact]
    public void A_balancer_and_larger_machines_cost_more_and_an_unknown_price_is_not_guessed()
    {
        (string, string)[] balancer = [("loadBalancer", "internet-facing"), ("clientsFrom", """["10.9.0.0/16"]""")];
        Assert.Equal(
            "about 424 USD (3 x m7g.xlarge 357, disks 28, public addresses 22, load balancer 16)" + Ending,
            MonthlyCost.Of(Good.Plan([("instanceType", "m7g.xlarge"), .. balancer])));
        Assert.Equal(
            "about 39 USD (disks 28, public addresses 11) and 3 x x8g.large, whose price is not known here" + Ending,
            MonthlyCost.Of(Good.Plan(("instanceType", "x8g.large"))));
    }
}
