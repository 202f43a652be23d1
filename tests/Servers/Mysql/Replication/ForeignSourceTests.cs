using MySqlHa.Connections;
using MySqlHa.Replication;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using MySqlHa.Transport;
using Xunit;

namespace MySqlHa.Tests.Servers.Replication;

/// <summary>A real mysqld replicates and clones from a server that only claims to be a member.</summary>
[Trait(Tier.Name, Tier.Full)]
public sealed class ForeignSourceTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    [Fact]
    public async Task A_receiver_and_a_clone_send_no_password_to_a_server_with_a_foreign_certificate()
    {
        await using var node = await TestNode.StartAsync(template, 1);
        await using var foreign = new FalseMember();
        await using var elsewhere = new FalseMember("10.0.0.99");
        var check = new PeerCheck(Path.Combine(node.Options.RunDirectory, "members.pem"), VerifiesAddress: true);
        await File.WriteAllTextAsync(check.AuthorityFile, RingKey.Create("cluster").AuthorityPem + elsewhere.Key.AuthorityPem);

        Assert.False(await foreign.GetsLoginAsync(() => CloneAsync(check)));
        Assert.False(await elsewhere.GetsLoginAsync(() => FollowAsync(elsewhere, check)));
        Assert.False(await foreign.GetsLoginAsync(() => FollowAsync(foreign, check)));
        Assert.Equal(0, foreign.Logins + elsewhere.Logins);

        // The receiver reads the file at each attempt, so a new authority needs no statement.
        await File.WriteAllTextAsync(check.AuthorityFile, foreign.Key.AuthorityPem);
        await Eventually.HoldsAsync("the receiver logs in", () => foreign.Logins > 0);

        Assert.True(await IsReceiverLeftAsync(check));
        Assert.False(await IsReceiverLeftAsync(PeerCheck.None));
        Assert.True(await foreign.GetsLoginAsync(() => CloneAsync(check)));
        Assert.True(await elsewhere.GetsLoginAsync(() => FollowAsync(elsewhere, PeerCheck.None)));

        async Task FollowAsync(FalseMember source, PeerCheck by)
        {
            var order = node.OrderTo(node) with { Host = FalseMember.Host, Port = source.Port, Check = by, ConnectTimeout = default };
            _ = (await node.Server.FollowAsync(order, TestNode.Within(40))).OrThrow();
        }

        async Task CloneAsync(PeerCheck by)
        {
            var order = new CloneOrder(FalseMember.Host, foreign.Port, "clone", "secret") { Check = by };
            var outcome = await node.Server.CloneAsync(order, new Progress<CloneProgress>(), TestNode.Within(40));
            _ = Assert.IsType<Outcome<Nothing>.Failed>(outcome);
            Assert.False(node.Server.CloneDroppedData);
        }

        async Task<bool> IsReceiverLeftAsync(PeerCheck wanted)
        {
            var access = TestNode.Access(node.Options);
            Assert.True((await wanted.StopOtherAsync(access, FalseMember.Host, foreign.Port, false, TestNode.Within(40))).OrThrow());
            return (await node.StatusAsync()).Receiver.State == ReplicationState.Connecting;
        }
    }
}
