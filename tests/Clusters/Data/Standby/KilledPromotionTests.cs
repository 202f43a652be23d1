using MySqlHa.Model;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.Backups;
using MySqlHa.Tests.Fixtures.Standbys;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Standby;

/// <summary>A planned promotion writes three turns. The bucket's proxy holds one of these requests while a leader is killed.</summary>
[Trait(Tier.Name, Tier.Nightly)]
[Collection(AgentCollection.Name)]
[Trait(Lane.Name, Lane.Alone)]
public sealed class KilledPromotionTests(MinioServer server, ITestOutputHelper output) : IClassFixture<MinioServer>
{
    private static readonly Step[] Steps =
    [
        new("asked", ByPrimary: false, Number: 1, IsStored: true),
        new("closing", ByPrimary: true, Number: 1, IsStored: false),
        new("released", ByPrimary: true, Number: 1, IsStored: true),
        new("promoting", ByPrimary: false, Number: 2, IsStored: false),
        new("taken", ByPrimary: false, Number: 2, IsStored: true),
    ];

    private static readonly KillTargets[] Kills =
        [Region.WholeNode, Region.WholeNode with { Mysqld = false }, Region.WholeNode with { Agent = false }];

    [Fact(Skip = RegionPair.NeedsMinio, SkipUnless = nameof(Has.Minio), SkipType = typeof(Has))]
    public async Task A_kill_at_any_step_loses_no_row_and_never_leaves_two_writable_sides()
    {
        await using var pair = new RegionPair(server);
        await pair.StartAsync(primaryNodes: 3, standbyNodes: 3);
        for (var change = 0; change < Steps.Length * 2; change++)
        {
            var step = Steps[change / 2];
            var hitsPrimary = change % 2 == 0;
            var kill = Kills[(Scale.Seed + change) % Kills.Length];
            output.WriteLine($"seed {Scale.Seed}, {step.Name}: the leader of the {(hitsPrimary ? "primary" : "standby")} is {kill}");
            await ChangeAsync(pair, step, hitsPrimary ? pair.Primary : pair.Standby, kill);
        }
    }

    /// <summary>Returns a task that ends when the action has run at this step.</summary>
    private static Task AtAsync(RegionPair pair, Step step, Func<Task> action)
    {
        var proxy = pair.ProxyOf(step.ByPrimary ? pair.Primary : pair.Standby);
        var reached = new TaskCompletionSource<Task>(TaskCreationOptions.RunContinuationsAsynchronously);
        var turns = 0;
        if (step.IsStored)
        {
            proxy.AfterStore = WatchAsync;
        }
        else
        {
            proxy.BeforeStore = WatchAsync;
        }

        return reached.Task.Unwrap();

        async Task WatchAsync(string method, string path)
        {
            if (!RegionPair.WritesTurn(method, path))
            {
                return;
            }

            var number = Interlocked.Increment(ref turns);
            if (number == step.Number)
            {
                var running = action();
                reached.SetResult(running);
                await running;
            }
        }
    }

    private async Task ChangeAsync(RegionPair pair, Step step, Region victim, KillTargets kill)
    {
        await using var former = new ShopWriters(pair.Primary);
        await using var next = new ShopWriters(pair.Standby);
        await former.UntilMoreAsync(20);
        var leader = await victim.LeaderAsync();
        var killed = AtAsync(pair, step, () => victim.KillAsync(leader, kill));

        // An operator repeats an interrupted command. Without --yes, it may lose nothing.
        await pair.Standby.UntilAsync(
            "the standby takes writes",
            async () =>
            {
                var (exit, printed, errors) = await pair.Standby.TryAsync("promote");
                output.WriteLine($"  promote ended with {exit}: {printed}{errors}".TrimEnd());
                return exit == 0 || next.Acknowledged.Any();
            },
            seconds: 300);
        Assert.True(killed.IsCompleted, $"the promotion has not passed the step '{step.Name}'");
        await killed;
        pair.ExchangeNames();

        await victim.StartAsync();
        await pair.Standby.UntilViewAsync("it follows", view => view.Standby?.Phase == StandbyPhase.Following);
        await victim.UntilWholeAsync();
        await next.UntilMoreAsync(20);
        await Task.WhenAll(former.StopAsync(), next.StopAsync());
        await pair.UntilEqualAsync();

        former.AssertEndedBefore(next);
        await former.AssertKeptAsync(pair.Primary);
        await next.AssertKeptAsync(pair.Standby);
        await Shop.AssertReadOnlyAsync(pair.Standby);
    }

    /// <param name="Number">Counts the turns that this side writes in the promotion.</param>
    /// <param name="IsStored">The bucket has that turn already.</param>
    private sealed record Step(string Name, bool ByPrimary, int Number, bool IsStored);
}
