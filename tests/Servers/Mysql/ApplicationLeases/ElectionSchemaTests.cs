using MySqlHa.Administration;
using Xunit;

namespace MySqlHa.Tests.Servers.ApplicationLeases;

/// <summary>Installation over a current, partial, older or newer schema, and the operator's commands.</summary>
[Collection(ElectionServer.Name)]
public sealed class ElectionSchemaTests(ElectionServer server)
{
    [Fact]
    public async Task Installing_is_idempotent_and_repairs_an_old_or_broken_schema_without_losing_leases()
    {
        await using var session = await server.SessionAsync();
        Assert.False(await session.InstallAsync());
        _ = await server.CallAsync("campaign('kept', 'a', 60000)");
        foreach (var harm in (string[])["UPDATE version SET version = 0", "DELETE FROM version", "DROP PROCEDURE reaffirm"])
        {
            await server.RunAsOwnerAsync(harm);
            Assert.True(await session.InstallAsync(), harm);
            Assert.Equal(ElectionSql.Version, await session.VersionAsync());
            Assert.True((await server.CallAsync("reaffirm('kept', 'a', 1, 60000)")).Flag("leads"), harm);
        }
    }

    [Fact]
    public async Task A_newer_or_foreign_schema_is_not_changed()
    {
        await using var session = await server.SessionAsync();
        try
        {
            await server.RunAsOwnerAsync("UPDATE version SET version = 99");
            Assert.Contains("version 99 is installed", (await Assert.ThrowsAsync<ElectionException>(session.InstallAsync)).Message);
            await server.RunAsOwnerAsync("UPDATE version SET version = 1", "CREATE TABLE theirs (a INT)");
            Assert.Contains("another table (theirs)", (await Assert.ThrowsAsync<ElectionException>(session.UninstallAsync)).Message);
        }
        finally
        {
            await server.RunAsOwnerAsync("UPDATE version SET version = 1", "DROP TABLE IF EXISTS theirs");
        }
    }

    [Fact]
    public async Task An_operator_can_list_leaders_force_one_and_request_a_re_election()
    {
        await using var session = await server.SessionAsync();
        var forced = await session.ForceAsync("person's", @"a\b", TimeSpan.FromSeconds(60));
        Assert.Equal(new ForcedLeader("person's", @"a\b", 1, null, 0), forced);
        await session.ReelectAsync("person's");
        var one = Assert.Single(await session.StatusAsync("person's"));
        Assert.Equal((@"a\b", 1, 60_000, true, false), (one.Leader, one.Term, one.LeaseMs, one.Closing, one.Anew));
        Assert.InRange(one.LeftMs, 50_000, 60_000);
        await session.ResignAsync("person's", @"a\b", 1);
        Assert.Null(Assert.Single(await session.StatusAsync("person's")).Leader);
        Assert.Contains(await session.StatusAsync(null), s => s.Service == "person's");
        Assert.Empty(await session.StatusAsync("nobody's"));
    }

    [Fact]
    public void Statements_are_split_as_in_the_mysql_client()
    {
        Assert.Equal(["A", "B\n  C;\nEND", "D"], ElectionSql.Split("-- x;\nA;\n\nDELIMITER $$\nB\n  C;\nEND$$\nDELIMITER ;\n-- y\nD;\n"));
        _ = Assert.Throws<FormatException>(() => ElectionSql.Split("A;\nB\n"));
    }
}
