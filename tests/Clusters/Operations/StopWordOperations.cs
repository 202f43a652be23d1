using MySqlHa.Tests.Fixtures.Standbys;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Clusters.Operations;

/// <summary>A full-text index takes its stop words from the session that creates it, and the binary log does not record them.</summary>
internal static class StopWordOperations
{
    /// <summary>For the followers and the standby to notice their other stop words and rebuild the index.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    public static async Task CreateAsync(Year year, Random random)
    {
        var name = year.NewName("t");
        var choice = random.Next(2) == 0
            ? "SET innodb_ft_enable_stopword = OFF"
            : $"CREATE TABLE app.{name}_list (value VARCHAR(30) PRIMARY KEY); INSERT app.{name}_list VALUES ('teapot');"
                + $" SET innodb_ft_user_stopword_table = 'app/{name}_list'";
        await year.SqlAsync(
            $"{choice}; CREATE TABLE app.{name} (id INT PRIMARY KEY, {ApplicationView.Words} TEXT, FULLTEXT ({ApplicationView.Words}));"
            + $" INSERT app.{name} VALUES (1, 'about'), (2, 'teapot'), (3, 'saucer')");
        await using var judge = await PlainJudge.ConnectAsync(year.Application);
        var searches = await ApplicationView.SearchesAsync(judge);
        Region[] regions = year.OtherRole == OtherRegion.Follows ? [year.Primary, year.Other] : [year.Primary];
        if (!await Eventually.HoldsInTimeAsync(AllFindAlikeAsync, Patience.TotalSeconds, every: TimeSpan.FromSeconds(1)))
        {
            year.Found("searches on followers", $"after {Patience.TotalSeconds} s, one still finds other rows in app.{name}");
            return;
        }

        await Task.WhenAll(regions.Select(region => region.UntilWholeAsync()));

        async Task<bool> AllFindAlikeAsync()
        {
            try
            {
                foreach (var (region, node) in regions.SelectMany(region => region.Nodes.Select(node => (region, node))))
                {
                    await using var connection = await region.ConnectAsync(node, node.MysqlPort, Year.Writer);
                    if (!searches.SequenceEqual(await ApplicationView.SearchesAsync(connection)))
                    {
                        return false;
                    }
                }

                return true;
            }
            catch (Exception e) when (Region.IsFailure(e))
            {
                return false;
            }
        }
    }
}
