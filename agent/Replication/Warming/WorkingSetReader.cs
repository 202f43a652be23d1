using System.Collections.Immutable;
using System.Text.RegularExpressions;

namespace MySqlHa.Replication;

/// <summary>Finds which keys of which indexes are on a server's cached pages. Methods throw what <see cref="Outcomes"/> handles.</summary>
/// <param name="directory">The server's data directory.</param>
internal sealed partial class WorkingSetReader(TableReader server, string directory, int pageSize)
{
    /// <summary>This bounds what followers fetch.</summary>
    private const int MaxRanges = 100_000;

    private const int Clustered = 1;

    // InnoDB's own views have the names of files.
    private const string Indexes =
        """
        SELECT i.SPACE AS space, i.INDEX_ID AS id, i.PAGE_NO AS root, i.NAME AS name, i.TYPE AS type, t.NAME AS file, f.PATH AS path
          FROM information_schema.INNODB_INDEXES i JOIN information_schema.INNODB_TABLES t USING (TABLE_ID)
          JOIN information_schema.INNODB_TABLESPACES_BRIEF f ON CAST(f.SPACE AS UNSIGNED) = i.SPACE
          WHERE t.ROW_FORMAT IN ('Dynamic', 'Compact') AND i.TYPE < 4
        """;

    public async Task<List<HotIndex>> ReadAsync(CachedPages cached)
    {
        var (found, left) = (new List<HotIndex>(), MaxRanges);
        var indexes = (await server.RunAsync(Indexes)).Where(i => cached.Spaces.Contains(i.Number("space")));
        foreach (var table in indexes.GroupBy(i => i["file"]))
        {
            var (place, parts) = await DescribeAsync(table.Key ?? "");
            var key = table.FirstOrDefault(i => (i.Number("type") & Clustered) != 0)?.Text("name") ?? "";
            List<KeyField> primary = parts.Contains(key) ? [.. parts[key].Select(KeyField.Of)] : [KeyField.RowId];
            foreach (var index in table.Where(_ => left > 0 && Catalog.IsUsers(place.Schema)))
            {
                var name = index.Text("name");
                if (name != key && (!parts.Contains(name) || parts[name].Any(p => p["DATA_TYPE"] is null || !p.Flag("IS_VISIBLE"))))
                {
                    continue;
                }

                List<KeyField> own = name == key ? [] : [.. parts[name].Select(KeyField.Of)];
                List<KeyField> fields =
                    [.. own, .. primary.Where(p => !own.Exists(o => o.Column.Name == p.Column.Name && o.Prefix is null))];
                // MySQL does not extend a unique index by the primary key.
                fields = own.Count == 0 || parts[name].First().Flag("NON_UNIQUE") ? fields
                    : [.. fields.Select((field, at) => at < own.Count ? field : field with { Literal = null })];
                var ranges = Ranges(index, fields, cached, left);
                left -= ranges.Length;
                found.Add(place with
                {
                    Index = parts.Contains(name) ? name : null, Columns = [.. fields.Select(f => f.Column)], Ranges = ranges,
                });
            }
        }

        return [.. found.Where(index => !index.Ranges.IsEmpty)];
    }

    private static string Decoded(Group name) => $"CONVERT(CONVERT(CAST({Sql.Quoted(name.Value)} AS BINARY) USING filename) USING utf8mb3)";

    private ImmutableArray<HotRange> Ranges(Row index, List<KeyField> fields, CachedPages cached, int most)
    {
        var (space, pointers) = (index.Number("space"), new NodePointers((ulong)index.Number("id"), fields));
        try
        {
            using var file = File.OpenHandle(Path.Combine(directory, index.Text("path")), share: FileShare.ReadWrite | FileShare.Delete);
            byte[] Read(uint number)
            {
                var page = new byte[pageSize];
                _ = RandomAccess.Read(file, page, (long)number * pageSize);
                return page;
            }

            return [.. new HotRanges(pointers, Read, page => cached.Has(space, page)).Below((uint)index.Number("root")).Take(most)];
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return []; // the table was dropped meanwhile
        }
    }

    /// <summary>The table's names, and the columns of each index.</summary>
    private async Task<(HotIndex Place, ILookup<string, Row> Parts)> DescribeAsync(string file)
    {
        var names = FileName().Match(file).Groups;
        var row = (await server.RunAsync($"SELECT {Decoded(names[1])} AS s, {Decoded(names[2])} AS t, {Decoded(names[3])} AS p"))[0];
        string Of(string view) => $"{view}.TABLE_SCHEMA = {Sql.Quoted(row.Text("s"))} AND {view}.TABLE_NAME = {Sql.Quoted(row.Text("t"))}";
        var parts = await server.RunAsync(
            $"""
            SELECT s.INDEX_NAME, s.COLUMN_NAME, s.SUB_PART, s.COLLATION, s.IS_VISIBLE, s.NON_UNIQUE, c.IS_NULLABLE, c.DATA_TYPE,
                c.COLUMN_TYPE, c.CHARACTER_SET_NAME, c.CHARACTER_MAXIMUM_LENGTH, c.CHARACTER_OCTET_LENGTH, c.NUMERIC_PRECISION,
                c.NUMERIC_SCALE, c.DATETIME_PRECISION
              FROM information_schema.STATISTICS s LEFT JOIN information_schema.COLUMNS c ON {Of("c")} AND c.COLUMN_NAME = s.COLUMN_NAME
              WHERE {Of("s")} ORDER BY s.SEQ_IN_INDEX
            """);
        return (
            new HotIndex(row.Text("s"), row.Text("t"), names[3].Success ? row.Text("p") : null, null, [], []),
            parts.ToLookup(part => part.Text("INDEX_NAME")));
    }

    /// <summary>Schema, table, and the partition or subpartition.</summary>
    [GeneratedRegex("^([^/]*)/(.+?)(?:#s?p#([^#]+))*$")]
    private static partial Regex FileName();
}
