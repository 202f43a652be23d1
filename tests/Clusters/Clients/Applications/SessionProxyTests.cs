using MySqlHa.Sandbox;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.Applications;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Applications;

/// <summary>Drivers and web applications that never retry use the session proxy.</summary>
[Collection(ClusterCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class SessionProxyTests(SandboxCluster cluster, ITestOutputHelper output)
{
    private const string NeedsDrivers = "needs tools/fetch-applications, node, npm, micromamba and a JDK";
    private const string Folder = "programs/sessions";
    private static readonly string Jars = $"{Programs.Extras}/usr/share/java";

    private static readonly (string Name, string Command)[] Drivers =
    [
        ("node", $"node {Folder}/attempts.js"),
        ("dotnet", $"dotnet '{Programs.Dotnet}' attempts"),
        ("pymysql", $"python3 {Folder}/attempts.py pymysql"),
        ("callproc", $"python3 {Folder}/attempts.py callproc"),
        ("pdo", $"php {Folder}/attempts.php pdo"),
        ("mysqli", $"php {Folder}/attempts.php mysqli"),
        ("jdbc", $"java -cp '{Jars}/mariadb-java-client.jar:{Jars}/HikariCP.jar:{Jars}/slf4j-api.jar' {Folder}/Attempts.java"),
        ("go", $"'{Repository.Root}/tools/go' run {Folder}/attempts.go"),
        ("mysql", $"bash {Folder}/attempts.sh"),
    ];

    public static bool HasDrivers => Has.ApplicationExtras && Has.NodeDriver && Has.DotnetApplication && Has.Jdk
        && Programs.Tool("go build github.com/go-sql-driver/mysql") is not null;

    [Fact(Skip = NeedsDrivers, SkipUnless = nameof(HasDrivers))]
    public async Task Drivers_get_no_error_in_planned_work_and_true_answers_after_crashes()
    {
        await using var attempts = await Attempts.PrepareAsync(cluster, output);
        foreach (var (index, (name, command)) in Drivers.Index())
        {
            var host = SandboxCluster.AddressOf(1 + (index % 3));
            attempts.Start(name, $"DB_HOST={host} DB_HOSTS={host} {command}");
        }

        await PlannedWorkAsync(attempts);
        var (errors, reconnected) = (attempts.Errors.ToList(), attempts.Reconnected.ToList());
        await CrashesAsync(attempts);

        await attempts.CheckRowsAsync();
        Assert.Empty(errors);
        Assert.Empty(reconnected);
        // A crash closes a session that has user variables.
        Assert.DoesNotContain(attempts.Reconnected, program => program != "callproc");
        Assert.DoesNotContain(
            attempts.Errors, e => (e.Program, Attempts.Code(e.Text)) is not ((_, "1213" or "1180") or ("callproc", "2006" or "2013")));
    }

    [Fact(Skip = NeedsDrivers, SkipUnless = nameof(HasDrivers))]
    public async Task Drivers_need_no_TLS_for_a_proxy_beside_the_application()
    {
        await using var attempts = await Attempts.PrepareAsync(cluster, output);
        var (host, socket) = (ClusterTerminal.Host, Path.Combine(attempts.Terminal.Folder, "proxy.sock"));
        await attempts.ServeAsync(
            "proxy",
            $"{host}:6460",
            $"MYSQLHA_SANDBOX_HOME='{SandboxCluster.Home}' dotnet '{AppContext.BaseDirectory}/mysqlha.dll' proxy"
                + $" --address {host} --listen {host}:6460 --socket '{socket}'");
        foreach (var (name, command) in Drivers)
        {
            // With DB_SOCKET no program uses TLS. mysql2, PyMySQL and mysql take the socket, and the others TCP.
            attempts.Start(name, $"DB_HOSTS={host} DB_PORT=6460 DB_SOCKET='{socket}' {command}");
        }

        await attempts.ProgressAsync();
        await SwitchOverAsync(attempts);

        await attempts.CheckRowsAsync();
        Assert.Empty(attempts.Errors);
        Assert.Empty(attempts.Reconnected);
    }

    [Fact(Skip = "needs tools/fetch-applications --extras", SkipUnless = nameof(Has.ApplicationExtras), SkipType = typeof(Has))]
    public async Task WordPress_and_Django_show_no_error_in_planned_work_and_lose_no_post_in_crashes()
    {
        const string Php = "php -d extension=ctype -d zend_extension=opcache -d display_errors=0 -d log_errors=1";
        await using var attempts = await Attempts.PrepareAsync(cluster, output);
        var (terminal, wordpress, django) = (attempts.Terminal, $"{ClusterTerminal.Host}:8081", $"{ClusterTerminal.Host}:8082");
        (terminal["WORDPRESS"], terminal["EXTRAS"]) = (wordpress, Programs.Extras);
        terminal["LOGIN"] = await terminal.RunAsync(
            $"""
            cp -r "$EXTRAS"/usr/share/wordpress {Folder}/django_site.py . && ln -s "$EXTRAS"/usr/lib/python3/dist-packages/* . &&
                cp {Folder}/wp-config.php wordpress && {Php} {Folder}/wp-install.php
            """);
        await attempts.ServeAsync("php", wordpress, $"{Php} -S {wordpress} -t wordpress");
        await attempts.ServeAsync("python", django, $"python3 django_site.py runserver --noreload {django}");
        attempts.Start("wordpress", $"python3 {Folder}/visitor.py {wordpress} '/?rest_route=/wp/v2/posts'");
        attempts.Start("django", $"python3 {Folder}/visitor.py {django} /");

        // WordPress goes on after most database errors, and only logs them.
        List<string> Logged() => [.. attempts.Lines("php.log").Where(line => line.Contains("database error", StringComparison.Ordinal))];
        await PlannedWorkAsync(attempts);
        var (errors, logged) = (attempts.Errors.ToList(), Logged());
        await CrashesAsync(attempts);
        Logged().ForEach(output.WriteLine);

        await attempts.CheckRowsAsync("SELECT program, number FROM orders.attempts"
            + " UNION ALL SELECT 'wordpress', post_title + 0 FROM orders.wp_posts WHERE post_type = 'post' AND ID > 1");
        Assert.Empty(errors);
        Assert.Empty(logged);
    }

    [Fact(Skip = "needs npm and micromamba", SkipUnless = nameof(Has.Frameworks), SkipType = typeof(Has))]
    public async Task A_Rails_migration_keeps_its_lock_in_a_switchover_and_runs_once()
    {
        _ = await cluster.ReadyAsync();
        using var terminal = ClusterTerminal.Of(cluster);
        terminal["FRAMEWORKS"] = Programs.Frameworks;
        _ = await terminal.SqlAsync("app.cnf", "CREATE SCHEMA rails; CREATE TABLE rails.prices (cents INT PRIMARY KEY)");
        _ = await terminal.SqlAsync("app.cnf", "INSERT rails.prices VALUES (1)");
        await terminal.SetDsnAsync(cluster, "rails", ["--sessions", "--database", "rails"]);
        await File.WriteAllTextAsync(
            Path.Combine(terminal.Folder, "1_to_cents.rb"),
            """
            class ToCents < ActiveRecord::Migration[6.1]
              def up
                first = !File.exist?('begun')
                File.write('begun', '')
                sleep 0.1 while first && !File.exist?('continue')
                execute 'UPDATE prices SET cents = cents * 100'
              end
            end
            """);
        var migrate = $"bash '{Repository.Root}/tests/Clusters/Clients/Applications/programs/frameworks.sh' rails-migration";
        var first = terminal.RunAsync(migrate);
        await Eventually.HoldsAsync(
            "the migration has begun", () => Task.FromResult(first.IsCompleted || File.Exists(Path.Combine(terminal.Folder, "begun"))));

        Assert.Equal(0, (await MysqlhaProgram.RunAsync(TimeSpan.FromMinutes(1), "switchover", "--grace", "5m")).Exit);
        var second = await terminal.TryAsync($"{migrate}; touch continue");
        _ = await first;

        Assert.Contains("ConcurrentMigrationError", second.Errors, StringComparison.Ordinal);
        Assert.Equal("cents\n100\n", await terminal.SqlAsync("app.cnf", "TABLE rails.prices; DROP SCHEMA rails"));
    }

    private static LiveProcess MysqldOf(int node) =>
        SandboxCluster.Node(node).Processes.Mysqlds[0];

    private async Task SwitchOverAsync(Attempts attempts)
    {
        var leader = (await cluster.HealthyAsync(within: 90)).LeaderNumber;
        await SandboxProgram.RunAsync("switchover", SandboxCluster.AddressOf(1 + (leader % 3)));
        await attempts.ProgressAsync();
    }

    private async Task PlannedWorkAsync(Attempts attempts)
    {
        await attempts.ProgressAsync();
        for (var round = 0; round < 3; round++)
        {
            await SwitchOverAsync(attempts);
        }

        attempts.Report("After the switchovers");
        foreach (var node in SandboxCluster.Numbers)
        {
            await cluster.RestartAsync(node);
            _ = await cluster.HealthyAsync(within: 90);
        }

        var (exit, printed, errors) = await MysqlhaProgram.RunAsync(TimeSpan.FromMinutes(10), "restart-mysqld", "--rolling", "--all");
        Assert.True(exit == 0, printed + errors);
        await attempts.ProgressAsync();
        attempts.Report("After all planned work");
    }

    private async Task CrashesAsync(Attempts attempts)
    {
        for (var round = 0; round < 3; round++)
        {
            var leader = (await cluster.HealthyAsync(within: 120)).LeaderNumber;
            var servers = SandboxCluster.Numbers.ToLookup(n => n == leader, n => MysqldOf(n));
            void Send(bool toLeader, int signal) => Assert.All(servers[toLeader], server => Assert.True(Signal.Send(server, signal)));
            if (round > 0)
            {
                // Commits then reach the followers but get no answer, which a plain kill rarely achieves.
                Send(toLeader: false, Signal.Stop);
                await Task.Delay(400);
                Send(toLeader: true, Signal.Stop);
                Send(toLeader: false, Signal.Continue);
                await Task.Delay(100);
            }

            Send(toLeader: true, Signal.Kill);
            await attempts.ProgressAsync();
        }

        _ = await cluster.HealthyAsync(within: 120);
    }
}
