using MySqlHa.Connections;
using MySqlHa.Linking;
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
        _ = _verdict.Compare("the cluster", expected, await OnCluster.RunAsync(seeds));
        await GoBackAsync(seeds);
        _verdict.AssertNoFault();
    }

    /// <summary>These servers have no follower to replicate from, so only the accounts go back. The cluster judges the logins.</summary>
    private async Task GoBackAsync(List<DrawnAccounts> seeds)
    {
        await cluster.AgentDoesAsync(string.Join("; ", seeds.SelectMany(seed => seed.DrawChanges()).Append(
            "REVOKE INSERT ON shop.t FROM knowncol; GRANT DELETE ON other.* TO knownwide; CREATE USER added; DROP ROLE knownrole;"
            + " RENAME USER knownwide TO knownwide@'127.%'")));
        await using var both = new LinkSessions(link, link.Record.Source, link.OnSource, TestNode.Within(600));
        var accounts = new AccountHandover();
        var refused = await Assert.ThrowsAsync<RefusedException>(() => accounts.ToSourceAsync(both, link.Record));
        Assert.Contains("in the cluster: 'knowncol'@'%' (INSERT on shop.t);", refused.Message, StringComparison.Ordinal);

        await cluster.AgentDoesAsync("ALTER USER knowncol ACCOUNT LOCK");
        var (unlocked, notes) = await accounts.ToSourceAsync(both, link.Record);
        Assert.Contains(notes, note => note.StartsWith("these accounts exist only in the cluster: 'added'@'%'", StringComparison.Ordinal));
        Assert.Contains("on the source 'knownwide'@'127.%' lacks: DELETE on other; grant that there", notes);
        await accounts.RequireUnchangedAsync(both.Cluster, isCluster: true);
        await Writers.UnlockSourceAsync(both, new SourceLocks([.. unlocked], []));
        var logins = await (OnCluster with { Only = _ => false }).RunAsync(seeds);
        _ = _verdict.Compare("the way back", logins, await (OnSource with { Only = _ => false }).RunAsync(seeds));
        Assert.False(await OnSource.AllowsAsync(new Login("knowntwo", "new"), "TABLE other.t"));

        await cluster.AgentDoesAsync("ALTER USER knowntwo ACCOUNT LOCK");
        _ = await Assert.ThrowsAsync<RefusedException>(() => accounts.RequireUnchangedAsync(both.Cluster, isCluster: true));
    }

    private async Task SwitchAsync()
    {
        await source.DoAsync("CREATE USER late", "GRANT RELOAD, PROCESS ON *.* TO late");
        Assert.Contains("in the cluster 'late'@'%' will lack: RELOAD; that is new", await PrepareAsync(), StringComparison.Ordinal);
        Assert.Null(await PrepareAsync());
        await source.DoAsync("REVOKE PROCESS ON *.* FROM late");
        await Eventually.HoldsAsync("the drain is refused for that", async () =>
            (await link.StepAsync(LinkStep.DrainSource)).Answer!.Reason.Text.Contains("right has just changed", StringComparison.Ordinal));
        await link.UndoAsync();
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
