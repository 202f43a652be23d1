using System.Globalization;
using MySqlHa.Model;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.Applications;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Applications;

/// <summary>Administrators' programs, each with the account that <c>mysqlha user add</c> makes for its kind.</summary>
[Collection(ClusterCollection.Name)]
public sealed class ToolTests(SandboxCluster cluster)
{
    private const string Sysbench =
        "sysbench --config-file=sysbench.conf oltp_read_write --threads=4 --tables=2 --table-size=1000 --time=0";

    private const string Sums = "CHECKSUM TABLE sbtest.sbtest1, sbtest.sbtest2";

    /// <summary>sysbench can encrypt, but then needs a certificate with the host's name. See docs/applications/accounts.md.</summary>
    [Fact(Skip = "needs tools/fetch-applications", SkipUnless = nameof(Has.Applications), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Nightly)]
    public Task Sysbench_prepares_and_runs_if_the_cluster_allows_unencrypted_clients() => WithSysbenchAsync(
        async terminal => Assert.Matches(@"transactions: +20\d ", await terminal.RunAsync($"{Sysbench} --events=200 run")));

    [Fact(Skip = "needs tools/fetch-applications", SkipUnless = nameof(Has.Applications), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Nightly)]
    public Task Sysbench_leaves_whole_transactions_at_each_change_of_leader_and_runs_again() => WithSysbenchAsync(async terminal =>
    {
        foreach (var change in ClusterTerminal.ChangesOfLeader(cluster))
        {
            var before = await terminal.SqlAsync("app.cnf", Sums);
            using var sysbench = terminal.Start($"exec {Sysbench} --rate=20 run >sysbench.log 2>&1");
            try
            {
                await Eventually.HoldsAsync("sysbench writes", async () => await terminal.SqlAsync("app.cnf", Sums) != before, seconds: 60);
                await change();
            }
            finally
            {
                sysbench.Kill();
                await sysbench.WaitForExitAsync();
            }

            // Each transaction deletes a row and inserts it again.
            await terminal.ExpectAsync("SELECT COUNT(*) FROM sbtest.sbtest1 JOIN sbtest.sbtest2 USING (id)", "COUNT(*)\n1000\n");
        }

        _ = await terminal.RunAsync($"{Sysbench} --events=200 run");
    });

    private async Task WithSysbenchAsync(Func<Terminal, Task> run)
    {
        _ = await cluster.ReadyAsync();
        using var terminal = ClusterTerminal.Of(cluster);
        _ = await terminal.SqlAsync("app.cnf", "CREATE DATABASE sbtest");
        await File.WriteAllLinesAsync(
            Path.Combine(terminal.Folder, "sysbench.conf"),
            [
                $"mysql-host={ClusterTerminal.Host}", "mysql-port=6446", $"mysql-user={cluster.Client!.User}",
                $"mysql-password={cluster.Client.Password}",
            ]);
        var refused = await terminal.TryAsync($"{Sysbench} prepare");
        Assert.Contains("error 3159", refused.Output + refused.Errors, StringComparison.Ordinal);
        await SetAsync("set", "require_secure_transport=OFF");
        try
        {
            _ = await terminal.RunAsync($"{Sysbench} prepare");
            await run(terminal);
            await terminal.ExpectAsync(Sums, await terminal.SqlAsync("app.cnf", Sums));
        }
        finally
        {
            await SetAsync("unset", "require_secure_transport");
            _ = await terminal.SqlAsync("app.cnf", "DROP DATABASE sbtest");
        }
    }

