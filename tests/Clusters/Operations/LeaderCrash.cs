using MySqlHa.Sandbox;
using MySqlHa.Tests.Fixtures.Standbys;

namespace MySqlHa.Tests.Clusters.Operations;

/// <summary>Kills a leader's mysqld or its whole machine, and waits until all nodes serve again.</summary>
internal static class LeaderCrash
{
    private static readonly KillTargets OnlyMysqld = new(Agent: false, Mysqld: true, Freeze: false);

    /// <summary>Makes a change on the primary. Every other time, its leader dies as soon as that is acknowledged.</summary>
    /// <param name="look">As in <see cref="AfterAsync"/>.</param>
    public static Task PerhapsAfterAsync(Year year, Random random, Func<Task> change, Func<Task>? look = null) =>
        random.Next(2) == 0 ? AfterAsync(year, year.Primary, random, change, look) : change();

    /// <param name="look">Runs when the next leader serves. A dead machine is not back yet, unless it is the only one.</param>
    public static async Task AfterAsync(Year year, Region region, Random random, Func<Task> change, Func<Task>? look = null)
    {
        var leader = await region.LeaderAsync();
        var epoch = (await region.ViewAsync()).Epoch;
        var isMachine = random.Next(2) == 0;
        await change();
        await region.KillAsync(leader, isMachine ? Region.WholeNode : OnlyMysqld);
        year.Note($"at once: ./sandbox kill-node {leader.Name} {(isMachine ? "--machine" : "--mysqld")} --base-ip {region.Place.BaseIp}");
        var staysDown = isMachine && look is not null && region.Nodes.Count > 1;
        if (isMachine && !staysDown)
        {
            await year.StartAsync(region, leader);
        }

        await region.UntilViewAsync("a new epoch is established", view => view.Epoch > epoch && view.Established);
        await (look?.Invoke() ?? Task.CompletedTask);
        if (staysDown)
        {
            await year.StartAsync(region, leader);
        }

        await region.UntilWholeAsync();
        await region.UntilViewAsync(
            "no table is set aside",
            view => view.Members.All(member => member.Checks is { Held: null } checks && checks.Unproved?.Any(one => one.IsAside) != true));
        await region.UntilWholeAsync();
    }
}
