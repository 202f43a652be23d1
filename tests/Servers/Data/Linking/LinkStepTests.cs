using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Links;
using MySqlHa.Tests.Fixtures.Repairs;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Servers.Generated;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Linking;

/// <summary>A link from a server whose machine is nine hours ahead.</summary>
public sealed class LinkStepTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>, IAsyncLifetime
{
    private static readonly LinkRequest Switch = new(0, LinkAction.Switch, Force: true)
    {
        AcceptDifferences = ["system_time_zone", "block_encryption_mode", "default_week_format", "innodb_ft_enable_stopword"],
    };

    private TestNode _cluster = null!;

    private OldServer Source { get; } = new() { BindAddress = template.NodeOptions(155).Host, MachineZone = "JST-9" };

    private LinkedServer Link => field ??= new LinkedServer(_cluster, Source);

    public async ValueTask InitializeAsync()
    {
        await Source.StartAsync(MysqldOnThisMachine.Mysqld, isRds: false, gtids: false, "--default-time-zone=SYSTEM");
        _cluster = await TestNode.StartAsync(template, 154);
        await _cluster.LeadAsync(0);
        await Source.DoAsync("CREATE SCHEMA s", "CREATE TABLE s.t (id SERIAL PRIMARY KEY, at DATETIME, f FLOAT NOT NULL DEFAULT 1234567)");
    }

