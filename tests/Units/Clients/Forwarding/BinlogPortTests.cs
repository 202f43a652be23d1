using System.Net;
using System.Net.Sockets;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using MySqlHa.Forwarding;
using MySqlHa.Model;
using MySqlHa.Sessions;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Forwarding;

/// <summary>The port for readers of the binary log, which never leads to the leader.</summary>
public sealed class BinlogPortTests : ProxyFixture, IDisposable
{
    private readonly List<Socket> _listeners = [];

    public void Dispose() => _listeners.ForEach(listener => listener.Dispose());

    [Fact]
    public async Task Without_a_follower_a_reader_is_refused_and_does_not_reach_the_leader()
    {
        var leader = Server('a');
        var proxy = StartBeside(leader, Options with { Timeout = TimeSpan.FromMilliseconds(300) });
        proxy.Follow(To(leader));

        using var reader = await ProxyClient.ConnectAsync(proxy.BinlogPort!.Value);

        Assert.Contains("no follower for 0.3 s", Encoding.ASCII.GetString(await reader.ReadToEndAsync()), StringComparison.Ordinal);
        Assert.Equal(0, leader.Accepted);
    }

    [Fact]
    public async Task A_reader_leaves_a_promoted_follower_although_its_own_proxy_knows_nothing_of_that()
    {
        var (leader, follower) = (Server('a'), Server('b'));
        var (outdated, ofFollower) = (StartBeside(leader, Options), StartBeside(follower, Options));
        outdated.Follow(To(leader) with { BinlogSources = [AgentOf(follower, ofFollower)] });
        ofFollower.Follow(To(leader) with { BinlogSources = [follower.Target] });
        using var reader = await ProxyClient.ConnectAsync(outdated.BinlogPort!.Value);
        Assert.Equal("b", await reader.ReadGreetingAsync());
        Assert.Equal("event", await reader.AskAsync("event"));

        ofFollower.Follow(To(follower, epoch: 2));

        Assert.Empty(await reader.ReadToEndAsync());
    }

    [Fact]
    public async Task No_byte_passes_once_the_lease_runs_even_before_the_routes_name_the_promotion()
    {
        var promoted = new TaskCompletionSource();
        var (leader, other) = (Server('a'), Server('c'));
        var own = Server('b', async (socket, cancellation) =>
        {
            await promoted.Task.WaitAsync(cancellation);
            await GreetingServer.SendAllAsync(socket, "unacknowledged"u8.ToArray(), cancellation);
        });
        var proxy = StartBeside(own, Options, leaseRuns: () => promoted.Task.IsCompleted);
        proxy.Follow(To(leader) with { BinlogSources = [own.Target, other.Target] });
        using var reader = await ProxyClient.ConnectAsync(proxy.BinlogPort!.Value);
        Assert.Equal("b", await reader.ReadGreetingAsync());

        promoted.SetResult();

        Assert.Empty(await reader.ReadToEndAsync());
        using var again = await ProxyClient.ConnectAsync(proxy.BinlogPort!.Value);
        Assert.Equal("c", await again.ReadGreetingAsync());
    }

    [Fact]
    public async Task A_reader_stays_with_its_follower_when_another_node_is_promoted()
    {
        var (old, own, next) = (Server('a'), Server('b'), Server('c'));
        var proxy = StartBeside(own, Options);
        proxy.Follow(To(old) with { BinlogSources = [own.Target, next.Target] });
        using var reader = await ProxyClient.ConnectAsync(proxy.BinlogPort!.Value);
        Assert.Equal("b", await reader.ReadGreetingAsync());

        proxy.Follow(To(next, epoch: 2) with { BinlogSources = [own.Target] });

        Assert.Equal("event", await reader.AskAsync("event"));
    }

