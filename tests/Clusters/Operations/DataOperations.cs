using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Links;
using MySqlHa.Tests.Fixtures.ServerHarness;

namespace MySqlHa.Tests.Clusters.Operations;

/// <summary>Operations that bring data in, or change its definitions.</summary>
internal static class DataOperations
{
    private static readonly string Schema = $"""
        CREATE DATABASE app CHARACTER SET utf8mb4;
        CREATE TABLE app.entries (id BIGINT PRIMARY KEY, writer INT);
        CREATE TABLE app.prices (id INT PRIMARY KEY, name VARCHAR(40), price DECIMAL(12, 6));
        INSERT app.prices VALUES (1, 'tea', 2.5), (2, 'café', 3), (3, 'soup', 7);
        CREATE USER {Year.Writer.User} IDENTIFIED BY '{Year.Writer.Password}';
        GRANT SELECT, INSERT ON app.* TO {Year.Writer.User}
        """.ReplaceLineEndings(" ");

    /// <summary>{0} is a new name.</summary>
    private static readonly string[] Definitions =
    [
        "CREATE TABLE app.{0} (id INT PRIMARY KEY, day DATE); INSERT app.{0} VALUES (1, '2027-01-03');"
            + " ALTER TABLE app.{0} ADD week INT AS (WEEK(day)) STORED, ADD third DECIMAL(12, 8) AS (id / 3) STORED",
        "CREATE TABLE app.{0} (id INT PRIMARY KEY, at TIMESTAMP NULL); INSERT app.{0} VALUES (1, '2027-01-03 12:00:00');"
            + " ALTER TABLE app.{0} MODIFY at DATETIME",
        "CREATE TABLE app.{0} (PRIMARY KEY (id)) SELECT id, price / 7 AS share FROM app.prices",
        "CREATE TABLE app.{0} (id INT PRIMARY KEY, body TEXT, FULLTEXT (body) WITH PARSER ngram); INSERT app.{0} VALUES (1, 'java')",
        "CREATE TABLE app.{0} (id INT PRIMARY KEY); CREATE TABLE app.{0}_parts (id INT PRIMARY KEY, whole INT,"
            + " FOREIGN KEY (whole) REFERENCES app.{0} (id) ON DELETE CASCADE); INSERT app.{0} VALUES (1), (2);"
            + " INSERT app.{0}_parts VALUES (1, 1), (2, 2); DELETE FROM app.{0} WHERE id = 1",
        "CREATE TABLE app.{0} (id INT PRIMARY KEY, twice INT); CREATE TRIGGER app.{0} BEFORE INSERT ON app.{0}"
            + " FOR EACH ROW SET NEW.twice = NEW.id * 2; INSERT app.{0} (id) VALUES (4)",
        "CREATE VIEW app.{0} AS SELECT id, price * 2 AS twice FROM app.prices",
        "CREATE PROCEDURE app.{0}(wanted INT) SELECT name FROM app.prices WHERE id = wanted",
        "ALTER TABLE app.prices ADD {0} INT DEFAULT 7",
        "ALTER TABLE app.entries ADD INDEX {0} (writer, id); ALTER TABLE app.entries DROP INDEX {0}",
        "CREATE TABLE app.{0} LIKE app.prices; INSERT app.{0} SELECT * FROM app.prices; RENAME TABLE app.{0} TO app.{0}_old",
    ];

    public static async Task CreateAsync(Year year, Random random)
    {
        await year.SqlAsync(Schema);
        year.OpenApplication();
    }

    public static async Task LinkAsync(Year year, Random random)
    {
        await using var source = new OldServer();
        await source.StartAsync(MysqldOnThisMachine.Mysqld, isRds: false, gtids: random.Next(2) == 0, "--default-time-zone=+00:00");
        year.Note($"on another server: {Schema};");
        await source.DoAsync(Schema);
        await year.JudgeSqlAsync(Schema);
        _ = await year.RunAsync(
            year.Primary,
            "link", "start", $"admin@{OldServer.Host}", "--password-file", source.PasswordFile, "--source-ca", source.CaFile, "--wait");
        await year.Primary.UntilViewAsync("nothing is in the way", view => view.Link is { WaitsFor.IsEmpty: true });
        _ = await year.RunAsync(year.Primary, "link", "switch");
        _ = await year.RunAsync(year.Primary, "link", "end", "--yes");
        await year.Primary.UntilViewAsync("the link has ended", view => view.Link is null or { Phase: LinkPhase.Ended });
        year.OpenApplication();
    }

    public static Task DefineAsync(Year year, Random random) =>
        year.SqlAsync(Definitions[random.Next(Definitions.Length)].Replace("{0}", year.NewName("t"), StringComparison.Ordinal));

    /// <summary>Replicas store these rows in the order of the commits, so they number them differently.</summary>
    public static async Task NumberRowsAsync(Year year, Random random)
    {
        var table = $"app.{year.NewName("t")}";
        await year.SqlAsync($"CREATE TABLE {table} (name VARCHAR(20))");
        year.Note($"BEGIN; INSERT {table} VALUES ('ann'); in another session: INSERT {table} VALUES ('bob'); in the first: COMMIT;");
        await using (var first = await year.Primary.ConnectAsync())
        {
            await first.ExecuteAsync($"BEGIN; INSERT {table} VALUES ('ann')");
            await year.Primary.DoAsync($"INSERT {table} VALUES ('bob')");
            await first.ExecuteAsync("COMMIT");
        }

        await year.JudgeSqlAsync($"INSERT {table} VALUES ('ann'), ('bob')");
        await year.SqlAsync($"ALTER TABLE {table} ADD id INT AUTO_INCREMENT PRIMARY KEY");

        // A crash of the leader before the followers are repaired is a documented limit.
        await year.Primary.UntilRowAsync($"SELECT name FROM {table} WHERE id = 1", "ann");
        await year.Primary.UntilWholeAsync();

        // As the manual says, because a restore would replay the statement too.
        _ = await year.RunAsync(year.Primary, "backup", "now", "--queue");
    }

    public static async Task ImportAsync(Year year, Random random)
    {
        var table = year.NewName("t");
        var rows = Enumerable.Range(1, random.Next(1, 500)).Select(id => $"({id}, 'r{id}', '2026-0{(id % 9) + 1}-01 08:00:00')");
        var dump = $"USE app;\nCREATE TABLE {table} (id INT PRIMARY KEY, name VARCHAR(20), at TIMESTAMP NULL, KEY (name));\n"
            + $"INSERT INTO {table} VALUES {string.Join(", ", rows)};\n";
        var file = year.NewPath("dump");
        await File.WriteAllTextAsync(file, dump);
        _ = await year.RunAsync(year.Primary, "import", file, "--yes");
        await year.JudgeSqlAsync(dump);
    }
}
