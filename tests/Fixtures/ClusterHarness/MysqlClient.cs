using System.Globalization;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Fixtures.ClusterHarness;

/// <summary>Runs MySQL's own client, so that a node's rows reach the checker without passing through the agent's code.</summary>
internal static class MysqlClient
{
    private static readonly string Program = Path.Combine(Path.GetDirectoryName(MysqldOnThisMachine.Mysqld)!, "mysql");

    /// <summary>The writers' table as a node holds it.</summary>
    public static async Task<HeldRows> HeldRowsAsync(int node, string host, string user, string password)
    {
        var rows = await LinesAsync(host, user, password, "SELECT n, id FROM t.probe ORDER BY n");
        var checksum = await LinesAsync(host, user, password, "CHECKSUM TABLE t.probe EXTENDED");
        return new HeldRows(
            node,
            [.. rows.Select(r => r.Split('\t')).Select(f => (Number(f[0]), Number(f[1])))],
            checksum.Single().Split('\t')[1]);
    }

    private static long Number(string text) => long.Parse(text, CultureInfo.InvariantCulture);

    /// <summary>Returns a statement's output. Throws <see cref="IOException"/> with the client's error text if it fails.</summary>
    /// <param name="authority">The PEM file for verifying the server and its name, or null to skip verification.</param>
    public static async Task<IReadOnlyList<string>> LinesAsync(
        string host, string user, string password, string sql, int port = 3306, string? authority = null)
    {
        var file = Path.GetTempFileName(); // mode 0600; keeps the password out of the arguments
        try
        {
            await File.WriteAllTextAsync(
                file, $"[client]\nuser={user}\npassword=\"{password}\"\nhost={host}\nport={port}\nprotocol=tcp\n"
                    + (authority is null ? "ssl-mode=REQUIRED\n" : $"ssl-mode=VERIFY_IDENTITY\nssl-ca={authority}\n"));
            string[] words = [$"--defaults-file={file}", "--batch", "--skip-column-names", "--connect-timeout=5", "-e", sql];
            var (exit, printed, errors) = await new ProgramCall(Program, words).TryAsync();
            return exit == 0
                ? printed.Split('\n', StringSplitOptions.RemoveEmptyEntries)
                : throw new IOException($"{host}:{port}: {errors}");
        }
        finally
        {
            File.Delete(file);
        }
    }
}
