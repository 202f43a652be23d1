using System.Diagnostics;
using MySqlHa.Packets;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;
using static MySqlHa.Tests.Clusters.Sessions.RawClient;

namespace MySqlHa.Tests.Clusters.Sessions;

/// <summary>A job holds a lock through one node's proxy, and works through another's.</summary>
[Collection(ClusterCollection.Name)]
public sealed class NamedLockTests(SandboxCluster cluster) : SessionStory(cluster)
{
    private const string Job = "127.9.0.1", Other = "127.9.0.2", Sparing = "127.9.0.3", Late = "127.9.0.4";
    private const string NotRun = "error 1815";
    private const string Take = "SELECT GET_LOCK('Jöb', 0)", Holds = "SELECT IS_USED_LOCK('Jöb') = CONNECTION_ID()";
    private Process? _sparingProxy;

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task No_other_client_gets_a_lock_in_a_switchover_and_its_job_ends_in_a_crash()
    {
        var (holder, worker) = await JobAsync(holderAt: 1);
        using var ends = new CancellationTokenSource();
        var rivals = SandboxCluster.Numbers.Select(node => CompeteAsync(node, ends.Token)).ToList();
        await SwitchOverAsync();
        await ends.CancelAsync();
        Assert.DoesNotContain(true, await Task.WhenAll(rivals));
        Assert.Equal(("1", "1"), (await holder.AskAsync(Holds), await worker.AskAsync("SELECT 1")));

        await StartSparingProxyAsync();
        using var sparedHolder = await RawClient.OpenAsync(Sparing, App, from: Sparing);
        using var sparedWorker = await RawClient.OpenAsync(Sparing, App, from: Sparing);
        Assert.Equal("1", await sparedHolder.AskAsync("SELECT GET_LOCK('spared', 0)"));

        var forgetful = await OpenAsync(from: Late);
        await forgetful.DoAsync("CREATE TABLE ids (id INT AUTO_INCREMENT PRIMARY KEY, n INT)", "INSERT ids (n) VALUES (0)");
        var inTransaction = await OpenAsync(node: 3, from: Job);
        await inTransaction.DoAsync("BEGIN", "INSERT t (v) VALUES ('open')");
        RawClient[] job = [holder, worker, inTransaction];
        var working = Task.WhenAll(job.Select(client => client.AskAsync($"INSERT t (v) VALUES ({SleepsHere})", "DO 1")));
        await UntilInStateAsync("User sleep", sessions: job.Length);

        // This lock is too new for any list, and its function for any index.
        var (hider, hidersWorker) = (await OpenAsync(node: 2, from: Other), await OpenAsync(node: 3, from: Other));
        await Admin.DoAsync("CREATE FUNCTION takes_lock() RETURNS INT BEGIN DO 1; RETURN GET_LOCK('hidden', 0); END");
        var bystander = await OpenAsync(node: 2);
        await hider.DoAsync("SELECT takes_lock()");

        // This session is of no job with a lock. Its last statement is too new for any index too.
        await ExecuteInOtherSchemaAsync(bystander);
        await bystander.DoAsync("BEGIN");
        Task<string>? reading = null;
        await CrashUnnoticedAsync(() => reading = bystander.AskAsync("SELECT 1", "COMMIT", "SELECT 2"));

        Assert.Equal("2", await reading!);
        Assert.Equal([NotRun, NotRun, NotRun], await working);
        Assert.Equal([Closed, Closed, Closed], await Task.WhenAll(job.Select(client => client.AskAsync("DO 1"))));
        Assert.Equal((Closed, Closed), (await hider.AskAsync("DO 1"), await hidersWorker.AskAsync("DO 1")));
        Assert.Equal((Closed, "1"), (await sparedHolder.AskAsync("DO 1"), await sparedWorker.AskAsync("SELECT 1")));
        Assert.Equal("0", await Admin.AskAsync("SELECT COUNT(*) FROM t"));
        Assert.Equal("1", await (await OpenAsync(from: Job)).AskAsync(Take));
        await JobEndsUnderALivingLeaderAsync(forgetful);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_job_ends_in_a_crash_if_code_that_another_session_has_dropped_took_its_lock()
    {
        var follower = 1 + (Status.LeaderNumber % 3);
        var (hider, worker) = (await OpenAsync(follower, from: Job), await OpenAsync(1 + (follower % 3), from: Job));
        var idle = await OpenAsync(follower, from: Other);
        await idle.DoAsync("DO 1");
        await Task.Delay(3000); // its statement is listed, and the proxy has nothing more to ask

        var leader = LiveProcess.Read(Status.Nodes[Status.LeaderNumber - 1].MysqldPid)!;
        var epoch = await Cluster[Status.LeaderNumber].EpochAsync();
        await Admin.DoAsync("CREATE FUNCTION takes_lock() RETURNS INT RETURN GET_LOCK('hidden', 0)");
        await hider.DoAsync("SELECT takes_lock()");
        await Admin.DoAsync("DROP FUNCTION takes_lock");
        _ = Signal.Send(leader, Signal.Kill);
        await UntilAfterAsync(epoch);

        Assert.Equal((Closed, Closed), (await hider.AskAsync("DO 1"), await worker.AskAsync("DO 1")));
        Assert.Equal("1", await idle.AskAsync("SELECT 1"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_new_session_of_an_idle_proxy_moves_although_code_came_and_went_before_its_login()
    {
        var follower = 1 + (Status.LeaderNumber % 3);
        await (await OpenAsync(follower, from: Other)).DoAsync("DO 1");
        await Task.Delay(3000); // the proxy has an index, and nothing more to ask
        using (var direct = await RawClient.OpenAsync(Leader, App, Schema, port: 3306))
        {
            await direct.DoAsync("CREATE FUNCTION takes_lock() RETURNS INT RETURN GET_LOCK('hidden', 0)", "DROP FUNCTION takes_lock");
        }

        await Task.Delay(2000);
        var leader = LiveProcess.Read(Status.Nodes[Status.LeaderNumber - 1].MysqldPid)!;
        var epoch = await Cluster[Status.LeaderNumber].EpochAsync();
        var late = await OpenAsync(follower, from: Job);
        await late.DoAsync("DO 1");
        _ = Signal.Send(leader, Signal.Kill);
        await UntilAfterAsync(epoch);

        Assert.Equal("1", await late.AskAsync("SELECT 1"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_client_that_waits_for_a_lock_gets_it_only_when_the_holder_releases_it()
    {
        var (holder, worker) = await JobAsync(holderAt: 1);
        var waiting = (await OpenAsync(node: 2, from: Job)).AskAsync("SELECT GET_LOCK('Jöb', 100)");
        for (var round = 0; round < 2; round++)
        {
            await UntilInStateAsync("User lock");
            await SwitchOverAsync();
        }

        await UntilInStateAsync("User lock");
        Assert.Equal(("1", "1"), (await worker.AskAsync("SELECT 1"), await holder.AskAsync("SELECT RELEASE_ALL_LOCKS()")));
        Assert.Equal("1", await waiting);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_job_ends_if_a_reader_holds_its_lock_on_the_next_leader()
    {
        var (holder, worker) = await JobAsync(holderAt: 1);
        var next = SandboxCluster.AddressOf(1 + (Status.LeaderNumber % 3));
        using var reader = await RawClient.OpenAsync(next, App, port: 3306);
        await reader.DoAsync(Take);
        await SwitchOverWithAsync(next);
        Assert.Equal((Closed, Closed, ""), (await worker.AskAsync("DO 1"), await holder.AskAsync("DO 1"), await Admin.AskAsync("DO 1")));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_job_ends_if_the_proxy_of_its_lock_is_lost_with_the_leader()
    {
        var leader = Status.LeaderNumber;
        var bystander = await OpenAsync(1 + (leader % 3), from: Other);
        var (_, worker) = await JobAsync(holderAt: leader);
        await SandboxProgram.RunAsync("kill-node", $"{leader}");
        Assert.Equal((NotRun, Closed), (await worker.AskAsync("SELECT 1"), await worker.AskAsync("SELECT 1")));
        Assert.Equal("1", await bystander.AskAsync("SELECT 1"));
        _ = await Cluster.ReadyAsync(within: 120);
    }

    /// <summary>The other follower hangs while the switchover waits for a transaction, so the controller gives up its target.</summary>
    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_lock_survives_a_switchover_that_takes_the_longer_way()
    {
        var (holder, worker) = await JobAsync(holderAt: 1);
        _ = await AfterAsync("BEGIN", "INSERT t (v) VALUES ('open')");
        var earlier = await AbandonedAsync();
        var switchover = SwitchOverWithAsync();
        await Eventually.HoldsAsync("a target is chosen", async () => await TargetAsync() != "");
        var target = await TargetAsync();
        var followers = SandboxCluster.Numbers.Except([Status.LeaderNumber]);
        var other = followers.Single(node => !target!.Contains(SandboxCluster.AddressOf(node), StringComparison.Ordinal));
        var hanging = LiveProcess.Read(Status.Nodes[other - 1].MysqldPid)!;
        _ = Signal.Send(hanging, Signal.Stop);
        await Eventually.HoldsAsync("the target is given up", async () => await AbandonedAsync() > earlier);
        _ = Signal.Send(hanging, Signal.Continue);

        await switchover;
        Assert.Equal(("1", "1"), (await holder.AskAsync(Holds), await worker.AskAsync("SELECT 1")));

        async Task<int> AbandonedAsync() => (await Cluster[1].EventsAsync("placement-abandoned")).Count;

        async Task<string?> TargetAsync() => (await Cluster[Status.LeaderNumber].ViewAsync()).GetProperty("switchover").GetString();
    }

    public override ValueTask DisposeAsync()
    {
        _sparingProxy?.Kill();
        _sparingProxy?.Dispose();
        return base.DisposeAsync();
    }

    /// <summary>The server reports a change of state for this, although the session has nothing to hide.</summary>
    private static async Task ExecuteInOtherSchemaAsync(RawClient client)
    {
        var statement = await client.PrepareAsync("SELECT COUNT(*) FROM t");
        await client.DoAsync("USE information_schema");
        var answer = await client.ExchangeAsync(RawClient.OnStatement(CommandCode.Execute, statement, 0, 1, 0, 0, 0));
        Assert.Equal(Packet.End, answer[^1].Payload[0]);
    }

    /// <summary>Closing its connection would not stop a statement that waits for a row, so that gets its server's answer.</summary>
    /// <param name="holder">It has lost its insert id, and is closed when it asks for that twice.</param>
    private async Task JobEndsUnderALivingLeaderAsync(RawClient holder)
    {
        const string AsksForId = "DO 1; SELECT LAST_INSERT_ID()";
        var blocker = await AfterAsync("BEGIN", "UPDATE ids SET n = n + 1");
        var alone = await OpenAsync(node: 2, from: Late);
        var inTransaction = await OpenAsync(node: 2, from: Late);
        await holder.DoAsync("DO GET_LOCK('late', 0)");
        var committing = alone.AskAsync("UPDATE ids SET n = n + 10");
        var stopped = inTransaction.AskAsync("BEGIN", "UPDATE ids SET n = n + 100");
        await UntilInStateAsync("updating", sessions: 2);

        Assert.Equal(("error 1105", "error 1105"), (await holder.AskAsync(AsksForId), await holder.AskAsync(AsksForId)));
        Assert.Equal((NotRun, Closed), (await stopped, await inTransaction.AskAsync("COMMIT")));
        await blocker.DoAsync("COMMIT");

        Assert.Equal("", await committing);
        Assert.Contains(await alone.AskAsync("UPDATE ids SET n = n + 1000"), new[] { NotRun, Closed });
        Assert.Equal("11", await Admin.AskAsync("SELECT n FROM ids"));
    }

    /// <summary>A proxy beside the nodes' own, on which a lost lock closes only its holder.</summary>
    private async Task StartSparingProxyAsync()
    {
        string[] words = ["sandbox", "proxy", "--base-ip", SandboxCluster.BaseIp, "--listen", Sparing, "--lost-lock", "session"];
        var start = new ProcessStartInfo(TestedAgent.Command[0], [.. TestedAgent.Command.Skip(1), .. words]);
        start.RedirectStandardOutput = true;
        start.Environment["MYSQLHA_SANDBOX_HOME"] = SandboxCluster.Home;
        _sparingProxy = Process.Start(start)!;
        var line = "";
        while (!line.Contains("listening", StringComparison.Ordinal))
        {
            line = await _sparingProxy.StandardOutput.ReadLineAsync() ?? throw new InvalidOperationException("the proxy has ended");
        }
    }

    private async Task<(RawClient Holder, RawClient Worker)> JobAsync(int holderAt)
    {
        var (holder, worker) = (await OpenAsync(holderAt, from: Job), await OpenAsync(1 + (holderAt % 3), from: Job));
        Assert.Equal("1", await holder.AskAsync("SELECT GET_LOCK('Jöb', 10)"));
        return (holder, worker);
    }

    /// <summary>Tries the lock directly on one server whenever that is writable. True: it got the lock.</summary>
    private async Task<bool> CompeteAsync(int node, CancellationToken ends)
    {
        using var rival = await RawClient.OpenAsync(SandboxCluster.AddressOf(node), App, port: 3306);
        var answer = "0";
        while (answer == "0" && !ends.IsCancellationRequested)
        {
            answer = await rival.AskAsync("SELECT IF(@@read_only, 0, GET_LOCK('Jöb', 0))");
            await Task.Delay(2, CancellationToken.None);
        }

        return answer == "1";
    }
}
