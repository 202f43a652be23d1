using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.GeneratedRights;
using MySqlHa.Tests.Fixtures.Links;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Linking;

/// <summary>Sends drawn accounts through a link. The source, before the link, is the judge.</summary>
internal sealed class RightsMove(OldServer source, TestNode cluster, LinkedServer link)
{
    private static readonly LinkRequest Switch = new(0, LinkAction.Switch, Force: true)
    {
        AcceptDifferences = ["time_zone", "character_set_server", "collation_server"],
    };

    private readonly RightsVerdict _verdict = new();

    private Probes OnSource => new(source.BindAddress, 3306);

    private Probes OnCluster => new(cluster.Options.Host, cluster.Options.Port);

    public async Task RunAsync(IEnumerable<int> numbers, bool isLiteral)
    {
        List<DrawnAccounts> seeds = [DrawnAccounts.Reported(), .. numbers.Select(seed => new DrawnAccounts(seed, isLiteral))];
        await source.DoAsync([.. DrawnAccounts.Before, .. seeds.SelectMany(seed => seed.Statements), .. DrawnAccounts.After]);
        var expected = await OnSource.RunAsync(seeds);
        Assert.InRange(expected.Count, seeds.Count * 20, int.MaxValue);

        var findings = await link.StartAsync();
        Assert.Empty(findings.Obstacles);
        _verdict.Named.AddRange(findings.Notes);
        await link.CopyAsync();
        Assert.Null(await link.FollowAsync());
        await SwitchAsync();
        _verdict.Compare("the cluster", expected, await OnCluster.RunAsync(seeds));
        _verdict.AssertNoFault();
    }

    private async Task SwitchAsync()
    {
        Assert.Null(await PrepareAsync());
        await Eventually.HoldsAsync("the source is drained", async () => (await link.StepAsync(LinkStep.DrainSource)).Link is not null);
    }

    /// <summary>Returns the refusal; null: the switch is prepared.</summary>
    private async Task<string?> PrepareAsync()
    {
        Assert.Null(await link.FollowAsync());
        var result = await link.StepAsync(LinkStep.PrepareSwitch, Switch);
        return result.Link is null ? result.Answer!.Reason.Text : null;
    }
}
