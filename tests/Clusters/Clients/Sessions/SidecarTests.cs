using System.Diagnostics;
using MySqlConnector;
using MySqlHa.Model;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using MySqlHa.Transport;
using Xunit;

namespace MySqlHa.Tests.Clusters.Sessions;

/// <summary>A proxy beside an application, which has only an address, the CA file and a token.</summary>
[Collection(AgentCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class SidecarTests : OwnCluster
{
    private const string Address = "127.0.0.200";
    private readonly List<Process> _proxies = [];

    private string Socket => Path.Combine(Home, "proxy.sock");

    [Fact]
    public async Task It_hides_a_frozen_and_a_lost_machine_and_is_replaced_without_an_error()
    {
        var leader = await StartNodesAsync(201, 202, 203);
        var reader = Start(Caller.Reader);
        Assert.Contains(
            "--role proxy", await reader.StandardError.ReadToEndAsync(TestContext.Current.CancellationToken), StringComparison.Ordinal);
        var first = await StartAsync();
        using var client = await OpenAsync();
        await client.DoAsync("CREATE DATABASE d", "CREATE TABLE d.t (id SERIAL, n INT)");
        await AssertLocalClientsAsync();

        var machine =
            LiveProcess.All().Where(p => p.Arguments.Any(a => a.Contains(leader.Directory + "/", StringComparison.Ordinal))).ToList();
        machine.ForEach(process => Signal.Send(process, Signal.Stop));
        await client.DoAsync("INSERT d.t (n) VALUES (1)");
        await leader.KillAsync();
        leader.Start();
        await leader.UntilAsync("it follows", async () => await leader.FollowersAsync() == 2, within: 180);

        _ = await StartAsync("--replace");
        var host = await client.AskAsync("SELECT @@bind_address");
        await Nodes.Single(n => n.Host == host).KillAsync();
        Assert.Equal("1 2", await client.AskAsync("INSERT d.t (n) VALUES (2)", "SELECT n FROM d.t ORDER BY id"));
        client.Dispose();
        await Eventually.HoldsAsync("the replaced proxy ends", () => first.HasExited);
        await AssertLocalClientsAsync();
    }

    [Fact]
    public async Task It_waits_for_a_single_server_that_restarts()
    {
        var node = await StartNodesAsync(204);
        (await StartAsync()).Kill(); // it leaves its socket file behind
        _ = await StartAsync();
        using RawClient blocker = await OpenAsync(), client = await OpenAsync();
        await blocker.DoAsync("CREATE DATABASE d", "CREATE TABLE d.t (id SERIAL, n INT)", "INSERT d.t VALUES (1, 0)", "BEGIN",
            "DELETE FROM d.t WHERE id = 1");
        var update = client.AskAsync("UPDATE d.t SET n = n + 1 WHERE id = 1");
        await node.UntilAsync("the update waits", async () =>
            await node.ReadAsync("SELECT ID FROM performance_schema.processlist WHERE STATE = 'updating'") is [_], within: 60);
        _ = await node.ReadAsync("CREATE TABLE d.later (id SERIAL)"); // only the binary log tells whose commit this is
        _ = Signal.Send(LiveProcess.All().Single(p => p.IsMysqldBelow(node.Data)), Signal.Kill);
        Assert.Equal(("", "error 1213", "1"), (await update, await blocker.AskAsync("COMMIT"), await client.AskAsync("SELECT n FROM d.t")));
    }

    public override async ValueTask DisposeAsync()
    {
        _proxies.ForEach(proxy => proxy.Kill());
        await base.DisposeAsync();
    }

    private async Task<AgentNode> StartNodesAsync(params int[] lasts)
    {
        var tokens = Path.Combine(Home, "tokens");
        await File.WriteAllLinesAsync(
            tokens, new[] { Caller.Proxy, Caller.Reader }.Select(role => TokenText.Line(role, role, $"mha_{role}")));
        AddNodes(lasts, $"api: {{tokens: {tokens}}}", "proxy: {sessions: false}", lasts.Length == 1 ? "topology: standalone" : "");
        await File.WriteAllTextAsync(Path.Combine(Home, "ca.pem"), RingKeys.Load(Nodes[0].KeyFile).AuthorityPem);
        return await StartAllAsync();
    }

    private Process Start(string role, params string[] flags)
    {
        var start = new ProcessStartInfo(Nodes[0].Program[0],
        [
            .. Nodes[0].Program.Skip(1),
            "proxy", "--address", Nodes[0].Host, "--ca", Path.Combine(Home, "ca.pem"), "--listen", Address,
            "--socket", Socket, "--leader-timeout", "100s", .. flags,
        ]);
        (start.RedirectStandardOutput, start.RedirectStandardError, start.Environment["MYSQLHA_TOKEN"]) = (true, true, $"mha_{role}");
        _proxies.Add(Process.Start(start)!);
        return _proxies[^1];
    }

    private async Task<Process> StartAsync(params string[] flags)
    {
        var proxy = Start(Caller.Proxy, flags);
        while (await proxy.StandardOutput.ReadLineAsync() is { } line)
        {
            if (line.Contains("listening", StringComparison.Ordinal))
            {
                return proxy;
            }
        }

        throw new InvalidOperationException(await proxy.StandardError.ReadToEndAsync());
    }

    private Task<RawClient> OpenAsync() =>
        RawClient.OpenAsync(Address, new SandboxStatus.Account(Nodes[0].Account().User, Nodes[0].Account().Password));

    private async Task AssertLocalClientsAsync()
    {
        foreach (var server in (string[])[$"{Socket};Protocol=Unix", $"{Address};Port={RawClient.Port}"])
        {
            var (user, password) = Nodes[0].Account();
            await using var connection = new MySqlConnection(
                $"Server={server};User={user};Password={password};SslMode=None;AllowPublicKeyRetrieval=true;Pooling=false");
            await connection.OpenAsync();
            Assert.True(await connection.PingAsync());
        }
    }
}
