using System.Collections.Immutable;
using System.Text.RegularExpressions;
using MySqlHa.Replication;
using MySqlHa.Tables;

namespace MySqlHa.Warming;

/// <summary>Finds which keys of which indexes are on a server's cached pages. Methods throw what <see cref="Outcomes"/> handles.</summary>
/// <param name="directory">The server's data directory.</param>
internal sealed partial class WorkingSetReader(TableReader server, string directory, int pageSize)
{
    /// <summary>This bounds what followers fetch.</summary>
    private const int MaxRanges = 100_000;

    private const int Clustered = 1;

    // INNODB_TABLES encodes special characters of names. The name of a table's own tablespace has them as they are.
    // INNODB_INDEXES lacks partitions, but their rows always begin at page 4.
    private const string Indexes =
        """
        SELECT t.SPACE AS space, f.PATH AS path, IF(t.SPACE_TYPE = 'Single', f.NAME, t.NAME) AS file,
            COALESCE(i.NAME, 'PRIMARY') AS name, COALESCE(i.TYPE, 3) AS type, COALESCE(i.PAGE_NO, 4) AS root
          FROM information_schema.INNODB_TABLES t LEFT JOIN information_schema.INNODB_INDEXES i USING (TABLE_ID)
          JOIN information_schema.INNODB_TABLESPACES_BRIEF f ON CAST(f.SPACE AS UNSIGNED) = t.SPACE
          WHERE t.ROW_FORMAT IN ('Dynamic', 'Compact') HAVING type < 4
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
            foreach (var index in table.Where(_ => left > 0 && UserSchemas.Include(place.Schema)))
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
                    Index = parts.Contains(name) ? name : null,
                    Columns = [.. fields.Select(f => f.Column)],
                    Ranges = ranges,
                });
            }
        }

        return [.. found.Where(index => !index.Ranges.IsEmpty)];
    }

    private ImmutableArray<HotRange> Ranges(Row index, List<KeyField> fields, CachedPages cached, int most)
    {
        var (space, root) = (index.Number("space"), (uint)index.Number("root"));
        try
        {
            using var file = File.OpenHandle(Path.Combine(directory, index.Text("path")), share: FileShare.ReadWrite | FileShare.Delete);
            byte[] Read(uint number)
            {
                var page = new byte[pageSize];
                _ = RandomAccess.Read(file, page, (long)number * pageSize);
                return page;
            }

            var pointers = new NodePointers(NodePointers.IndexOf(Read(root)), fields);
            return [.. new HotRanges(pointers, Read, page => cached.Has(space, page)).Below(root).Take(most)];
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
        var place = new HotIndex(names[1].Value, names[2].Value, names[3].Success ? names[3].Value : null, null, [], []);
        string Of(string view) => $"{view}.TABLE_SCHEMA = {Sql.Quoted(place.Schema)} AND {view}.TABLE_NAME = {Sql.Quoted(place.Table)}";
        var parts = await server.RunAsync(
            $"""
            SELECT s.INDEX_NAME, s.COLUMN_NAME, s.SUB_PART, s.COLLATION, s.IS_VISIBLE, s.NON_UNIQUE, c.IS_NULLABLE, c.DATA_TYPE,
                c.COLUMN_TYPE, c.CHARACTER_SET_NAME, c.CHARACTER_MAXIMUM_LENGTH, c.CHARACTER_OCTET_LENGTH, c.NUMERIC_PRECISION,
                c.NUMERIC_SCALE, c.DATETIME_PRECISION
              FROM information_schema.STATISTICS s LEFT JOIN information_schema.COLUMNS c ON {Of("c")} AND c.COLUMN_NAME = s.COLUMN_NAME
              WHERE {Of("s")} ORDER BY s.SEQ_IN_INDEX
            """);
        return (place, parts.ToLookup(part => part.Text("INDEX_NAME")));
    }

    /// <summary>Schema, table, and the partition or subpartition.</summary>
    [GeneratedRegex("^([^/]*)/(.+?)(?:#s?p#([^#]+))*$")]
    private static partial Regex FileName();
}
