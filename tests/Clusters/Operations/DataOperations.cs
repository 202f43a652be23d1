namespace MySqlHa.Tests.Clusters.Operations;

/// <summary>Operations that bring data in, or change its definitions.</summary>
internal static class DataOperations
{
    /// <summary>{0} is a new name.</summary>
    private static readonly string[] Definitions =
    [
        "CREATE TABLE app.{0} (id INT PRIMARY KEY, day DATE); INSERT app.{0} VALUES (1, '2027-01-03');"
            + " ALTER TABLE app.{0} ADD week INT AS (WEEK(day)) STORED, ADD third DECIMAL(12, 8) AS (id / 3) STORED",
        "CREATE TABLE app.{0} (id INT PRIMARY KEY, at TIMESTAMP NULL); INSERT app.{0} VALUES (1, '2027-01-03 12:00:00');"
            + " ALTER TABLE app.{0} MODIFY at DATETIME",
        "CREATE TABLE app.{0} (id INT PRIMARY KEY, at DATETIME); INSERT app.{0} VALUES (1, '2025-07-01 12:00:00');"
            + " ALTER TABLE app.{0} MODIFY at TIMESTAMP NULL",
        "SET timestamp = 1700000000; ALTER TABLE app.prices ADD {0} DATETIME DEFAULT CURRENT_TIMESTAMP",
        "ALTER TABLE app.prices ADD {0} TIMESTAMP NULL DEFAULT '2025-07-01 12:00:00'",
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

    /// <summary>The statements with which the application begins.</summary>
    /// <param name="definer">That of its events.</param>
    public static string Schema(string definer) => $"""
        CREATE DATABASE app CHARACTER SET utf8mb4;
        CREATE TABLE app.entries (id BIGINT PRIMARY KEY, writer INT);
        CREATE TABLE app.prices (id INT PRIMARY KEY, name VARCHAR(40), price DECIMAL(12, 6));
        INSERT app.prices VALUES (1, 'tea', 2.5), (2, 'café', 3), (3, 'soup', 7);
        CREATE USER {Year.Writer.User} IDENTIFIED BY '{Year.Writer.Password}';
        GRANT SELECT, INSERT ON app.* TO {Year.Writer.User};
        {EventOperations.First(definer)}
        """.ReplaceLineEndings(" ");

    public static async Task CreateAsync(Year year, Random random)
    {
        await year.SqlAsync(Schema(definer: "CURRENT_USER"));
        year.OpenApplication();
    }

    public static Task DefineAsync(Year year, Random random)
    {
        var sql = Definitions[random.Next(Definitions.Length)].Replace("{0}", year.NewName("t"), StringComparison.Ordinal);
        return LeaderCrash.PerhapsAfterAsync(year, random, () => year.SqlAsync(sql));
    }

    public static async Task ImportAsync(Year year, Random random)
    {
        var table = year.NewName("t");
        var rows = Enumerable.Range(1, random.Next(1, 500)).Select(id => $"({id}, 'r{id}', '2026-0{(id % 9) + 1}-01 08:00:00')");
        var dump = $"USE app;\nCREATE TABLE {table} (id INT PRIMARY KEY, name VARCHAR(20), at TIMESTAMP NULL, KEY (name));\n"
            + $"INSERT INTO {table} VALUES {string.Join(", ", rows)};\n";
        var file = year.NewPath("dump");
        await File.WriteAllTextAsync(file, dump);
        await year.JudgeSqlAsync(dump);
        await LeaderCrash.PerhapsAfterAsync(year, random, () => year.RunAsync(year.Primary, "import", file, "--yes"));
    }
}
