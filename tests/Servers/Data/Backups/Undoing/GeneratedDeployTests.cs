using System.Data.Common;
using System.Text.RegularExpressions;
using MySqlHa.Backups;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Servers.Backups.Restoring;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Backups.Undoing;

/// <summary>One server gets good and bad transactions, and undoes the bad ones. The judge is a server with only the good ones.</summary>
public sealed partial class GeneratedDeployTests(MysqldTemplate template, ITestOutputHelper output) : IClassFixture<MysqldTemplate>
{
    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public Task Outside_of_the_listed_conflicts_an_undo_gives_the_rows_of_the_good_transactions() => JudgeAsync(Enumerable.Range(0, 12));

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public Task Hundreds_of_deploys_are_undone_so_too() => JudgeAsync(
        Enumerable.Range(Scale.Seed % 20_000 * 10_000, Scale.Number("TEST_SCHEMAS") ?? Scale.Of(nightly: 200, soak: 2000)));

    [GeneratedRegex(@"\.(\w+) id = (\d+)")]
    private static partial Regex NamedRow();

    /// <summary>Returns how many rows each statement met; null: one has failed. The transaction stays open.</summary>
    private static async Task<List<int>?> TryAsync(DbConnection server, int second, IEnumerable<string> statements)
    {
        await server.ExecuteAsync($"SET timestamp = {1_800_000_000 + second}; BEGIN");
        var counts = new List<int>();
        try
        {
            foreach (var statement in statements)
            {
                counts.Add(await server.CountAsync(statement));
            }

            return counts;
        }
        catch (DbException e) when (MysqlDriver.ErrorNumber(e) is 1062 or 1451 or 1452)
        {
            return null;
        }
    }

    private static async Task<List<(string Row, string Values)>> RowsAsync(DbConnection server)
    {
        const string Common = "id, region, seen, at, plan, score, doc";
        var rows = await server.QueryAsync(
            $"SELECT CONCAT('customers ', id % {GeneratedDeploy.Moved}) AS r, JSON_ARRAY({Common}, mail, twice) AS v FROM customers"
            + $" UNION ALL SELECT CONCAT('orders ', id % {GeneratedDeploy.Moved}), JSON_ARRAY({Common}, customer) FROM orders"
            + $" UNION ALL SELECT CONCAT('audit ', id % {GeneratedDeploy.Moved}), JSON_ARRAY(id, at) FROM audit");
        return [.. rows.Select(row => (row.Text("r"), row.Text("v"))).Order()];
    }

    /// <summary>Returns the bad transactions, and the rows of the good ones.</summary>
    private static async Task<(GtidSet Bad, HashSet<string> Touched)> WriteAsync(
        GeneratedDeploy deploy, DbConnection own, DbConnection judge)
    {
        var (bad, touched) = (GtidSet.Empty, new HashSet<string>());
        foreach (var (second, (isGood, statements)) in deploy.Transactions().Index())
        {
            var before = await ExecutedAsync();
            var sql = statements.ConvertAll(statement => statement.Sql);
            var counts = await TryAsync(own, second, sql);
            var judged = isGood ? await TryAsync(judge, second, sql) : counts;

            // No log has a write that met no row, and the judge cannot make one that needs a bad transaction.
            var commits = counts is not null && judged is not null && !(isGood && counts.Concat(judged).Contains(0));
            await Task.WhenAll(own.ExecuteAsync(commits ? "COMMIT" : "ROLLBACK"), judge.ExecuteAsync(commits ? "COMMIT" : "ROLLBACK"));
            bad = isGood ? bad : bad.Union((await ExecutedAsync()).Minus(before));
            touched.UnionWith(commits ? statements.Select(statement => statement.Row) : []);
        }

        return (bad, touched);

        async Task<GtidSet> ExecutedAsync() => (await own.RowAsync("SELECT @@gtid_executed AS e")).Gtids("e");
    }

    /// <summary>By turns in one transaction, in batches with an interruption, and by the printed SQL. Returns the listed rows.</summary>
    private static async Task<IEnumerable<string>> UndoAsync(ArchivedServer server, GeneratedDeploy deploy, GtidSet bad, int way)
    {
        var order = new UndoOrder(bad) { SkipsChanged = true, Batch = way == 1 ? 70 : null };
        using var interrupt = new CancellationTokenSource();
        using (var undo = await server.PrepareAsync(order))
        {
            if (way == 2 && !deploy.HasForeignKey && deploy.IsApart)
            {
                await server.Node.ClientDoesAsync([.. await undo.ScriptAsync(default)]);
                return undo.Changed;
            }

            undo.AfterBatch = interrupt.Cancel;
            var failure = await Record.ExceptionAsync(() => server.WhileArchivingAsync(undo.ApplyAsync(interrupt.Token)));
            if (failure is not OperationCanceledException)
            {
                return failure is null ? undo.Changed : throw failure;
            }
        }

        return (await server.UndoAsync(order)).Changed;
    }

    private async Task JudgeAsync(IEnumerable<int> seeds)
    {
        await using var server = await ArchivedServer.StartAsync(template, 86);
        await using var plain = await TestNode.StartAsync(template, 87);
        await plain.LeadAsync(acknowledgements: 0);
        var (undone, refused, conflicts) = (0, 0, 0);
        foreach (var seed in seeds)
        {
            var deploy = new GeneratedDeploy(seed);
            await using var own = await server.Node.ClientAsync();
            await using var judge = await plain.ClientAsync();
            await Task.WhenAll(new[] { own, judge }.Select(one => one.ExecuteAsync(string.Join("; ", deploy.Setup))));
            var (bad, touched) = await WriteAsync(deploy, own, judge);
            var wrong = await RowsAsync(own);
            try
            {
                var listed = (await UndoAsync(server, deploy, bad, seed % 3)).Select(row => NamedRow().Match(row).Groups)
                    .Select(groups => $"{groups[1]} {Convert.ToInt32(groups[2].Value, null) % GeneratedDeploy.Moved}").ToList();
                var (ours, judged) = (await RowsAsync(own), await RowsAsync(judge));
                var differing = ours.Except(judged).Concat(judged.Except(ours)).Where(row => !listed.Contains(row.Row)).ToList();
                Assert.True(differing.Count == 0, $"seed {seed}: {string.Join('\n', differing)}\nlisted: {string.Join(", ", listed)}");
                var hasCause = listed.Count == 0 || (!deploy.IsApart && (listed.Exists(touched.Contains) || deploy.MayBeRefused));
                Assert.True(hasCause, $"seed {seed}: {string.Join(", ", listed)} had no conflict");
                (undone, conflicts) = (undone + 1, conflicts + listed.Count);
            }
            catch (NotReversibleException e)
            {
                Assert.True(deploy.MayBeRefused, $"seed {seed}: {e.Message}");
                Assert.Equal(wrong, await RowsAsync(own));
                refused++;
            }

            await Task.WhenAll(new[] { own, judge }.Select(one => one.ExecuteAsync($"DROP DATABASE {deploy.Name}")));
        }

        output.WriteLine($"{undone} deploys were undone with {conflicts} conflicts, and {refused} refused");
        Assert.True(undone > refused / 2 && conflicts > 0, $"{undone} were undone with {conflicts} conflicts, and {refused} refused");
    }
}
