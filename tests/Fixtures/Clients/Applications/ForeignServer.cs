using System.Diagnostics;
using MySqlHa.Connections;
using MySqlHa.Replication;
using MySqlHa.Tests.Fixtures.ServerHarness;

namespace MySqlHa.Tests.Fixtures.Applications;

/// <summary>
/// A single server before its migration into a cluster. It has GTIDs, tables of old engines, and objects whose definers the cluster does
/// not know. Its option file is <c>old.cnf</c>.
/// </summary>
internal sealed class ForeignServer : IAsyncDisposable
{
    private readonly Process _server;

    private ForeignServer(Process server) => _server = server;

    /// <summary>Selects all visible data of the shop, regardless of engine and definer.</summary>
    public const string Contents =
        """
        SELECT id, name, note, HEX(picture) FROM shop.customers ORDER BY id;
        SELECT * FROM shop.orders ORDER BY id; SELECT * FROM shop.prices ORDER BY id;
        SELECT id, word FROM shop.old ORDER BY id; SELECT id, word FROM shop.cache ORDER BY id; SELECT id, word FROM shop.kept ORDER BY id;
        SELECT * FROM shop.totals ORDER BY customer;
        SELECT trigger_name, action_statement FROM information_schema.triggers WHERE trigger_schema = 'shop' ORDER BY 1;
        """;

    /// <summary>Selects routines and events, which a dump includes only on request.</summary>
    public const string Code =
        """
        SELECT routine_name, routine_definition FROM information_schema.routines WHERE routine_schema = 'shop' ORDER BY 1;
        SELECT event_name, event_definition, interval_value FROM information_schema.events WHERE event_schema = 'shop' ORDER BY 1;
        SELECT shop.twice(21);
        """;

    private static readonly string[] Flags = ["--gtid-mode=ON", "--enforce-gtid-consistency=ON", "--log-bin-trust-function-creators=ON"];

    private static readonly string[] Statements =
    [
        "CREATE USER 'shop'@'%' IDENTIFIED BY 'shop'", "CREATE USER 'admin'@'10.0.0.%' IDENTIFIED BY 'admin'",
        "CREATE DATABASE shop CHARACTER SET utf8mb4", "USE shop",
        "GRANT ALL ON shop.* TO 'shop'@'%'", "GRANT ALL ON *.* TO 'admin'@'10.0.0.%'", "SET NAMES utf8mb4",
        "CREATE TABLE customers (id INT AUTO_INCREMENT PRIMARY KEY, name VARCHAR(80) NOT NULL, note TEXT, picture BLOB,"
            + " KEY (name))",
        "CREATE TABLE orders (id INT AUTO_INCREMENT PRIMARY KEY, customer INT NOT NULL, amount DECIMAL(10, 2),"
            + " made TIMESTAMP DEFAULT NOW(), details JSON, FOREIGN KEY (customer) REFERENCES customers (id))",
        "CREATE TABLE prices (id INT PRIMARY KEY, net DECIMAL(10, 2), gross DECIMAL(10, 2) AS (net * 1.2) STORED)",
        "CREATE TABLE old (id INT PRIMARY KEY, word VARCHAR(40), FULLTEXT (word)) ENGINE=MyISAM ROW_FORMAT=FIXED",
        "CREATE TABLE cache (id INT PRIMARY KEY, word VARCHAR(40)) ENGINE=MEMORY",
        "CREATE TABLE kept (id INT, word VARCHAR(40)) ENGINE=ARCHIVE",
        "CREATE DEFINER='admin'@'10.0.0.%' TRIGGER trimmed BEFORE INSERT ON customers FOR EACH ROW SET NEW.name = TRIM(NEW.name)",
        "CREATE DEFINER='admin'@'10.0.0.%' VIEW totals AS SELECT customer, SUM(amount) AS total FROM orders GROUP BY customer",
        "CREATE DEFINER='root'@'localhost' FUNCTION twice(x INT) RETURNS INT DETERMINISTIC RETURN x * 2",
        "CREATE DEFINER='shop'@'%' PROCEDURE greet(who VARCHAR(80)) INSERT INTO customers (name) VALUES (who)",
        "CREATE DEFINER='shop'@'%' EVENT nightly ON SCHEDULE EVERY 1 DAY DO DELETE FROM old WHERE id < 0",
        "INSERT INTO customers (name, note, picture) VALUES ('Bob', NULL, ''),"
            + " (' Ann ', 'Zoë; 漢字 🚀\\n-- Current Database: `mysql`\\n', x'00ff1a270a')",
        "INSERT INTO orders (customer, amount, details) VALUES (1, 9.5, '{\"a\": [1]}'), (2, 3, NULL)",
        "INSERT INTO prices (id, net) VALUES (1, 5)",
        "INSERT INTO old VALUES (1, 'CREATE DEFINER=`x`@`y`'), (2, 'two')", "INSERT INTO cache VALUES (1, 'c')",
        "INSERT INTO kept VALUES (1, 'k')",
    ];

    public static async Task<ForeignServer> StartAsync(Terminal terminal)
    {
        var (data, home) = (Path.Combine(terminal.Folder, "old", "data"), terminal.Folder);
        await PlainServer.InitialiseAsync(data, home);
        var socket = Path.Combine(home, "old.sock");
        await File.WriteAllLinesAsync(Path.Combine(home, "old.cnf"), ["[client]", "user=root", $"socket={socket}"]);
        var server = PlainServer.Run(home, [$"--datadir={data}", $"--socket={socket}", "--skip-networking", .. Flags]);
        await using var root = MysqlDriver.Local(socket, "root", "");
        await PlainServer.OpenAsync(root, server, home);
        foreach (var statement in Statements)
        {
            await root.ExecuteAsync(statement);
        }

        return new ForeignServer(server);
    }

    public async ValueTask DisposeAsync()
    {
        _server.Kill();
        await _server.WaitForExitAsync();
        _server.Dispose();
    }
}
