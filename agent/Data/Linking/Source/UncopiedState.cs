using MySqlHa.Administration;
using MySqlHa.Model;
using MySqlHa.Tables;

namespace MySqlHa.Linking;

/// <summary>Names what behaves differently in the cluster although rows and definitions are equal. None of it stops a link.</summary>
/// <param name="begin">Gets the name of each step.</param>
internal sealed class UncopiedState(LinkSessions both, Action<string> begin)
{
    private const string StopWordRemedy =
        "if searches need those of the source, set them before the copy, as docs/operation/hidden-state.md says";

    private readonly List<string> _notes = [];

    public async Task<List<string>> NotesAsync(ServerProfile source, ServerProfile cluster)
    {
        begin("checking the source's stored code and schemas");
        Note(
            await both.Source.UseAsync(OtherEngines.FindAsync),
            "this code names an engine that the cluster refuses, and will fail there",
            OtherEngines.Remedy);
        Note(
            await both.Source.ColumnAsync("SELECT SCHEMA_NAME FROM information_schema.SCHEMATA WHERE DEFAULT_ENCRYPTION = 'YES'"),
            "the cluster will not encrypt new tables in these schemas",
            "encrypt its disks");
        Note(
            await OnlyOnSourceAsync("SELECT SRS_ID FROM information_schema.ST_SPATIAL_REFERENCE_SYSTEMS"),
            "the cluster lacks these spatial reference systems, so no column or function can use them there",
            "convert such values with ST_Transform()");
        Note(
            await OnlyOnSourceAsync("SELECT name FROM mysql.func"),
            "the cluster lacks these loadable functions",
            "replace those that applications call by stored functions");
        Note(
            (await Histograms.TablesAsync(both.Source)).Select(table => table.ToString()),
            "the histograms of these tables are not copied, so plans may change",
            "run ANALYZE TABLE … UPDATE HISTOGRAM after the switch, and after each change of leader");
        await StopWordsAsync(source, cluster);
        return _notes;
    }

    private async Task<IEnumerable<string>> OnlyOnSourceAsync(string query) =>
        (await both.Source.ColumnAsync(query)).Except(await both.Cluster.ColumnAsync(query));

    private async Task StopWordsAsync(ServerProfile source, ServerProfile cluster)
    {
        var list = cluster["innodb_ft_user_stopword_table"] is { Length: > 0 } own ? own : cluster["innodb_ft_server_stopword_table"];
        var inCluster = StopWords.Describe(cluster["innodb_ft_enable_stopword"] == "ON", list);
        var mayRead = source.May("SYSTEM_VARIABLES_ADMIN") || source.May("SUPER");
        var found = new List<(TableName Table, string? Words)>();
        foreach (var table in await StopWords.TablesAsync(both.Source))
        {
            begin("checking the source's full-text indexes");
            found.Add((table, mayRead ? await StopWords.OfAsync(both.Source, table) : null));
        }

        // The copy takes along that a table has MySQL's list or none. The cluster's own list would take the place of MySQL's.
        var doubtful = found.Where(one => one.Words is null
            || (one.Words != inCluster && StopWords.ListOf(one.Words) is not null)
            || (one.Words == StopWords.Describe(true, "") && cluster["innodb_ft_server_stopword_table"] is { Length: > 0 }));
        foreach (var tables in doubtful.GroupBy(one => one.Words, one => one.Table.ToString()))
        {
            var onSource = tables.Key is { } words
                ? $"are {words} on the source"
                : "cannot be read on the source, where a session may have chosen others";
            Note(tables, $"the stop words of these full-text tables {onSource}, and will be {inCluster} in the cluster", StopWordRemedy);
        }
    }

    private void Note(IEnumerable<string> names, string what, string remedy) => SourceCheck.Add(_notes, names, what, remedy);
}
