using MySqlHa.Tests.Fixtures.Applications;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Clusters.Applications;

/// <summary>The small applications of <c>programs/</c> and <c>Dotnet/</c>, which all write to two tables.</summary>
internal static class Shops
{
    private const string Schema =
        """
        CREATE DATABASE orders;
        CREATE TABLE orders.orders (shop VARCHAR(20), number BIGINT, PRIMARY KEY (shop, number));
        CREATE TABLE orders.items (shop VARCHAR(20), number BIGINT, what VARCHAR(20), PRIMARY KEY (shop, number));
        """;

    private static readonly Dictionary<string, string> Commands = new()
    {
        ["pymysql"] = "python3 programs/orders.py pymysql",
        ["MySQLdb"] = "python3 programs/orders.py MySQLdb",
        ["mysql.connector"] = "python3 programs/orders.py mysql.connector",
        ["mysqli"] = "php programs/mysqli.php",
        ["pdo"] = "php programs/pdo.php",
        ["ruby"] = "ruby programs/orders.rb",
        ["node"] = "node programs/orders.js",
        ["dotnet"] = $"dotnet '{Programs.Dotnet}' driver",
        ["efcore"] = $"dotnet '{Programs.Dotnet}' efcore",
    };

    /// <summary>Makes their tables.</summary>
    /// <returns>A terminal whose environment has the cluster's connection settings.</returns>
    public static async Task<Terminal> PrepareAsync(SandboxCluster cluster)
    {
        var terminal = ClusterTerminal.Of(cluster);
        _ = Directory.CreateSymbolicLink(
            Path.Combine(terminal.Folder, "programs"), Path.Combine(Repository.Root, "tests/Clusters/Clients/Applications/programs"));
        terminal["DB_HOSTS"] = string.Join(',', SandboxCluster.Numbers.Select(SandboxCluster.AddressOf));
        terminal["DB_PORT"] = "6446";
        terminal["DB_USER"] = cluster.Client!.User;
        terminal["DB_PASSWORD"] = cluster.Client.Password;
        terminal["DB_NAME"] = "orders";
        _ = await terminal.SqlAsync("app.cnf", Schema);
        return terminal;
    }

    public static WritingProgram Open(Terminal terminal, string shop) => new(terminal, shop, Commands[shop]);

    public static Task CloseAsync(Terminal terminal) => terminal.SqlAsync("app.cnf", "DROP DATABASE orders");
}