    [Fact(Skip = "needs tools/fetch-applications", SkipUnless = nameof(Has.Applications), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task The_exporter_reads_all_that_it_collects_by_default_from_each_node_whichever_leads()
    {
        _ = await cluster.ReadyAsync();
        using var terminal = ClusterTerminal.Of(cluster);
        _ = await terminal.AccountAsync("exporter", ClusterTerminal.Host, 3306);
        var own = $"{SandboxCluster.AddressOf(8)}:9104";
        using var exporter = terminal.Start(
            $"exec prometheus-mysqld-exporter --config.my-cnf=exporter.cnf --tls.insecure-skip-verify --web.listen-address={own}");
        _ = exporter.StandardError.ReadToEndAsync();
        using var http = new HttpClient();
        try
        {
            await ScrapeAsync();
            foreach (var change in ClusterTerminal.ChangesOfLeader(cluster))
            {
                await change();
                await ScrapeAsync();
            }
        }
        finally
        {
            exporter.Kill(entireProcessTree: true);
            await exporter.WaitForExitAsync();
            await ClusterTerminal.RemoveAsync("exporter");
        }

        async Task ScrapeAsync()
        {
            await terminal.ExpectAsync($"SELECT 1 FROM mysql.user WHERE User = '{ClusterTerminal.Named("exporter")}'", "1\n1\n");
            var leader = (await cluster.HealthyAsync(within: 60)).LeaderNumber;
            foreach (var node in SandboxCluster.Numbers)
            {
                var metrics = "";
                await Eventually.HoldsAsync("the exporter answers", async () =>
                {
                    try
                    {
                        metrics = await http.GetStringAsync(new Uri($"http://{own}/probe?target={SandboxCluster.AddressOf(node)}:3306"));
                        return true;
                    }
                    catch (HttpRequestException)
                    {
                        return false; // it does not listen yet
                    }
                });
                Assert.Contains("\nmysql_up 1\n", metrics, StringComparison.Ordinal);
                Assert.DoesNotMatch(@"mysql_exporter_collector_success\{.*\} 0", metrics);
                Assert.Equal(node != leader, metrics.Contains("mysql_slave_status_seconds_behind_source{", StringComparison.Ordinal));
            }
        }
    }

    [Fact(Skip = "needs tools/fetch-applications", SkipUnless = nameof(Has.Applications), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_table_is_changed_by_pt_online_schema_change_while_an_application_writes_to_it()
    {
        _ = await cluster.ReadyAsync();
        using var terminal = await Shops.PrepareAsync(cluster);
        _ = await terminal.AccountAsync("schema-change", ClusterTerminal.Host, 6446, "ssl-verify-server-cert=0");
        try
        {
            long last;
            await using (var shop = Shops.Open(terminal, "pymysql"))
            {
                await shop.WaitForMoreAsync(orders: 50, within: 60);
                _ = await terminal.RunAsync(
                    "pt-online-schema-change --defaults-file=schema-change.cnf --recursion-method=none --no-version-check --execute"
                    + " --alter 'ADD COLUMN note VARCHAR(20) DEFAULT \"new\"' D=orders,t=orders,s=1");
                await shop.WaitForMoreAsync(orders: 50, within: 60);
                last = shop.Last;
            }

            await terminal.ExpectAsync(
                $"SELECT COUNT(*), SUM(note = 'new') FROM orders.orders WHERE number <= {last}",
                $"COUNT(*)\tSUM(note = 'new')\n{last}\t{last}\n");
            await terminal.ExpectAsync("SHOW TABLES FROM orders", "Tables_in_orders\nitems\norders\n");
        }
        finally
        {
            await ClusterTerminal.RemoveAsync("schema-change");
            await Shops.CloseAsync(terminal);
        }
    }

    [Fact(Skip = "needs tools/fetch-applications", SkipUnless = nameof(Has.Applications), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task An_interrupted_pt_online_schema_change_loses_no_row_and_is_cleaned_up_as_documented()
    {
        _ = await cluster.ReadyAsync();
        using var terminal = await Shops.PrepareAsync(cluster);
        var password = await terminal.AccountAsync("schema-change", ClusterTerminal.Host, 6446, "ssl-verify-server-cert=0");
        terminal.Options("clean.cnf", ClusterTerminal.Named("schema-change"), password, ClusterTerminal.Host, 6446);
        var cleanUp = SchemaChangeTests.DocumentedCleanUp("orders", "orders");
        const string Change = "exec pt-online-schema-change --defaults-file=schema-change.cnf --recursion-method=none --no-version-check"
            + " --set-vars explain_format=TRADITIONAL --execute --alter 'ADD COLUMN note INT DEFAULT 1' D=orders,t=orders,s=1";
        const string Triggers = "SELECT COUNT(*) AS n FROM information_schema.TRIGGERS WHERE TRIGGER_SCHEMA = 'orders'";
        try
        {
            long last;
            await using (var shop = Shops.Open(terminal, "pymysql"))
            {
                await shop.WaitForMoreAsync(orders: 300, within: 60);
                foreach (var change in ClusterTerminal.ChangesOfLeader(cluster))
                {
                    // With the statistics of the empty table, the tool would copy it at once.
                    _ = await terminal.SqlAsync("clean.cnf", "ANALYZE TABLE orders.orders");
                    using var tool = terminal.Start($"{Change} --chunk-size=1 --sleep=1 >tool.log 2>&1");
                    try
                    {
                        await Eventually.HoldsAsync(
                            "it copies", async () => (await terminal.TryAsync("grep -q 'Copying approx' tool.log")).Exit == 0, seconds: 60);
                        await change();
                        await Eventually.HoldsAsync("it has given up", () => tool.HasExited, seconds: 60);
                    }
                    finally
                    {
                        tool.Kill();
                    }

                    Assert.NotEqual(0, tool.ExitCode);
                    await terminal.ExpectAsync(Triggers, "n\n3\n");
                    _ = await terminal.SqlAsync("clean.cnf", cleanUp);
                    await terminal.ExpectAsync($"{Triggers}; SHOW TABLES FROM orders", "n\n0\nTables_in_orders\nitems\norders\n");
                    await shop.WaitForMoreAsync(orders: 50, within: 60);
                }

                _ = await terminal.RunAsync(Change);
                last = shop.Last;
            }

            await terminal.ExpectAsync($"SELECT SUM(note) AS n FROM orders.orders WHERE number <= {last}", $"n\n{last}\n");
        }
        finally
        {
            await ClusterTerminal.RemoveAsync("schema-change");
            await Shops.CloseAsync(terminal);
        }
    }

    [Fact(Skip = "needs tools/fetch-applications", SkipUnless = nameof(Has.Applications), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task Mysqlbinlog_resumes_by_GTID_on_another_node_and_reads_each_row_once()
    {
        var first = (await cluster.ReadyAsync()).LeaderNumber;
        using var terminal = await Shops.PrepareAsync(cluster);
        var password = await terminal.AccountAsync("cdc", ClusterTerminal.Host, 3306);
        foreach (var node in SandboxCluster.Numbers)
        {
            var file = string.Create(CultureInfo.InvariantCulture, $"cdc{node}.cnf");
            terminal.Options(file, ClusterTerminal.Named("cdc"), password, SandboxCluster.AddressOf(node), 3306);
        }

        try
        {
            var (second, third) = (SandboxCluster.Numbers.First(n => n != first), SandboxCluster.Numbers.Last(n => n != first));
            // The binary logs also have the orders of earlier tests, with the same numbers.
            var earlier = await terminal.RunAsync(
                FormattableString.Invariant($"mysql --defaults-file=cdc{first}.cnf -N --raw -e 'SELECT @@global.gtid_executed'"));
            var reader = new ChangeReader(terminal, GtidSet.Parse(earlier));
            using var enough = new CancellationTokenSource();
            long last;
            Task<string> reading;
            await using (var shop = Shops.Open(terminal, "pymysql"))
            {
                reading = reader.ReadAsync(second, enough.Token);
                await UntilReadAsync(50);
                await SandboxProgram.RunAsync("switchover", second.ToString(CultureInfo.InvariantCulture));
                await shop.WaitForMoreAsync(orders: 50, within: 60);
                _ = await reading.WaitAsync(TimeSpan.FromSeconds(30)); // its server leads now
                await SandboxProgram.RunAsync("kill-node", second.ToString(CultureInfo.InvariantCulture));
                await shop.WaitForMoreAsync(orders: 50, within: 60);
                var leader = (await cluster.ReadyAsync(within: 120)).LeaderNumber;
                reading = reader.ReadAsync(leader == third ? first : third, enough.Token);
                last = shop.Last;
            }

            await UntilReadAsync(last);
            await enough.CancelAsync();
            _ = await reading;
            Assert.Equal(Enumerable.Range(1, (int)last).Select(n => (long)n), reader.Orders.Where(n => n <= last));

            async Task UntilReadAsync(long number)
            {
                await Eventually.HoldsAsync(
                    $"order {number} is read", () => reader.Orders.Contains(number) || reading.IsCompleted, seconds: 60);
                Assert.True(reader.Orders.Contains(number), reading.IsCompleted ? await reading : "");
            }
        }
        finally
        {
            _ = await cluster.ReadyAsync(within: 60);
            await ClusterTerminal.RemoveAsync("cdc");
            await Shops.CloseAsync(terminal);
        }
    }

    private static async Task SetAsync(params string[] words)
    {
        var (exit, _, errors) = await MysqlhaProgram.RunAsync(["config", .. words]);
        Assert.True(exit == 0, errors);
    }
}
