using MySqlHa.Failover;
using MySqlHa.Model;
using MySqlHa.SqlText;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Support;
using MySqlHa.Verification;
using Xunit;

namespace MySqlHa.Tests.Units.Verification;

/// <summary>Which tables are compared after DDL, and when a switchover may go on.</summary>
public sealed class AlteredQueueTests
{
    private const string Modify = "ALTER TABLE t MODIFY st ENUM('a', 'b', 'c')";

    private static readonly TableFiles Old = Files(t: "5");
    private static readonly TableFiles Rebuilt = Files(t: "9");

    private readonly AlteredQueue _queue = new([], lastId: 0);

    [Theory]
    [InlineData(Modify, false)]
    [InlineData("ALTER TABLE t CHANGE a b TIMESTAMP DEFAULT NOW(), ADD c INT NOT NULL DEFAULT 1", false)]
    [InlineData("ALTER TABLE t CONVERT TO CHARACTER SET utf8mb4", false)]
    [InlineData("ALTER TABLE t ALTER a SET DEFAULT (UUID()), ADD INDEX (timestamp)", false)]
    [InlineData("ALTER TABLE t ADD deleted_at TIMESTAMP NULL, ADD seen_at TIMESTAMP(6) NULL DEFAULT NULL", false)]
    [InlineData("ALTER TABLE t ADD at TIMESTAMP", true)]
    [InlineData("ALTER TABLE t ADD at TIMESTAMP NULL DEFAULT '2026-01-01'", true)]
    [InlineData("ALTER TABLE t MODIFY a INT, ADD (b INT, at DATETIME DEFAULT CURRENT_TIMESTAMP)", true)]
    [InlineData("ALTER TABLE t ADD id SERIAL", true)]
    [InlineData("ALTER TABLE t IMPORT TABLESPACE", true)]
    [InlineData("ALTER TABLE t EXCHANGE PARTITION p WITH TABLE u", true)]
    public void A_table_that_keeps_its_files_is_compared_only_if_rows_can_get_new_values_all_the_same(string statement, bool isCompared)
    {
        Add(statement);
        _queue.Decide(Old, _queue.LastId);
        Assert.Equal(isCompared, Names().Contains("t"));

        Add(statement);
        _queue.Decide(Rebuilt, _queue.LastId);
        Assert.Contains("t", Names());
        Assert.DoesNotContain(_queue.Listed(), altered => altered.Undecided);
    }

    [Theory]
    [InlineData("CREATE TABLE t (p INT REFERENCES u (id))", true)]
    [InlineData("CREATE TABLE t (p INT REFERENCES u (id), q INT, FOREIGN KEY (q) REFERENCES u (id))", true)]
    [InlineData("ALTER TABLE t DROP FOREIGN KEY k, ADD p INT NULL references u (id)", true)]
    [InlineData("ALTER TABLE t ADD CONSTRAINT k FOREIGN KEY (q) REFERENCES u (id)", false)]
    [InlineData("CREATE TABLE t (`references` INT COMMENT 'REFERENCES')", false)]
    public void A_reference_that_only_some_series_make_a_key_is_recognised(string statement, bool expected) =>
        Assert.Equal(expected, TableStatement.Read("s", statement)!.HasColumnReference);

    [Fact]
    public void Foreign_keys_are_listed_once_and_anew_beside_the_entry_for_all_tables()
    {
        var queue = new AlteredQueue([new QueuedTable(new AlteredTable(1))], lastId: 1);
        queue.AddForeignKeys();
        queue.AddForeignKeys();

        Assert.Equal([new AlteredTable(1), new AlteredTable(3) { OnlyForeignKeys = true }], queue.Listed());
    }

    [Fact]
    public void A_table_is_compared_if_its_files_are_unknown_before_or_after()
    {
        _queue.Add(TableStatement.Read("s", "ALTER TABLE u MODIFY a INT")!, TableFiles.Unknown);
        Add(Modify);
        _queue.Decide(TableFiles.Unknown, _queue.LastId);
        Assert.Equal(["u", "t"], Names());
    }

