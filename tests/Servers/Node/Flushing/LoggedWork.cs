namespace MySqlHa.Tests.Servers.Flushing;

/// <summary>Statements for a <see cref="OneFlushServer"/>.</summary>
internal static class LoggedWork
{
    public static string Insert(int id) => $"INSERT INTO shop.t VALUES ({id}, 0)";

    public static string Prepare(string branch, string work) => $"XA START '{branch}'; {work}; XA END '{branch}'; XA PREPARE '{branch}'";

    /// <summary>Creates a schema and an account of this name. The last statement commits rows.</summary>
    public static string[] OfEachKind(string name) =>
    [
        $"DROP DATABASE IF EXISTS {name}", $"CREATE DATABASE {name}", $"USE {name}",
        "DROP TABLE IF EXISTS parent",
        "CREATE TABLE parent (id INT PRIMARY KEY, n INT)",
        "INSERT INTO parent VALUES (1, 1), (2, 2), (3, 3)",
        "CREATE TABLE IF NOT EXISTS parent (id INT PRIMARY KEY)",
        "CREATE TABLE child (id INT PRIMARY KEY, n INT, FOREIGN KEY (n) REFERENCES parent (id) ON DELETE CASCADE)",
        "INSERT INTO child VALUES (1, 1), (2, 2), (3, 3)",
        "DELETE FROM parent WHERE id = 1",
        "CREATE TABLE copied SELECT * FROM parent",
        "CREATE TABLE unfilled SELECT * FROM parent WHERE id < 0",
        "CREATE TABLE emptied LIKE parent", "INSERT INTO emptied VALUES (1, 1)", "TRUNCATE emptied", "INSERT INTO emptied VALUES (2, 2)",
        "RENAME TABLE copied TO swapped, emptied TO copied, swapped TO emptied",
        "ALTER TABLE copied ADD extra INT", "CREATE INDEX by_n ON copied (n)",
        "CREATE TABLE dropped LIKE parent", "DROP TABLE dropped",
        "DROP VIEW IF EXISTS seen", "CREATE VIEW seen AS SELECT id, n FROM parent",
        "DROP PROCEDURE IF EXISTS grow", "CREATE PROCEDURE grow() UPDATE parent SET n = n * 3 + 1",
        "CREATE FUNCTION twice(x INT) RETURNS INT DETERMINISTIC RETURN x * 2",
        "DROP TRIGGER IF EXISTS noted",
        "CREATE TRIGGER noted AFTER UPDATE ON parent FOR EACH ROW INSERT INTO shop.t VALUES (NEW.id, twice(NEW.n))",
        "CALL grow()",
        "DROP EVENT IF EXISTS daily", "CREATE EVENT daily ON SCHEDULE EVERY 1 DAY DISABLE DO CALL grow()",
        $"DROP USER IF EXISTS {name}", $"CREATE USER {name} IDENTIFIED BY 'first'", $"ALTER USER {name} IDENTIFIED BY 'second'",
        $"GRANT SELECT, INSERT ON {name}.* TO {name}", $"REVOKE INSERT ON {name}.* FROM {name}", "FLUSH PRIVILEGES",
        "ANALYZE TABLE parent", "OPTIMIZE TABLE copied",
        $"SET gtid_next = 'AUTOMATIC:{name}'", "CALL grow()",
        $"SET gtid_next = '{Guid.NewGuid()}:1'", "BEGIN", "COMMIT",
        $"SET gtid_next = '{Guid.NewGuid()}:1'", "ANALYZE TABLE child",
        "SET gtid_next = 'AUTOMATIC'",
        Prepare("kept", Insert(10)), "XA COMMIT 'kept'",
        Prepare("undone", Insert(11)), "XA ROLLBACK 'undone'",
        "XA START 'single'", Insert(12), "XA END 'single'", "XA COMMIT 'single' ONE PHASE",
        "BEGIN", Insert(13), "SAVEPOINT half", Insert(14), "ROLLBACK TO half", "COMMIT",
    ];
}
