using System.Data.Common;
using System.Diagnostics;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.Repairs;
using MySqlHa.Tests.Support;
using Xunit;
using static MySqlHa.Tests.Clusters.Verification.RepairCluster;
using static MySqlHa.Tests.Fixtures.ClusterHarness.SandboxCluster;
using static MySqlHa.Tests.Fixtures.ClusterHarness.SandboxProgram;

namespace MySqlHa.Tests.Clusters.Verification;

/// <summary>Situations in which an operator was locked out or told nothing.</summary>
[Collection(RepairCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class OperatorsWayTests(RepairCluster cluster)
{
    [Fact]
    public async Task A_restarted_agent_gets_into_a_server_whose_connections_are_all_taken()
    {
        var (l, f, _) = await cluster.RolesAsync();
        _ = await CommandAsync("config", "set", "max_connections=60");
        var (server, leaked) = (Node(l).Processes.Mysqlds.Single().Pid, new List<DbConnection>());
        using var done = new CancellationTokenSource();
        var full = new TaskCompletionSource();
        var pool = Task.Run(async () =>
        {
            while (!done.IsCancellationRequested)
            {
                try
                {
                    leaked.Add(await cluster.ConnectAsync(l, Patience));
                }
                catch (DbException)
                {
                    _ = full.TrySetResult();
                    await Task.Delay(20);
                }
            }
        });
        await full.Task;
        await cluster.RestartAsync(l);
        _ = await cluster.HealthyAsync(Patience);
        _ = await CommandAsync("queries");
        _ = await CommandAsync("switchover", $"{f}");
        await done.CancelAsync();
        await pool;
        leaked.ForEach(connection => SqlClient.Abandon(connection));
        _ = await CommandAsync("config", "unset", "max_connections");
        Assert.Equal(server, Node(l).Processes.Mysqlds.Single().Pid);
    }

    [Fact]
    public async Task A_read_only_leader_is_opened()
    {
        var (l, _, _) = await cluster.RolesAsync();
        await AsAgentAsync(l, "SET GLOBAL read_only = ON");
        await cluster.UntilAsync(
            "clients can write", async () => await cluster.DoAsync(l, "CREATE USER adm@'127.0.0.1' IDENTIFIED BY 'p'") == 0);
    }

    [Fact]
    public async Task Settings_about_keys_and_isolation_reach_every_node_and_tables_without_a_key_are_still_repaired()
    {
        var (l, f, _) = await cluster.RolesAsync();
        var old = new PlantedDifference("older", "CREATE TABLE t SELECT 1 AS v", "DROP TABLE t", "");
        await cluster.SqlAsync(l, old.CreateAll);
        string[] settings = ["sql_require_primary_key=ON", "sql_generate_invisible_primary_key=ON", "transaction_isolation=READ-COMMITTED"];
        _ = await CommandAsync(["config", "set", .. settings]);
        const string InForce = "SELECT @@sql_require_primary_key AND @@transaction_isolation = 'READ-COMMITTED'";
        await Task.WhenAll(
            Numbers.Select(n => cluster.UntilAsync("the settings hold", async () => await cluster.ReadAsync(n, InForce) is [1])));
        await cluster.SqlAsync(l, "CREATE TABLE older.u (v INT); INSERT older.u VALUES (1)");
        _ = await CommandAsync("compare", "older");
        await PlantAsync(f, [old]);
        Assert.Equal(1, (await MysqlhaProgram.RunAsync("compare", "older.t")).Exit);
        await cluster.AllHaveAsync(await cluster.ContentsAsync(l, "older"), "older");
        _ = await CommandAsync(["config", "unset", .. settings.Select(s => s.Split('=')[0])]);
    }

    [Fact]
    public async Task A_renewed_certificate_of_the_owner_is_served_without_a_restart()
    {
        var (_, f, _) = await cluster.RolesAsync();
        var expires = new DateTimeOffset(DateTime.UtcNow.Year + 2, 3, 4, 0, 0, 0, TimeSpan.Zero);
        await cluster.WhileDownAsync(f, Write);
        await cluster.UntilAsync("it is served", f, view => view.Members[f - 1].CertificateExpires == expires);
        expires = expires.AddDays(10);
        Write();
        await cluster.UntilAsync("the renewed one is served", f, view => view.Members[f - 1].CertificateExpires == expires);

        // Others replicate from it, and compare their rows with it.
        _ = await CommandAsync("switchover", Node(f).Host);
        await cluster.UntilFollowersVerifyAsync();
        _ = await CommandAsync("compare");

        void Write()
        {
            using var key = RSA.Create(2048);
            using var own = new CertificateRequest("CN=own", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1)
                .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), expires);
            File.WriteAllText(DataFile(f, "ca.pem"), own.ExportCertificatePem());
            File.WriteAllText(DataFile(f, "server-cert.pem"), own.ExportCertificatePem());
            File.WriteAllText(DataFile(f, "server-key.pem"), key.ExportPkcs8PrivateKeyPem());
        }
    }

    [Fact]
    public async Task The_verdict_the_forecast_and_a_refused_switchover_name_a_long_ALTER_and_the_wait()
    {
        const int Seconds = 20;
        var (l, f, g) = await cluster.RolesAsync();
        await cluster.SqlAsync(l, "CREATE SCHEMA slow; CREATE TABLE slow.t (id SERIAL)");
        await cluster.AllHaveAsync(await cluster.ContentsAsync(l, "slow"), "slow");

        // Locks make the ALTER slow, first on the leader and then on the followers.
        await using var onLeader = await cluster.ConnectAsync(l, Patience);
        await using var onF = await cluster.ConnectAsync(f, Patience);
        await using var onG = await cluster.ConnectAsync(g, Patience);
        await Task.WhenAll(new[] { onLeader, onF, onG }.Select(reader => reader.ExecuteAsync("LOCK TABLES slow.t READ")));
        await Task.WhenAll(
            cluster.SqlAsync(l, "USE slow; ALTER TABLE t ADD v INT"), onLeader.ExecuteAsync($"DO SLEEP({Seconds}); UNLOCK TABLES"));
        const string Named = @"ALTER TABLE slow\.t \(about [12]?\d s more\)";
        await cluster.UntilAsync("the verdict and the forecast name it", l, view =>
            Regex.IsMatch(ClusterVerdict.Of(view).Summary, $"a failover would wait for {Named}")
            && Regex.IsMatch(ExplanationText.Of(view.Explanation!), $"is applying {Named}"));
        await cluster.UntilAsync("both lag", l, view => view.Members.Count(m => m.LagSeconds > 6) == 2);
        var (exit, printed, errors) = await TryAsync("switchover");
        Assert.NotEqual(0, exit);
        Assert.Matches($"s behind, in {Named}", printed + errors);
    }

    /// <summary>
    /// With one follower away, each switchover takes the longer way, in which servers disconnect their clients one by one.
    /// </summary>
    [Fact]
    [Trait(Lane.Name, Lane.Alone)]
    public async Task Switchovers_with_many_clients_on_busy_processors_kill_no_server()
    {
        var (l, f, g) = await cluster.RolesAsync();
        _ = await RunAsync("kill-node", $"{g}", "--machine");
        int[] Servers() => [.. new[] { l, f }.SelectMany(n => Node(n).Processes.Mysqlds).Select(p => p.Pid).Order()];
        var servers = Servers();
        await using var writers = await WritersProbe.StartAsync(cluster, l);
        writers.Slow(TimeSpan.FromMilliseconds(20));
        for (var round = 0; round < 3; round++, (l, f) = (f, l))
        {
            var clients = await Task.WhenAll(Enumerable.Range(0, 260).Select(n => cluster.ConnectAsync(n % 2 == 0 ? l : f, Patience)));
            var busy = Enumerable.Range(0, Environment.ProcessorCount * 3).Select(
                _ => Process.Start("setsid", ["sha256sum", "/dev/zero"])).ToList();
            try
            {
                _ = await TryAsync("switchover", $"{f}");
                await writers.ProgressAsync(Stopwatch.GetTimestamp(), Patience, notBy: l);
            }
            finally
            {
                busy.ForEach(process => process.Kill());
                await Task.WhenAll(clients.Select(client => client.DisposeAsync().AsTask()));
            }
        }

        Assert.Equal(servers, Servers());
    }
}