    [Fact]
    public void Files_that_were_read_before_a_statement_decide_nothing_about_it()
    {
        Add(Modify);
        var readAt = _queue.LastId;
        Add("ALTER TABLE t MODIFY id BIGINT");
        _queue.Decide(Old, readAt);
        Assert.True(Assert.Single(_queue.Listed()).Undecided);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_instant_change_does_not_hide_an_earlier_rebuild(bool wasDecided)
    {
        Add("ALTER TABLE t MODIFY id BIGINT");
        _queue.Decide(Rebuilt, wasDecided ? _queue.LastId : 0);
        _queue.Add(TableStatement.Read("s", Modify)!, Rebuilt);
        _queue.Decide(Rebuilt, _queue.LastId);
        Assert.Equal(["t"], Names());
    }

    [Fact]
    public void Only_an_altered_table_is_followed_through_a_rename()
    {
        Add("RENAME TABLE a TO b", "ALTER TABLE b ADD INDEX (v)");
        Assert.Empty(Names());
        Add("ALTER TABLE a ADD id SERIAL", "RENAME TABLE a TO b", "RENAME TABLE large TO other");
        Assert.Equal(["a", "b"], Names());
    }

    [Fact]
    public void An_unreadable_name_or_an_endless_queue_compares_everything()
    {
        Add($"ALTER TABLE `{SqlDialect.Undecoded}` ADD id SERIAL");
        Assert.Equal([null], Names());
        Migrate(AlteredQueue.MaxQueued);
        Assert.Equal([null], Names());
    }

    [Fact]
    public void Each_of_2000_tables_is_compared_once_and_a_follower_that_is_down_holds_up_no_switchover()
    {
        Migrate(2000);
        var compared = new List<TableName?>();
        while (Open("up") is [_, ..] open)
        {
            Assert.InRange(_queue.Listed().Length, 1, 2 * AlteredQueue.MaxListed);
            Assert.NotNull(WhySwitchoverWaits("up", open));
            compared.AddRange(open.Select(altered => altered.Table));
            _queue.Confirm([Member("up", open), Member("", [])]);
        }

        Assert.Equal(Enumerable.Range(0, 2000).Select(n => new TableName($"customer{n}", "t")), compared);
        Assert.Null(WhySwitchoverWaits("up", []));
        Assert.NotNull(WhySwitchoverWaits("cloned", []));

        while (Open("back") is [_, ..] open)
        {
            _queue.Confirm([Member("up", []), Member("back", open)]);
        }

        Assert.Empty(_queue.Tables);
    }

    [Fact]
    public void A_long_queue_outlasts_the_agent_and_its_loss_compares_everything()
    {
        using var folder = new TemporaryDirectory();
        var file = new AlteredFile(folder.File("altered.json"));
        Migrate(100);
        file.Save([.. _queue.Tables], _queue.Version);

        var restarted = new AlteredQueue(file.Read(Reported()), lastId: 0);
        Assert.Equal(_queue.Tables, restarted.Tables);
        Assert.Equal(_queue.LastId, restarted.LastId);

        File.WriteAllText(folder.File("altered.json"), "[{}");
        Assert.Contains(file.Read(Reported()), queued => queued.Altered.Table is null);
    }

    private static TableFiles Files(string t) => new(new Dictionary<string, string> { ["s/t"] = t });

    private static MemberView Member(string server, List<AlteredTable> confirmed) => SampleCluster.SeenByLeader.Members[1] with
    {
        ServerUuid = server,
        Checks = new DataChecks { Confirmed = [.. confirmed.Select(altered => altered.Id)] },
    };

    private string? WhySwitchoverWaits(string server, List<AlteredTable> confirmed)
    {
        var member = Member(server, confirmed);
        var report = new MemberReport
        {
            Node = member.Id,
            ClusterId = "",
            Stamp = default,
            BootId = "",
            Mysqld = MysqldState.Running,
            Status = new MysqldStatus { ServerUuid = server },
            Checks = member.Checks,
        };
        return Soundness.Uncompared(Reported(), [report], ClusterState.Empty);
    }

    private DataChecks Reported() => new() { Altered = _queue.Listed(), Unlisted = _queue.Tables.Count - _queue.Listed().Length };

    private List<AlteredTable> Open(string server) => [.. _queue.Listed().Where(altered => !altered.IsComparedBy(server))];

    private List<string?> Names() => [.. _queue.Listed().Select(altered => altered.Table?.Name)];

    private void Migrate(int schemas) => Add(Enumerable.Range(0, schemas).Select(n => $"ALTER TABLE customer{n}.t MODIFY id BIGINT"));

    private void Add(params IEnumerable<string> statements)
    {
        foreach (var statement in statements)
        {
            _queue.Add(TableStatement.Read("s", statement)!, Old);
        }
    }
}
