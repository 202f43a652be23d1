using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Runtime;
using MySqlHa.Supervision;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Fixtures.ServerHarness;

/// <summary>
/// A folder and a block of loopback addresses for the servers of one test class, so that classes can run side by side. Each server starts
/// from a copy of one data directory, which is initialised once for all classes.
/// </summary>
public sealed class MysqldTemplate : IAsyncLifetime
{
    public static readonly ClusterAccounts Accounts = new(
        new MysqlAccount("mysqlha_agent", @"agent's \ pass"),
        new MysqlAccount("mysqlha_repl", "repl's"),
        new MysqlAccount("mysqlha_clone", "clone's"),
        new MysqlAccount("app", "app's"),
        new MysqlAccount("mysqlha_election", "election's"));

    private static readonly Lazy<Task<MysqldOptions>> Original = new(CreateOriginalAsync);
    private static int _blocks;

    /// <summary>To examine a failure, the servers' files and logs stay.</summary>
    internal static bool KeepsData => Environment.GetEnvironmentVariable("KEEP_DATA") is not null;

    public string Root { get; } = Path.Combine(Path.GetTempPath(), $"ha{Random.Shared.Next():x8}");

    /// <summary>The first three numbers of the addresses.</summary>
    public string Block { get; } = $"127.41.{Interlocked.Increment(ref _blocks)}";

    /// <summary>
    /// The options with which the template was initialised. They are kept because tests must see the agent's mark in the data directory.
    /// </summary>
    internal MysqldOptions Options { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        PoolThreads.AllowBlocking(); // as in an agent: each probe of a frozen server blocks a thread
        Options = await Original.Value;
    }

    public ValueTask DisposeAsync()
    {
        if (Directory.Exists(Root) && !KeepsData)
        {
            Directory.Delete(Root, recursive: true);
        }

        return ValueTask.CompletedTask;
    }

    internal MysqldOptions NodeOptions(int number) => new()
    {
        Command = MysqldOnThisMachine.Mysqld,
        DataDirectory = Path.Combine(Root, $"{number}", "data"),
        RunDirectory = Path.Combine(Root, $"{number}", "run"),
        ErrorLog = Path.Combine(Root, $"{number}", "mysqld.log"),
        Host = $"{Block}.{number}",
        Port = 3306,
        ServerId = (uint)number + 1,
        ReplicaNetTimeoutSeconds = 2,
    };

    internal void CopyTo(MysqldOptions options)
    {
        if (Directory.Exists(options.DataDirectory))
        {
            // A failed test left this directory behind, which must not fail the current test.
            Directory.Delete(options.DataDirectory, recursive: true);
        }

        _ = Directory.CreateDirectory(Path.GetDirectoryName(options.DataDirectory)!);
        _ = new ProgramCall("cp", "-a", "--reflink=auto", Options.DataDirectory, options.DataDirectory).Run();
        DataDirectory.ForgetServerUuid(options.DataDirectory);
    }

    private static async Task<MysqldOptions> CreateOriginalAsync()
    {
        var home = new MysqldTemplate();
        AppDomain.CurrentDomain.ProcessExit += (_, _) => home.DisposeAsync().AsTask().Wait();
        var accounts = BootstrapSql.Render(Accounts)
            + "GRANT TRANSACTION_GTID_TAG, SESSION_VARIABLES_ADMIN, BACKUP_ADMIN, RELOAD ON *.* TO 'app'@'%';\n";
        await MysqldProcess.InitialiseAsync(home.NodeOptions(0), accounts, CancellationToken.None);
        return home.NodeOptions(0);
    }
}
