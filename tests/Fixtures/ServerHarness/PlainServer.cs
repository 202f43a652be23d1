using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;
using MySqlHa.Connections;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Fixtures.ServerHarness;

/// <summary>A MySQL server that is created and run without an agent.</summary>
internal static class PlainServer
{
    /// <summary>Creates a data directory, runs statements as root, and shuts the server down cleanly or kills it.</summary>
    public static async Task MakeAsync(string directory, string home, string[] flags, bool kill, params string[] statements)
    {
        await InitialiseAsync(directory, home);
        await ServeAsync(directory, home, flags, kill, statements);
    }

    /// <summary>Creates an empty data directory in which root has no password.</summary>
    public static async Task InitialiseAsync(string directory, string home)
    {
        _ = Directory.CreateDirectory(Path.GetDirectoryName(directory)!);
        using var making = Run(home, $"--datadir={directory}", "--initialize-insecure");
        await WaitForExitAsync(making, home);
    }

    public static async Task ServeAsync(string directory, string home, string[] flags, bool kill, params string[] statements)
    {
        var socket = Path.Combine(home, "plain.sock");
        File.Delete(socket);
        File.Delete(socket + ".lock");
        using var server = Run(
            home, [$"--datadir={directory}", "--skip-networking", $"--socket={socket}", $"--pid-file={home}/plain.pid", .. flags]);
        await using (var root = MysqlDriver.Local(socket, "root", ""))
        {
            await OpenAsync(root, server, home);
            foreach (var statement in statements)
            {
                await root.ExecuteAsync(statement);
            }

            if (kill)
            {
                server.Kill();
            }
            else
            {
                await root.ExecuteAsync("SHUTDOWN");
            }
        }

        await server.WaitForExitAsync(TestNode.Within(30));
    }

    /// <summary>Starts a server with its socket in <paramref name="home"/>. The caller must stop it.</summary>
    public static Process Run(string home, params string[] arguments)
    {
        string[] all =
        [
            "--no-defaults", "--user=root", "--mysqlx=OFF", "--innodb-buffer-pool-size=16M", $"--log-error={home}/plain.err", .. arguments,
        ];
        return Process.Start(MysqldOnThisMachine.Mysqld, Environment.UserName == "root" ? all : all.Where(a => a != "--user=root"));
    }

    /// <summary>Lists the name, content hash and modification time of every entry in a directory, to detect any change.</summary>
    public static string Fingerprint(string directory)
    {
        var text = new StringBuilder();
        foreach (var path in Directory.EnumerateFileSystemEntries(directory, "*", SearchOption.AllDirectories)
            .Order(StringComparer.Ordinal))
        {
            var hash = File.Exists(path) ? Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(path))) : "directory";
            _ = text.Append(Path.GetRelativePath(directory, path)).Append(' ').Append(hash).Append(' ')
                .Append(File.GetLastWriteTimeUtc(path).Ticks).Append('\n');
        }

        return text.ToString();
    }

    /// <summary>Waits until a server that was just started lets this connection in.</summary>
    public static async Task OpenAsync(System.Data.Common.DbConnection connection, Process server, string home)
    {
        await Eventually.HoldsAsync("mysqld accepts a client", TryOpenAsync, seconds: 60, TimeSpan.FromMilliseconds(50), explain: LogAsync);

        async Task<bool> TryOpenAsync()
        {
            try
            {
                await MysqlDriver.OpenAsync(connection);
                return true;
            }
            catch (Exception e) when (e is System.Data.Common.DbException or IOException or System.Net.Sockets.SocketException)
            {
                if (server.HasExited)
                {
                    Assert.Fail($"mysqld has ended: {await LogAsync()}");
                }

                return false;
            }
        }

        Task<string> LogAsync() => File.ReadAllTextAsync($"{home}/plain.err");
    }

    private static async Task WaitForExitAsync(Process server, string home)
    {
        await server.WaitForExitAsync(TestNode.Within(60));
        Assert.True(server.ExitCode == 0, await File.ReadAllTextAsync($"{home}/plain.err"));
    }
}
