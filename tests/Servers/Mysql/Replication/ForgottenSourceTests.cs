using System.Diagnostics;
using System.Globalization;
using MySqlHa.Connections;
using MySqlHa.Replication;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Servers.Harness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Replication;

/// <summary>A new leader removes its replication channel to the previous leader.</summary>
[Trait(Tier.Name, Tier.Nightly)]
public sealed class ForgottenSourceTests(MysqldTemplate template, ITestOutputHelper output) : IClassFixture<MysqldTemplate>
{
    /// <summary>
    /// The previous leader dies after reporting its final set. The new leader's receiver tries to connect, and STOP REPLICA waits for it.
    /// </summary>
    [Fact]
    public async Task Forgetting_a_dead_source_does_not_noticeably_delay_commits()
    {
        await using var nodes = await TestNodes.StartAsync(template, 2);
        var (before, now) = (nodes[0], nodes[1]);
        await before.LeadAsync(acknowledgements: 0);
        _ = await now.FollowAsync(before);
        var last = (await before.Server.DemoteAsync(TimeSpan.FromSeconds(5), CancellationToken.None)).OrThrow().Final;
        _ = (await now.Server.WaitForAsync(last, TestNode.Within(40))).OrThrow();
        var frozen = LiveProcess.Read(before.Mysqld.Pid)!;
        _ = Signal.Send(frozen, Signal.Stop);
        try
        {
            _ = (await now.Server.PromoteAsync(
                new PromoteOrder(0, () => Task.FromResult(true)) { After = last }, TestNode.Within(40))).OrThrow();
            _ = await now.UntilAsync("the receiver tries to connect", s => s.Receiver.State == ReplicationState.Connecting);
            await Eventually.HoldsAsync("the source is forgotten", async () =>
            {
                var started = Stopwatch.GetTimestamp();
                var outcome = await now.Server.ForgetSourceAsync(TestNode.Within(40));
                var took = Stopwatch.GetElapsedTime(started).TotalSeconds;
                output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{took:0.000} s: {outcome}"));
                // MySQL itself would wait for two seconds.
                Assert.True(took < 1.5, $"{took} s: {outcome}");
                return outcome is Outcome<Nothing>.Done;
            }, seconds: 40, every: TimeSpan.FromMilliseconds(200));
        }
        finally
        {
            _ = Signal.Send(frozen, Signal.Continue);
        }

        Assert.Equal(ReplicationState.None, (await now.StatusAsync()).Receiver.State);
        Assert.False((await now.StatusAsync()).SuperReadOnly);
    }

    [Fact]
    public async Task A_server_whose_logins_are_slow_forgets_its_source_too()
    {
        await using var nodes = await TestNodes.StartAsync(template, 2);
        var (before, now) = (nodes[0], nodes[1]);
        await before.LeadAsync(acknowledgements: 0);
        _ = await now.FollowAsync(before);
        _ = (await now.Server.PromoteAsync(new PromoteOrder(0, () => Task.FromResult(true)), TestNode.Within(40))).OrThrow();

        var slow = LiveProcess.Read(now.Mysqld.Pid)!;
        _ = Signal.Send(slow, Signal.Stop);
        var forgetting = now.Server.ForgetSourceAsync(TestNode.Within(60));
        await Task.Delay(1000); // the login takes this long
        _ = Signal.Send(slow, Signal.Continue);

        var outcome = await forgetting;
        Assert.True(outcome is Outcome<Nothing>.Done, $"{outcome}\n{await File.ReadAllTextAsync(now.Options.ErrorLog)}");
        Assert.Equal(ReplicationState.None, (await now.StatusAsync()).Receiver.State);
    }
}