    [Fact]
    public async Task Two_followers_that_prefer_each_other_forward_a_reader_at_most_once()
    {
        var (a, b) = (Server('a'), Server('b'));
        var (first, second) = (StartBeside(a, Options), StartBeside(b, Options));
        first.Follow(ClientRoutes.None with { BinlogSources = [AgentOf(b, second), a.Target] });
        second.Follow(ClientRoutes.None with { BinlogSources = [AgentOf(a, first), b.Target] });
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Parse("127.0.0.99"), 0));

        await socket.ConnectAsync(IPAddress.Loopback, first.BinlogPort!.Value);

        await Eventually.HoldsAsync("the other follower has the reader", () => b.Accepted == 1);
        Assert.Equal((0, 1L, 1L), (a.Accepted, first.View().Binlog!.Accepted, second.View().Binlog!.Accepted));
    }

    [Fact]
    public async Task Two_nodes_that_forward_to_each_other_refuse_the_reader()
    {
        var (a, b) = (Server('a'), Server('b'));
        var options = Options with { MostBinlogReaders = 5 };
        var (first, second) = (StartBeside(a, options), StartBeside(b, options));
        first.Follow(ClientRoutes.None with { BinlogSources = [AgentOf(b, second)] });
        second.Follow(ClientRoutes.None with { BinlogSources = [AgentOf(a, first)] });

        using var reader = await ProxyClient.ConnectAsync(first.BinlogPort!.Value);

        Assert.Contains("its maximum of 5 clients", Encoding.ASCII.GetString(await reader.ReadToEndAsync()), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_other_ports_serve_if_this_one_is_taken()
    {
        var leader = Server('a');
        var taken = ClientProxy.ListenForBinlog(IPAddress.Loopback.ToString(), leader.Port, NullLogger.Instance);
        var proxy = Start(Options with { BinlogListener = taken });
        proxy.Follow(To(leader));

        using var writer = await ProxyClient.ConnectAsync(proxy.ReadWritePort);

        Assert.Equal("a", await writer.ReadGreetingAsync());
        Assert.Null(proxy.View().Binlog);
    }

    [Fact]
    public async Task A_reader_that_connects_during_a_restart_of_the_agent_is_served_by_the_next_one()
    {
        var (leader, follower) = (Server('a'), Server('b'));
        var control = new ProxyControl(Guid.NewGuid().ToString());
        using var keeper = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        keeper.Bind(control.Address);
        keeper.Listen();
        using var stopping = new CancellationTokenSource();
        var keeping = control.ServeAsync([keeper], "", stopping.Token);
        ProxyOptions again;
        int port;
        using (var listener = ClientProxy.ListenForBinlog(Options.Host, 0, NullLogger.Instance))
        using (var before = ClientProxy.Start(Options with { BinlogListener = listener }, NullLogger.Instance))
        {
            again = Options with { ReadWritePort = before.ReadWritePort, ReadOnlyPort = before.ReadOnlyPort };
            port = before.BinlogPort!.Value;
            control.Deposit(before.Listeners);
        }

        using var reader = await ProxyClient.ConnectAsync(port);
        var kept = control.Withdraw();
        using var binlog = ClientProxy.ListenForBinlog(Options.Host, port, NullLogger.Instance, kept);
        using var after = ClientProxy.Start(
            again with { Self = follower.Id, BinlogListener = binlog, LeaseRuns = () => false }, NullLogger.Instance, kept);
        after.Follow(To(leader) with { BinlogSources = [follower.Target] });

        Assert.Equal("b", await reader.ReadGreetingAsync());
        Assert.Equal(kept, after.Listeners);
        await stopping.CancelAsync();
        await keeping;
    }

    private static RouteTarget AgentOf(GreetingServer server, ClientProxy proxy) => server.Target with { Port = proxy.BinlogPort!.Value };

    private ClientProxy StartBeside(GreetingServer own, ProxyOptions options, Func<bool>? leaseRuns = null)
    {
        var listener = ClientProxy.ListenForBinlog(options.Host, 0, NullLogger.Instance)!;
        _listeners.Add(listener);
        return Start(options with { Self = own.Id, BinlogListener = listener, LeaseRuns = leaseRuns ?? (() => false) });
    }
}
