using System.Data.Common;
using System.Text.Json;
using MySqlHa.Cli;
using MySqlHa.Connections;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.Repairs;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Stories;

/// <summary>What a new user does with a sandbox. The rows on each server are the judge.</summary>
/// <param name="sandbox">Runs a command of <c>./sandbox</c>.</param>
internal sealed class MainJob(Func<string[], Task<(int Exit, string Output, string Errors)>> sandbox)
{
    public const string WritersSchema = "mysqlha_drill";
    private const int Patience = 300;

    private SandboxStatus _status = null!;

    private string Leader => _status.Nodes[_status.LeaderNumber - 1].Address;

    public async Task ImportAndLoseLeaderAsync(WordPressDump dump)
    {
        _ = await RunAsync("import", dump.File);
        var answers = await UnderWritersAsync(() => RunAsync("kill-node", "leader", "--mysqld"));
        Assert.True(answers is { Truthful: true, Closed: 0 }, $"{answers}");
        await AssertAllHaveAsync(WordPressDump.Schema, dump.Contents);
    }

    /// <summary>Clients that never retry write through port 6450, from before a change until another node leads.</summary>
    public async Task<SessionAnswers> UnderWritersAsync(Func<Task> change)
    {
        await UntilHealthyAsync();
        var former = Leader;
        await using var writers = new SessionDrillClients(
            [.. _status.Nodes.Select(node => (node.Address, node.MysqlPort))], 6450, _status.Client!.User, _status.Client.Password, 12)
        {
            Interval = TimeSpan.FromMilliseconds(300),
        };
        await writers.PrepareAsync((Leader, 3306));
        writers.Start();
        await UntilMoreRowsAsync();
        await change();
        await UntilHealthyAsync(notLeader: former);
        await UntilMoreRowsAsync();
        await writers.StopAsync();
        await AssertAllHaveAsync(WritersSchema, await ContentsAsync(WritersSchema));
        return await writers.CompareAsync((Leader, 3306));
    }

    /// <summary>What the leader holds.</summary>
    public async Task<List<string>> ContentsAsync(string schema)
    {
        await UntilHealthyAsync();
        await using var connection = await ConnectAsync(Leader);
        return await SchemaContents.ReadAsync(connection, schema);
    }

    public async Task AssertAllHaveAsync(string schema, IReadOnlyList<string> contents)
    {
        await UntilHealthyAsync();
        await using var leader = await ConnectAsync(Leader);
        var executed = (await leader.RowAsync("SELECT @@gtid_executed")).First;
        foreach (var node in _status.Nodes)
        {
            await using var connection = await ConnectAsync(node.Address);
            await connection.ExecuteAsync($"DO WAIT_FOR_EXECUTED_GTID_SET('{executed}', {Patience})");
            Assert.Equal(contents, await SchemaContents.ReadAsync(connection, schema));
        }
    }

    public async Task<string> RunAsync(params string[] words)
    {
        var (exit, output, errors) = await sandbox(words);
        Assert.True(exit == 0, $"./sandbox {string.Join(' ', words)} ended with {exit}: {output}{errors}");
        return output;
    }

    public static Task UntilAsync(string what, Func<Task<bool>> condition) =>
        Eventually.HoldsAsync(what, condition, Patience, every: TimeSpan.FromSeconds(1));

    private Task UntilHealthyAsync(string? notLeader = null) => UntilAsync("a leader and two healthy followers", async () =>
    {
        _status = JsonSerializer.Deserialize<SandboxStatus>((await sandbox(["status", "--json"])).Output, JsonSerializerOptions.Web)!;
        return _status.Whole && Leader != notLeader;
    });

    private async Task UntilMoreRowsAsync()
    {
        await using var connection = await ConnectAsync(Leader);
        var before = await CountAsync();
        await UntilAsync("the writers add rows", async () => await CountAsync() > before + 50);

        async Task<long> CountAsync() => (await connection.RowAsync($"SELECT COUNT(*) AS n FROM {WritersSchema}.probe")).Number("n");
    }

    private Task<DbConnection> ConnectAsync(string host) =>
        SqlClient.OpenAsync(MysqlDriver.Remote(host, 3306, _status.Client!.User, _status.Client.Password), within: 30);
}