    public async ValueTask DisposeAsync()
    {
        Link.Dispose();
        await _cluster.DisposeAsync();
        await Source.DisposeAsync();
    }

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task Settings_are_named_and_no_switch_trusts_a_comparison_from_before_a_statement()
    {
        const string Deciding =
            "system_time_zone=+09:00 block_encryption_mode=aes-256-ecb default_week_format=3 innodb_ft_enable_stopword=OFF";
        await Source.DoAsync(
            "SET GLOBAL block_encryption_mode = 'aes-256-ecb', default_week_format = 3, innodb_ft_enable_stopword = OFF",
            "SET GLOBAL activate_all_roles_on_login = ON", "CREATE ROLE r", "CREATE USER u", "GRANT r TO u",
            "CREATE EVENT s.e ON SCHEDULE EVERY 1 DAY STARTS '2037-01-01 12:00' DISABLE DO DO 1",
            "CREATE TABLE s.days (at TIMESTAMP, day DATE AS (DATE(at)), KEY (day))");
        await Source.DoAsync(HiddenStateSchema.OnSource);
        var findings = await Link.StartAsync();
        Assert.Collection(
            findings.Obstacles,
            obstacle => Assert.Matches("READ ONLY, but .*: busy;", obstacle),
            obstacle => Assert.Contains("time zone in: s.days; drop it", obstacle, StringComparison.Ordinal));
        var notes = string.Join('\n', findings.Notes);
        Assert.True(notes.Contains("the source: restrict_fk_on_non_standard_key=OFF;", StringComparison.Ordinal), notes);
        Assert.Contains($"run 'mysqlha config set {Deciding}', or", findings.BeforeSwitch[0], StringComparison.Ordinal);
        Assert.All(HiddenStateSchema.Notes, note => Assert.Matches(note, notes));

        await Source.DoAsync("DROP INDEX day ON s.days", "ALTER SCHEMA busy READ ONLY = 0");
        Assert.Empty((await Link.StartAsync()).Obstacles);
        await A_trigger_with_a_dropped_column_stops_the_copy_before_its_rows();
        await Link.CopyAsync();
        Assert.Null(await Link.FollowAsync());
        Assert.Equal(
            await HiddenStateSchema.ReadAsync(await Source.ConnectAsync()),
            await HiddenStateSchema.ReadAsync(await _cluster.ClientAsync()));
        await Source.DoAsync("INSERT s.t () VALUES ()", "BEGIN", "INSERT s.t () VALUES (), (), ()", "ROLLBACK");
        var withoutZone = Switch with { AcceptDifferences = Switch.AcceptDifferences?.RemoveAt(0) };
        var partly = (await Link.StepAsync(LinkStep.PrepareSwitch, withoutZone)).Answer!.Reason.Text;
        Assert.EndsWith("=+09:00', or switch with --accept-difference system_time_zone", partly, StringComparison.Ordinal);
        await Source.DoAsync("SET GLOBAL binlog_format = MIXED");
        var mixed = await Link.StepAsync(LinkStep.PrepareSwitch, Switch);
        Assert.Contains("set binlog_format=ROW on the source", mixed.Answer!.Reason.Text, StringComparison.Ordinal);
        await Source.DoAsync("SET GLOBAL binlog_format = ROW");
        Assert.NotNull((await Link.StepAsync(LinkStep.PrepareSwitch, Switch)).Link);
        await using var cluster = await _cluster.AgentAsync();
        var facts = await cluster.RowAsync(
            """
            BEGIN; INSERT s.t () VALUES ();
            SELECT CONCAT_WS(' ', id, f * 1e0,
              (SELECT CONVERT_TZ(STARTS, TIME_ZONE, '+00:00') FROM information_schema.EVENTS WHERE EVENT_SCHEMA = 's'),
              (SELECT DEFAULT_ROLE_USER FROM mysql.default_roles WHERE USER = 'u')) FROM s.t WHERE id > 1;
            ROLLBACK
            """);
        Assert.Equal("5 1234567 2037-01-01 03:00:00 r", facts.First);

        string[] statements =
            ["ALTER TABLE s.t ADD created DATETIME DEFAULT CURRENT_TIMESTAMP", "SET binlog_format = MIXED; UPDATE s.t SET at = NOW()"];
        foreach (var statement in statements)
        {
            await Source.DoAsync(statement);
            Assert.Null((await Link.StepAsync(LinkStep.DrainSource)).Link);
            Assert.Contains("s.t differs", await Link.FollowAsync(), StringComparison.Ordinal);
            Assert.Null((await Link.StepAsync(LinkStep.PrepareSwitch, Switch)).Link);
            await Link.CopyAsync();
            Assert.Null(await Link.FollowAsync());
        }

        await Eventually.HoldsAsync("the source is drained", async () => (await Link.StepAsync(LinkStep.DrainSource)).Link is not null);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task A_copy_keeps_its_rows_through_interruptions_and_DDL_and_waits_for_a_prepared_transaction()
    {
        const int Rows = 20_000;
        await Source.DoAsync(
            "USE s", $"INSERT t (id) SELECT n FROM {PlantedDifference.Numbers(Rows)}", "CREATE TABLE hot (n INT PRIMARY KEY)",
            "CREATE TABLE a (n INT PRIMARY KEY) SELECT 1 AS n", "CREATE TABLE b (n INT PRIMARY KEY) SELECT 2 AS n",
            "CREATE TABLE x (n INT)", "XA START 'x'", "INSERT x VALUES (1)", "XA END 'x'", "XA PREPARE 'x'");
        Assert.Empty((await Link.StartAsync()).Obstacles);
        await AssertWaitsForXaAsync();
        Link.Interrupt();
        await Source.DoAsync("USE s", "DELETE FROM t WHERE id % 1000 = 0", "RENAME TABLE a TO c, b TO a", "ALTER TABLE a ADD m INT");
        await AssertWaitsForXaAsync();
        await Source.RestartAsync();
        _ = await Link.RepeatAsync(LinkStep.Copy, result => result.Answer is not null);
        await Source.DoAsync("XA COMMIT 'x'", "UPDATE s.t SET f = 1 WHERE id % 1000 = 1");
        var copy = Link.CopyAsync();
        for (var round = 0; !copy.IsCompleted; round++)
        {
            await Source.DoAsync("TRUNCATE s.hot", $"INSERT s.hot VALUES ({round})", "DO SLEEP(0.5)");
        }

        await copy;
        Assert.Null(await Link.FollowAsync());
        await using var expected = new Judge(await Source.ConnectAsync());
        await using var actual = new Judge(await _cluster.ClientAsync());
        Assert.Equal(await expected.ReadAsync("s"), await actual.ReadAsync("s"));
        var inserted = await _cluster.ClientReadsAsync(
            "VARIABLE_VALUE FROM performance_schema.global_status WHERE VARIABLE_NAME = 'Innodb_rows_inserted'");
        Assert.InRange(int.Parse(inserted, provider: null), Rows, Rows * 1.1);

        async Task AssertWaitsForXaAsync() => Assert.Contains("XA", await ObstacleAsync(), StringComparison.Ordinal);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_copy_names_the_locked_table_of_a_busy_source_and_goes_on_after_the_lock()
    {
        await Source.DoAsync("CREATE TABLE s.locked (n INT) SELECT 1 AS n");
        Assert.Empty((await Link.StartAsync()).Obstacles);
        await using var holder = await Source.ConnectAsync();
        await holder.ExecuteAsync("LOCK TABLES s.locked WRITE");
        var blocked = ObstacleAsync();
        while (!blocked.IsCompleted)
        {
            await Source.DoAsync("INSERT s.t () VALUES ()", "DO SLEEP(0.2)");
        }

        Assert.StartsWith("s.locked is locked on the source", await blocked, StringComparison.Ordinal);

        // Each snapshot begins with an ALTER USER, and each wait for a lock lasts a minute.
        const string Snapshots = "SHOW GLOBAL STATUS LIKE 'Com_alter_user'";
        var before = (await holder.RowAsync(Snapshots))["Value"];
        await Task.Delay(TimeSpan.FromSeconds(70), TestContext.Current.CancellationToken);
        Assert.Equal(before, (await holder.RowAsync(Snapshots))["Value"]);
        await holder.ExecuteAsync("UNLOCK TABLES");
        await Link.CopyAsync();
        Assert.Null(await Link.FollowAsync());
        Assert.Equal("1", await _cluster.ClientReadsAsync("n FROM s.locked"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_switch_carries_over_the_counter_of_a_table_that_the_source_has_not_opened()
    {
        Assert.Empty((await Link.StartAsync()).Obstacles);
        await Link.CopyAsync();
        await Source.DoAsync("INSERT s.t () VALUES ()", "BEGIN", "INSERT s.t () VALUES (), (), ()", "ROLLBACK");
        Assert.Null(await Link.FollowAsync());
        await Source.RestartAsync();

        await Eventually.HoldsAsync("the switch is prepared", async () =>
        {
            _ = await Link.StepAsync(LinkStep.Follow);
            return (await Link.StepAsync(LinkStep.PrepareSwitch, Switch)).Link is not null;
        }, seconds: 120);

        await using var cluster = await _cluster.AgentAsync();
        Assert.Equal("5", (await cluster.RowAsync("BEGIN; INSERT s.t () VALUES (); SELECT MAX(id) FROM s.t; ROLLBACK")).First);
    }

    private async Task A_trigger_with_a_dropped_column_stops_the_copy_before_its_rows()
    {
        await Source.DoAsync(
            "USE s", "CREATE TABLE stale (id INT PRIMARY KEY, note INT) SELECT 1 AS id",
            "CREATE TRIGGER g BEFORE INSERT ON stale FOR EACH ROW SET NEW.note = 1", "ALTER TABLE stale DROP note");
        var failed = await Link.RepeatAsync(LinkStep.Copy, result => result.Answer is not null);
        Assert.Matches("cannot create trigger s.g .*Unknown column", failed.Answer!.Reason.Text);
        Assert.Equal("0", await _cluster.ClientReadsAsync("COUNT(*) FROM s.stale"));
        await Source.DoAsync("DROP TRIGGER s.g");
        Link.Interrupt();
    }

    private async Task<string> ObstacleAsync() =>
        (await Link.RepeatAsync(LinkStep.Copy, result => result.Progress is { IsBlocked: true })).Progress!.WaitsFor[0];
}
