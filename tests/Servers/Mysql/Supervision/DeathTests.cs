using MySqlHa.Linux;
using MySqlHa.Supervision;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Supervision;

/// <summary>The death of a mysqld is detected before its process has ended, and never while one of its threads can run.</summary>
[Trait(Tier.Name, Tier.Full)]
public sealed class DeathTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    private const int Seize = 0x4206;
    private const int AllChildren = 0x40000000;

    public static bool CanWatchThreads => LinuxThreads.CanBeWatched;

    /// <summary>A traced thread exists until its tracer reaps it. This simulates a process whose memory takes long to free.</summary>
    [Fact(Skip = "needs Linux 6.9", SkipUnless = nameof(CanWatchThreads))]
    public async Task A_killed_server_is_known_to_be_dead_while_its_process_still_exists()
    {
        await using var node = await TestNode.StartAsync(template, 1);
        var adopted = MysqldProcess.TryAdopt(node.Options)!;
        var pid = node.Mysqld.Pid;
        var held = LinuxThreads.Of(pid).First(thread => thread != pid); // the oldest, which lives as long as the server
        using var collect = new ManualResetEventSlim();
        var traced = new TaskCompletionSource<long>(TaskCreationOptions.RunContinuationsAsynchronously);
        new Thread(() =>
        {
            traced.SetResult(TestLibc.ptrace(Seize, held, 0, 0));
            collect.Wait();
            _ = TestLibc.waitpid(held, out _, AllChildren);
        })
        { IsBackground = true }.Start();
        try
        {
            Assert.Equal(0, await traced.Task);
            node.Mysqld.Kill();

            Assert.Equal(9, (await node.Mysqld.Died.WaitAsync(TestNode.Within(40))).Signal);
            Assert.Null((await adopted.Died.WaitAsync(TestNode.Within(40))).Signal);
            Assert.False(node.Mysqld.Exited.IsCompleted);
        }
        finally
        {
            collect.Set();
        }

        Assert.Equal(9, (await node.Mysqld.Exited.WaitAsync(TestNode.Within(40))).Signal);
    }

    [Fact]
    public async Task A_server_is_alive_while_its_threads_come_and_go_and_dead_after_a_shutdown()
    {
        await using var node = await TestNode.StartAsync(template, 1);
        await node.LeadAsync(acknowledgements: 0);
        await node.AgentDoesAsync("SET GLOBAL thread_cache_size = 0");
        for (var client = 0; client < 10; client++)
        {
            Assert.Equal("1", await node.ClientReadsAsync("1"));
        }

        Assert.False(node.Mysqld.Died.IsCompleted);
        node.Mysqld.ShutDown();
        Assert.Equal(0, (await node.Mysqld.Died.WaitAsync(TestNode.Within(60))).ExitCode);
    }
}
