using System.Collections.Immutable;
using System.Data.Common;
using MySqlHa.Administration;
using MySqlHa.Replication;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Replication;

/// <summary>A server whose clients have exhausted max_connections.</summary>
[Trait(Tier.Name, Tier.Full)]
public sealed class TakenConnectionsTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    /// <summary>
    /// Readers hold all connections of a follower when it is promoted. Its own follower uses the one that MySQL reserves for
    /// administrators.
    /// </summary>
    [Fact]
    public async Task A_new_leader_whose_connections_are_all_taken_is_acknowledged()
    {
        await using var leader = await TestNode.StartAsync(
            template, 1, o => o with { Settings = ImmutableSortedDictionary.CreateRange([KeyValuePair.Create("max_connections", "12")]) });
        await using var follower = await TestNode.StartAsync(template, 2);
        _ = (await leader.Server.OpenToClientsAsync(() => true, TestNode.Within(40))).OrThrow();
        _ = await leader.StatusAsync();
        var readers = new List<DbConnection>();
        try
        {
            while (await TryConnectAsync(leader) is { } reader)
            {
                readers.Add(reader);
            }

            Assert.NotEmpty(readers);
            _ = (await leader.Server.PromoteAsync(new PromoteOrder(1, () => Task.FromResult(true)), TestNode.Within(40))).OrThrow();
            var marker = leader.Server.MarkerAsync(1, TestNode.Within(40));
            _ = await leader.UntilAsync("the marker waits", s => s.SemiSync.WaitSessions == 1);
            var following = (await follower.Server.FollowAsync(follower.OrderTo(leader), TestNode.Within(40))).OrThrow();
            Assert.True(following.Receiver.State == ReplicationState.On, following.ToString());
            _ = (await marker).OrThrow();
        }
        finally
        {
            readers.ForEach(r => r.Dispose());
        }
    }

    private static async Task<DbConnection?> TryConnectAsync(TestNode node)
    {
        try
        {
            return await node.ClientAsync();
        }
        catch (DbException)
        {
            return null;
        }
    }
}
