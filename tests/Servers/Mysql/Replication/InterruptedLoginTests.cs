using System.Net;
using System.Net.Sockets;
using MySqlHa.Connections;
using MySqlHa.Replication;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Servers.Harness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Replication;

/// <summary>A new leader locks clients out while a follower logs in. MySQL disconnects every session that has not logged in yet.</summary>
[Trait(Tier.Name, Tier.Full)]
public sealed class InterruptedLoginTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    private const string ReceiverThread = "SELECT THREAD_ID AS id FROM performance_schema.threads WHERE NAME = 'thread/sql/replica_io'";

    /// <summary>MySQL's own attempt, a second later, would be made by the same thread.</summary>
    [Fact]
    public async Task A_follower_repeats_an_interrupted_login_at_once()
    {
        await using var nodes = await TestNodes.StartAsync(template, 2);
        var (leader, follower) = (nodes[0], nodes[1]);
        await leader.LeadAsync(acknowledgements: 0);
        await using var agent = await follower.AgentAsync();
        foreach (var passed in new[] { 0, 1 }) // before and within the TLS handshake
        {
            using var listener = new TcpListener(IPAddress.Parse(leader.Options.Host), 0);
            listener.Start();
            var order = follower.OrderTo(leader) with { Port = ((IPEndPoint)listener.LocalEndpoint).Port };
            _ = (await leader.Server.SetAcknowledgementsAsync(1, TestNode.Within(40))).OrThrow();
            var following = follower.Server.FollowAsync(order, TestNode.Within(40));

            using var first = await RelayedLogin.AcceptAsync(listener, leader);
            await first.HoldAfterAsync(passed);
            var interrupted = (await agent.RowAsync(ReceiverThread)).Number("id");
            await leader.AgentDoesAsync(Statements.CloseToClients);
            await first.PassDisconnectAsync();
            using var second = await RelayedLogin.AcceptAsync(listener, leader);
            second.PassAll();

            var outcome = (await following).OrThrow();
            Assert.Equal(ReplicationState.On, outcome.Receiver.State);
            Assert.True(outcome.Acknowledging);
            Assert.NotEqual(interrupted, (await agent.RowAsync(ReceiverThread)).Number("id"));
            _ = (await leader.Server.OpenToClientsAsync(() => true, TestNode.Within(40))).OrThrow();
            await leader.ClientDoesAsync($"CREATE DATABASE acknowledged{passed}");
            _ = (await follower.Server.PromiseAsync(TestNode.Within(40))).OrThrow();
        }
    }

    [Fact]
    public async Task A_follower_does_not_repeat_the_login_after_its_permission_has_ended()
    {
        await using var nodes = await TestNodes.StartAsync(template, 1);
        var follower = nodes[0];
        using var listener = new TcpListener(IPAddress.Parse(follower.Options.Host), 0);
        listener.Start();
        using var permission = new CancellationTokenSource();
        var order = follower.OrderTo(follower, readers: false) with
        {
            Port = ((IPEndPoint)listener.LocalEndpoint).Port,
            StillAllowed = () => !permission.IsCancellationRequested,
        };
        var following = follower.Server.FollowAsync(order, TestNode.Within(40));

        using (await listener.AcceptSocketAsync(TestNode.Within(40)))
        {
            await permission.CancelAsync();
        }

        var refused = Assert.IsType<Outcome<Following>.Refused>(await following);
        Assert.Equal(RefusalReason.NoLongerAllowed, refused.Refusal.Reason);
        Assert.Equal(ReplicationState.Off, (await follower.StatusAsync()).Receiver.State);
    }

    /// <summary>A receiver's connection, forwarded to its source.</summary>
    private sealed class RelayedLogin(TcpClient receiver, TcpClient source) : IDisposable
    {
        private readonly Task _answers = source.GetStream().CopyToAsync(receiver.GetStream());

        public static async Task<RelayedLogin> AcceptAsync(TcpListener listener, TestNode leader)
        {
            var receiver = await listener.AcceptTcpClientAsync(TestNode.Within(40));
            var source = new TcpClient(new IPEndPoint(((IPEndPoint)receiver.Client.RemoteEndPoint!).Address, 0));
            await source.ConnectAsync(leader.Options.Host, leader.Options.Port);
            return new RelayedLogin(receiver, source);
        }

        /// <summary>Forwards this many messages of the receiver, and keeps the next one.</summary>
        public async Task HoldAfterAsync(int messages)
        {
            var buffer = new byte[1 << 16];
            for (var message = 0; message < messages; message++)
            {
                var length = await receiver.GetStream().ReadAsync(buffer, TestNode.Within(40));
                await source.GetStream().WriteAsync(buffer.AsMemory(0, length));
            }

            Assert.NotEqual(0, await receiver.GetStream().ReadAsync(buffer, TestNode.Within(40)));
        }

        public void PassAll() => _ = receiver.GetStream().CopyToAsync(source.GetStream());

        /// <summary>Waits less than the source's connect_timeout, which would end the login too.</summary>
        public async Task PassDisconnectAsync()
        {
            await _answers.WaitAsync(TestNode.Within(5));
            Dispose();
        }

        public void Dispose()
        {
            receiver.Dispose();
            source.Dispose();
        }
    }
}
