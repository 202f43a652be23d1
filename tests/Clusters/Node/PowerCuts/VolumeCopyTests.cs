using System.Diagnostics;
using MySqlHa.Connections;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.Cli;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.PowerCuts;

/// <summary>R24: an operator switches one flush in the sandbox, and restores a copy of a volume by docs/operation/recovery.md.</summary>
[Trait(Tier.Name, Tier.Nightly)]
[Collection(AgentCollection.Name)]
[Trait(Lane.OnDisk, "yes")]
public sealed class VolumeCopyTests(ITestOutputHelper output) : IAsyncLifetime
{
    private const int Patience = JudgedCluster.Patience;

    private readonly JudgedCluster _cluster = new();
    private readonly TemporaryDirectory _home = new();

    public static bool CanRun => PowerCutTests.CanRun;

    private string Copy => _home.File("copy");

    private string Socket => _home.File("own.sock");

    private bool CopyNeedsReplay => File.Exists(Path.Combine(Copy, "mysqlha.replay"));

    public async ValueTask InitializeAsync()
    {
        output.WriteLine($"TEST_SEED={Scale.Seed}");
        await _cluster.StartAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _cluster.DisposeAsync();
        _home.Dispose();
    }

    [Fact(Skip = "needs root, loop devices and a C compiler", SkipUnless = nameof(CanRun))]
    public async Task The_sandbox_switches_one_flush_off_and_a_copy_of_a_cut_volume_is_adopted_with_all_commits()
    {
        await SwitchOnAndOffUnderWritesAsync(); // before the cut, because the sandbox starts agents with the host's boot id
        await CopyCutLeaderAsync();
        await AssertPlainServerRefusesAsync();

        // A single node saves two clones.
        await using var node = new AgentNode(_home.Path, 61, []);
        node.Configure("topology: standalone");
        await ReplayAsync(node);
        await CommitPreparedAsync();

        Adopt(node);
        await node.UntilAsync("it leads", async () => await node.LeaderAsync() == node.Host, Patience);
        Assert.Empty(ReplaysOf(node));
        await using var adopted = await node.ConnectAsync(3306, Patience);
        await _cluster.AssertEqualsJudgeAsync(adopted);
    }

    private static IReadOnlyList<int> ReplaysOf(AgentNode node) => new NodeRecovery(node.Last, node.Printed, IsCloned: false).Replays;

    private async Task SwitchOnAndOffUnderWritesAsync()
    {
        await _cluster.BeginWritesAsync();
        await _cluster.SwitchOnAsync();
        await _cluster.WriteAsync(100);
        Assert.All(_cluster.Files.Values, files => Assert.True(files.NeedsReplay));

        _ = await SandboxProgram.RunAsync("up", "--no-one-flush");
        await _cluster.WriteAsync(100);
        _ = await _cluster.JudgeAsync(oneFlush: false);
        await _cluster.AssertNoWriteFailedAsync();
        Assert.All(_cluster.Files.Values, files =>
        {
            Assert.False(files.NeedsReplay);
            Assert.Matches(@"^\[auto\]\nserver-uuid=[0-9a-f-]{36}\n$", File.ReadAllText(files.PathOf("data/mysql/auto.cnf")));
            Assert.DoesNotContain("one-flush:", File.ReadAllText(files.PathOf("agent.yaml")), StringComparison.Ordinal);
        });
    }

    /// <summary>Steps 1 and 2. A writer may leave an XA transaction prepared, so one always is, and each run takes all steps.</summary>
    private async Task CopyCutLeaderAsync()
    {
        await _cluster.SwitchOnAsync();
        await _cluster.LeavePreparedAsync();
        await _cluster.BeginWritesAsync();
        await _cluster.WriteUnsyncedAsync();
        await _cluster.CutAsync([.. SandboxCluster.Numbers]);
        _ = await new ProgramCall("cp", "-a", _cluster.Files[_cluster.Leader].PathOf("data/mysql"), Copy).RunAsync();
        File.Delete(Path.Combine(Copy, "mysqlha.json"));
        Assert.True(CopyNeedsReplay);
    }

    /// <summary>Step 3 comes too early. The same copy is replayed afterwards, so this must do no harm.</summary>
    private async Task AssertPlainServerRefusesAsync()
    {
        var exit = await WithPlainServerAsync(_ => Task.CompletedTask);
        Assert.NotEqual(0, exit);
        Assert.Matches(@"\[ERROR\].*auto\.cnf", await File.ReadAllTextAsync(_home.File("plain.err")));
    }

    /// <summary>Step 4 until the agent refuses the replayed copy, and step 1 again.</summary>
    private async Task ReplayAsync(AgentNode node)
    {
        Adopt(node);
        await node.UntilPrintedAsync("prepared XA transactions are open", Patience);
        (await CommandLineRun.OfAsync("stop", "--yes", "--config", node.ConfigFile, "--ring-key", node.KeyFile)).Expect(0);
        _ = await node.WaitForExitAsync(Patience);
        Directory.Move(node.MysqlDirectory, Copy);
        Directory.Move(node.Data, _home.File("aside"));

        var replayed = Assert.Single(ReplaysOf(node));
        output.WriteLine($"{_cluster.Acknowledged} commits; {replayed} transactions were replayed");
        Assert.True(replayed > 0, "the cut took no commit from InnoDB: find what syncs the redo log");
        Assert.False(CopyNeedsReplay);
    }

    /// <summary>Step 3, for a leader's copy.</summary>
    private async Task CommitPreparedAsync()
    {
        var exit = await WithPlainServerAsync(async server =>
        {
            await using var root = MysqlDriver.Local(Socket, "root", "");
            await PlainServer.OpenAsync(root, server, _home.Path);
            await root.ExecuteAsync("STOP REPLICA; RESET REPLICA ALL");
            await _cluster.JudgeCopyAsync(root);
            await root.ExecuteAsync("SHUTDOWN");
        });
        Assert.Equal(0, exit);
    }

    /// <summary>Step 4.</summary>
    private void Adopt(AgentNode node)
    {
        _ = Directory.CreateDirectory(node.Data);
        Directory.Move(Copy, node.MysqlDirectory);
        node.Start("--adopt");
    }

    /// <summary>Runs the mysqld of step 3 until it ends, and returns its exit code.</summary>
    private async Task<int> WithPlainServerAsync(Func<Process, Task> work)
    {
        using var server = PlainServer.Run(
            _home.Path, $"--datadir={Copy}", $"--socket={Socket}", "--log-bin=binlog", "--relay-log=relay", "--relay-log-recovery=OFF",
            "--gtid-mode=ON", "--enforce-gtid-consistency=ON", "--skip-networking", "--skip-grant-tables", "--skip-replica-start",
            "--secure-file-priv=NULL", "--replica-parallel-workers=1");
        try
        {
            await work(server).WaitAsync(TimeSpan.FromSeconds(Patience));
            await Eventually.HoldsAsync("the plain mysqld ends", () => server.HasExited, Patience);
            return server.ExitCode;
        }
        finally
        {
            server.Kill();
            await server.WaitForExitAsync();
        }
    }
}
