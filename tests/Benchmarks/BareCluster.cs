using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Machines.Hosts;
using MySqlHa.Supervision;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.ServerHarness;

namespace MySqlHa.Tests.Benchmarks;

/// <summary>
/// Servers without an agent. They use the agent's mysqld settings, including durability and memory, but accept clients from the start.
/// </summary>
internal abstract class BareCluster(BenchmarkNetwork network, string home) : BenchmarkedCluster(network, home)
{
    private const string User = "app";
    private const string Admin = "admin";

    /// <summary>Of all accounts. Other machines may be reachable by anyone.</summary>
    protected static string Password { get; } = $"{Guid.NewGuid():N}";

    /// <summary>Additional my.cnf lines for this kind of cluster.</summary>
    protected abstract IEnumerable<string> Settings(int node);

    /// <summary>Creates missing data directories, writes the settings, starts all servers and waits until they respond.</summary>
    protected async Task StartServersAsync()
    {
        foreach (var node in Nodes)
        {
            var options = Options(node);
            RunFolder.Make(options);
            if (!Directory.Exists(options.DataDirectory))
            {
                _ = await Shell.MustAsync("cp", "-a", "--reflink=auto", await TemplateAsync(), options.DataDirectory);
                File.Delete(Path.Combine(options.DataDirectory, "auto.cnf"));
            }

            var settings = Settings(node).Prepend("offline_mode = OFF").Append(Pool is null ? "" : $"innodb_buffer_pool_size = {Pool}")
                .Select(line => line + "\n");
            await File.WriteAllTextAsync(ConfigFile(node), MysqldSettings.Render(options) + string.Concat(settings));
            await Network.SendAsync(node, Folder(node));
            StartMysqld(node);
        }

        foreach (var node in Nodes)
        {
            await UntilAsync($"mysqld of {BenchmarkNetwork.Host(node)} answers", within: 60, async () =>
            {
                await using var root = await RootAsync(node);
                return true;
            });
        }
    }

    protected void StartMysqld(int node)
    {
        var options = Options(node);
        // The lock file names the killed process, whose pid may have been reused.
        File.Delete(options.Socket);
        File.Delete(options.Socket + ".lock");
        string[] program = [options.Command, $"--defaults-file={ConfigFile(node)}", $"--datadir={options.DataDirectory}"];
        Network.Start(node, Path.Combine(Folder(node), "mysqld.out"), program);
    }

    /// <summary>Opens a connection with all rights, over the server's socket if that is on this machine.</summary>
    protected Task<DbConnection> RootAsync(int node) => SqlClient.OpenAsync(
        Network is SshHosts
            ? MysqlDriver.Remote(BenchmarkNetwork.Address(node), 3306, Admin, Password)
            : MysqlDriver.Local(Options(node).Socket, "root", ""),
        within: 2);

    protected override DbConnection Application(int node) =>
        MysqlDriver.Remote(BenchmarkNetwork.Address(node), 3306, User, Password);

    private string ConfigFile(int node) => Path.Combine(Folder(node), "my.cnf");

    private MysqldOptions Options(int node) => new()
    {
        Command = MysqldOnThisMachine.Mysqld,
        DataDirectory = Path.Combine(Folder(node), "data"),
        RunDirectory = Path.Combine(Folder(node), "run"),
        ErrorLog = Path.Combine(Folder(node), "mysqld.log"),
        Host = BenchmarkNetwork.Address(node),
        Port = 3306,
        ServerId = (uint)node,
        ReplicaNetTimeoutSeconds = 2,
    };

    /// <summary>A fresh data directory with the accounts and an empty binary log, which is copied for each node.</summary>
    private async Task<string> TemplateAsync()
    {
        var template = Path.Combine(Home, "template");
        if (!Directory.Exists(template))
        {
            await PlainServer.MakeAsync(
                template,
                Home,
                [],
                kill: false,
                $"CREATE USER {User}@'%' IDENTIFIED BY '{Password}'",
                $"GRANT ALL ON t.* TO {User}@'%'",
                $"CREATE USER {Admin}@'%' IDENTIFIED BY '{Password}'",
                $"GRANT ALL ON *.* TO {Admin}@'%'",
                $"CREATE USER {GroupReplication.Recovery}@'%' IDENTIFIED BY '{Password}'",
                "GRANT REPLICATION SLAVE, CONNECTION_ADMIN, BACKUP_ADMIN, GROUP_REPLICATION_STREAM ON *.*"
                    + $" TO {GroupReplication.Recovery}@'%'",
                "RESET BINARY LOGS AND GTIDS");
        }

        return template;
    }
}
