using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Fixtures.ServerHarness;

/// <summary>The MySQL programs for tests: those that <c>tools/fetch-mysql</c> finds or downloads.</summary>
internal static class MysqldOnThisMachine
{
    public static string Mysqld => Programs.Tool("fetch-mysql --where")
        ?? throw new InvalidOperationException("These tests need MySQL 8.4 or 9.x. Run tools/fetch-mysql, or set MYSQLD=/path/to/mysqld.");

    public static string Mysqlbinlog => Find("mysqlbinlog");

    public static string Mysqldump => Find("mysqldump");

    public static string Mysql => Find("mysql");

    private static string Find(string program) =>
        Environment.GetEnvironmentVariable(program.ToUpperInvariant()) is { Length: > 0 } named ? named
        : Path.Combine(Path.GetDirectoryName(Mysqld)!, program) is var beside && File.Exists(beside) ? beside
        : Programs.OnPath(program) ?? throw new InvalidOperationException($"There is no {program}. Install MySQL's client programs.");
}
