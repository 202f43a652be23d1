using MySqlHa.Connections;
using MySqlHa.Supervision;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Servers.Harness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Supervision;

[Trait(Tier.Name, Tier.Nightly)]
public sealed class CommitEvidenceTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    [Fact]
    public async Task Only_the_origin_and_its_direct_followers_know_the_connection_of_a_commit()
    {
        await using var nodes = await TestNodes.StartAsync(template, 3);
        await nodes[0].LeadAsync(acknowledgements: 0);
        _ = await nodes[1].FollowAsync(nodes[0]);
        _ = await nodes[2].FollowAsync(nodes[1]);
        using CommitEvidence origin = new(nodes[0].Options.DataDirectory), direct = new(nodes[1].Options.DataDirectory),
            indirect = new(nodes[2].Options.DataDirectory);
        var (expected, uuid) = (new Dictionary<long, uint>(), await nodes[0].ClientReadsAsync("@@server_uuid"));
        string[] commits =
        [
            "CREATE DATABASE d", "CREATE TABLE d.t (id SERIAL, v LONGTEXT)", "BEGIN; INSERT d.t () VALUES (); COMMIT",
            "CREATE TABLE d.u SELECT * FROM d.t", .. Enumerable.Repeat("INSERT d.t (v) VALUES (REPEAT('x', 2200000))", 4),
        ];
        foreach (var sql in commits)
        {
            direct.Keep(always: false);
            await using var client = await nodes[0].ClientAsync();
            var row = (await client.QueryAllAsync($"{sql}; SELECT CONNECTION_ID() AS id, @@gtid_executed AS executed"))[^1][0];
            expected.Add(row.Gtids("executed").UnbrokenEnd(uuid)!.Value, (uint)row.Number("id"));
            _ = (await nodes[2].Server.WaitForAsync(row.Gtids("executed"), TestNode.Within(60))).OrThrow();
        }

        Dictionary<long, uint> In(CommitEvidence logs) =>
            logs.Read(uuid, expected.Keys.Max(), isOwn: logs == origin).Where(found => expected.ContainsKey(found.Key)).ToDictionary();
        Assert.Empty(In(indirect));
        direct.Keep(always: true);
        await nodes[1].AgentDoesAsync("STOP REPLICA; RESET REPLICA ALL");
        Assert.Equal(expected, In(direct));
        Assert.Equal(expected, In(origin));
    }
}
