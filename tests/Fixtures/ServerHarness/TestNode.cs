using System.Data.Common;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Replication;
using MySqlHa.Supervision;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Fixtures.ServerHarness;

/// <summary>
/// One real mysqld on a loopback address, as the agent runs it, and the agent's access to it. Disposal kills it and deletes its data.
/// </summary>
internal sealed class TestNode : IAsyncDisposable
{
    private TestNode(MysqldOptions options, RunningMysqld mysqld) =>
        (Options, Mysqld, Server) = (options, mysqld, new LocalServer(Access(options)));

    public MysqldOptions Options { get; set; }

    public RunningMysqld Mysqld { get; set; }

    public LocalServer Server { get; private set; }

    public static ServerAccess Access(MysqldOptions options) =>
        new(options.Socket, MysqldTemplate.Accounts.Agent.User, MysqldTemplate.Accounts.Agent.Password);

    /// <summary>The parameters for account maintenance on these servers.</summary>
    public static AccountOrder Order(string password) =>
        new(MysqldTemplate.Accounts, OwnsRoot: true, TrustsCreators: true, () => password, salt => $"salted {salt}");

    public static CancellationToken Within(double seconds) => new CancellationTokenSource(TimeSpan.FromSeconds(seconds)).Token;

    public static async Task<TestNode> StartAsync(MysqldTemplate template, int number, Func<MysqldOptions, MysqldOptions>? change = null)
    {
        var options = template.NodeOptions(number);
        options = change?.Invoke(options) ?? options;
        template.CopyTo(options);
        return await StartAsync(options);
    }

    /// <summary>Starts a node on an existing data directory.</summary>
    public static async Task<TestNode> StartAsync(MysqldOptions options)
    {
        var node = new TestNode(options, await MysqldProcess.StartAsync(options, Within(90)));
        _ = (await node.Server.TakeLockAsync(Within(60))).OrThrow();
        return node;
    }

    public IReadOnlySet<string> LoggedBranches(IReadOnlySet<string> branches, int enough) =>
        ErrantLog.Prepared(Options.DataDirectory, branches, enough, CancellationToken.None);

    public async Task KillAsync()
    {
        Mysqld.Kill();
        _ = await Mysqld.Exited.WaitAsync(Within(40));
    }

    /// <summary>Restarts mysqld and connects to it as a new agent.</summary>
    public async Task StartAgainAsync()
    {
        await Server.DisposeAsync();
        Mysqld = await MysqldProcess.StartAsync(Options, Within(90));
        Server = new LocalServer(Access(Options));
        _ = (await Server.TakeLockAsync(Within(60))).OrThrow();
    }

    public async Task LeadAsync(int acknowledgements)
    {
        _ = (await Server.PromoteAsync(new PromoteOrder(acknowledgements, () => Task.FromResult(true)), Within(40))).OrThrow();
        _ = (await Server.OpenToClientsAsync(() => true, Within(40))).OrThrow();
    }

    public FollowOrder OrderTo(TestNode source, bool acknowledge = true, bool readers = true) => new(
        source.Options.Host, source.Options.Port, MysqldTemplate.Accounts.Replication.User, MysqldTemplate.Accounts.Replication.Password,
        Options.Host, acknowledge, readers)
    { ConnectTimeout = TimeSpan.FromSeconds(5) };

    public async Task<Following> FollowAsync(TestNode source, bool acknowledge = true) =>
        (await Server.FollowAsync(OrderTo(source, acknowledge), Within(40))).OrThrow();

    public async Task<ServerStatus> StatusAsync() =>
        await Server.ProbeAsync(Within(40)) is ProbeOutcome.Answered answered
            ? answered.Status
            : throw new InvalidOperationException($"{Options.Host}: {await Server.ProbeAsync(Within(40))}");

    public Task<ServerStatus> UntilAsync(string what, Func<ServerStatus, bool> condition, double seconds = 30) =>
        Eventually.ReadAsync($"{Options.Host}: {what}", () => StatusAsync(), condition, seconds, every: TimeSpan.FromMilliseconds(5));

    public async Task<ServerStatus> UntilAsync(string what, Func<ServerStatus, Task<bool>> condition)
    {
        var last = await Eventually.ReadAsync($"{Options.Host}: {what}", LookAsync, look => look.Holds, seconds: 30, every: TimeSpan.Zero);
        return last.Status;

        async Task<(ServerStatus Status, bool Holds)> LookAsync()
        {
            var status = await StatusAsync();
            return (status, await condition(status));
        }
    }

    /// <summary>An application's connection: TCP, TLS, the ordinary account.</summary>
    public async Task<DbConnection> ClientAsync()
    {
        var connection = MysqlDriver.Remote(Options.Host, Options.Port, MysqldTemplate.Accounts.Application!.User,
            MysqldTemplate.Accounts.Application.Password);
        await MysqlDriver.OpenAsync(connection).WaitAsync(Within(40));
        return connection;
    }

    /// <summary>Runs statements as the application, with a timeout because an unacknowledged commit waits for ever.</summary>
    public Task ClientDoesAsync(params string[] statements)
    {
        return RunAsync().WaitAsync(TimeSpan.FromMinutes(4));

        async Task RunAsync()
        {
            await using var client = await ClientAsync();
            foreach (var statement in statements)
            {
                await client.ExecuteAsync(statement);
            }
        }
    }

    /// <summary>Runs a statement as the agent's account, which may set variables and stop threads.</summary>
    public async Task AgentDoesAsync(string statement)
    {
        await using var connection = await AgentAsync();
        await connection.ExecuteAsync(statement);
    }

    /// <summary>The agent's account, over the socket.</summary>
    public async Task<DbConnection> AgentAsync()
    {
        var connection = MysqlDriver.Local(Options.Socket, MysqldTemplate.Accounts.Agent.User, MysqldTemplate.Accounts.Agent.Password);
        await MysqlDriver.OpenAsync(connection).WaitAsync(Within(40));
        return connection;
    }

    /// <summary>Counts the prepared XA transactions that have no session. (XA RECOVER needs a privilege that the agent lacks.)</summary>
    public async Task<long> PreparedAsync()
    {
        await using var connection = await AgentAsync();
        return (await connection.RowAsync("SELECT COUNT(*) AS n FROM information_schema.INNODB_TRX WHERE trx_mysql_thread_id = 0"))
            .Number("n");
    }

    public async Task<string> ClientReadsAsync(string expression)
    {
        await using var client = await ClientAsync();
        return (await client.RowAsync($"SELECT (SELECT {expression}) AS value")).Text("value");
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        await Server.DisposeAsync();
        if (!MysqldTemplate.KeepsData)
        {
            Directory.Delete(Path.GetDirectoryName(Options.DataDirectory)!, recursive: true);
        }
    }
}
