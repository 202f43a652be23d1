using System.Collections.Immutable;
using System.Data.Common;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Tests.Fixtures.ServerHarness;
using Xunit;

namespace MySqlHa.Tests.Servers.ApplicationLeases;

/// <summary>A real mysqld without followers and with the election schema, shared by all election tests.</summary>
public sealed class ElectionServer : IAsyncLifetime
{
    public const string Name = "election server";

    private static readonly MysqlAccount Installer = MysqldTemplate.Accounts.Election!;
    private readonly MysqldTemplate _template = new();
    private TestNode? _node;
    private DbConnection? _client;

    public async ValueTask InitializeAsync()
    {
        _ = ThreadPool.SetMinThreads(128, 64); // the driver may block a thread for each candidate that waits
        await _template.InitializeAsync();
        _node = await TestNode.StartAsync(_template, number: 1);
        await _node.LeadAsync(0);
        await using var session = await SessionAsync();
        Assert.True(await session.InstallAsync());
        _client = await ConnectAsync();
    }

    public async ValueTask DisposeAsync()
    {
        if (_client is not null)
        {
            await _client.DisposeAsync();
        }

        if (_node is not null)
        {
            await _node.DisposeAsync();
        }

        await _template.DisposeAsync();
    }

    internal Task<ElectionSession> SessionAsync() =>
        ElectionSession.OpenAsync(_node!.Options.Host, _node.Options.Port, Installer.User, Installer.Password);

    /// <summary>Connects as an application, with only EXECUTE and SELECT.</summary>
    internal Task<DbConnection> ConnectAsync() => _node!.ClientAsync();

    internal DbConnection Application() => MysqlDriver.Remote(
        _node!.Options.Host, _node.Options.Port, MysqldTemplate.Accounts.Application!.User, MysqldTemplate.Accounts.Application.Password);

    /// <summary>Runs statements as the schema's owner, which may write the table. Used to simulate elapsed time and failovers.</summary>
    internal async Task RunAsOwnerAsync(params IEnumerable<string> statements)
    {
        await using var owner = MysqlDriver.Remote(_node!.Options.Host, _node.Options.Port, Installer.User, Installer.Password);
        await MysqlDriver.OpenAsync(owner);
        await owner.ExecuteAsync("USE mysqlha_election");
        foreach (var statement in statements)
        {
            await owner.ExecuteAsync(statement);
        }
    }

    internal Task RunAsOwnerAsync(string statement) => RunAsOwnerAsync([statement]);

    internal async Task<Row> CallAsync(string call) => await _client!.RowAsync($"CALL mysqlha_election.{call}");

    internal Task<ImmutableArray<Row>> QueryAsync(string sql) => _client!.QueryAsync(sql);

    /// <summary>Asserts that the SQL fails with the given SQLSTATE, and returns the error message.</summary>
    internal async Task<string> RefusedAsync(string sql, string state = "45000")
    {
        await using var connection = await ConnectAsync();
        var error = await Assert.ThrowsAnyAsync<DbException>(async () =>
        {
            foreach (var statement in sql.Split("; "))
            {
                await connection.ExecuteAsync(statement);
            }
        });
        Assert.Equal(state, error.SqlState);
        return error.Message;
    }
}

[CollectionDefinition(ElectionServer.Name)]
public sealed class ElectionCollection : ICollectionFixture<ElectionServer>;
