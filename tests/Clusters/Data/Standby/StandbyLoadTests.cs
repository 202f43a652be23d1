using System.Data.Common;
using System.Diagnostics;
using MySqlHa.Connections;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.Backups;
using MySqlHa.Tests.Fixtures.Standbys;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Standby;

/// <summary>Three nodes follow three others, whose clients try 200 dependent writes a second.</summary>
[Trait(Tier.Name, Tier.Nightly)]
[Collection(AgentCollection.Name)]
[Trait(Lane.Name, Lane.Alone)]
public sealed class StandbyLoadTests(MinioServer server, ITestOutputHelper output) : IClassFixture<MinioServer>
{
    private const int AccessDenied = 1045;

    [Fact(Skip = RegionPair.NeedsMinio, SkipUnless = nameof(Has.Minio), SkipType = typeof(Has))]
    public async Task A_standby_gets_every_row_through_a_large_transaction_failovers_and_a_new_password()
    {
        await using var pair = new RegionPair(server);
        await pair.StartAsync(primaryNodes: 3, standbyNodes: 3);
        var (primary, standby) = (pair.Primary, pair.Standby);
        var first = primary.Account;
        var running = Stopwatch.StartNew();
        await using var writers = new ShopWriters(primary, Shop.Chains, withDdl: true);
        await writers.UntilMoreAsync(2000);
        output.WriteLine($"{writers.Acknowledged.Count() / running.Elapsed.TotalSeconds:0} writes a second before the faults");

        await primary.DoAsync($"XA START 'kept'; {Shop.Note("xa kept")}; XA END 'kept'; XA PREPARE 'kept'");
        await primary.DoAsync($"XA START 'undone'; {Shop.Note("xa undone")}; XA END 'undone'; XA PREPARE 'undone'");
        await standby.UntilAsync("both are prepared", async () => (await standby.ReadAsync("XA RECOVER")).Count == 2);
        _ = await primary.RunAsync("user", "rotate");

        // The standby loses its leader while the large transaction is on its way.
        await primary.DoAsync(Shop.Files(megabytes: 200));
        await standby.FailOverAsync();
        await writers.UntilMoreAsync(1000);
        await primary.FailOverAsync();
        await writers.UntilMoreAsync(1000);
        await primary.DoAsync("XA COMMIT 'kept'; XA ROLLBACK 'undone'");
        _ = await primary.RunAsync("user", "rotate", "--finish");
        await writers.UntilMoreAsync(1000);
        await writers.StopAsync();

        await pair.UntilEqualAsync(seconds: 600);
        await writers.AssertKeptAsync(standby);
        Assert.Equal(["200000000"], await standby.ReadAsync("SELECT SUM(LENGTH(content)) FROM shop.files"));
        Assert.Equal(["xa kept"], await standby.ReadAsync("SELECT name FROM shop.notes WHERE name LIKE 'xa %'"));
        Assert.NotEmpty(await standby.ReadAsync("SELECT name FROM shop.notes WHERE name LIKE 'ddl %'"));
        Assert.Empty(await standby.ReadAsync("XA RECOVER"));

        _ = await pair.PromoteAsync();
        await standby.DoAsync(Shop.Note("promoted"));
        Assert.Equal(primary.Account, standby.Account);
        var refusal = await Assert.ThrowsAnyAsync<DbException>(() => standby.ReadAsync("SELECT 1", account: first));
        Assert.Equal(AccessDenied, MysqlDriver.ErrorNumber(refusal));
    }
}
