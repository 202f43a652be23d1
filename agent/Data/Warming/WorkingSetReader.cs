using System.Collections.Immutable;
using System.Text.RegularExpressions;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Tables;

namespace MySqlHa.Warming;

/// <summary>Finds which keys of which indexes are on a server's cached pages. Methods throw what <see cref="Outcomes"/> handles.</summary>
/// <param name="directory">The server's data directory.</param>
internal sealed partial class WorkingSetReader(TableReader server, string directory, int pageSize)
{
    /// <summary>This bounds what followers fetch.</summary>
    private const int MaxRanges = 100_000;

    /// <summary>
    /// A flag in the TYPE of INNODB_INDEXES, where 2 is unique. From 4 on, an index is of a special kind, like full-text.
    /// </summary>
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
        var found = new List<HotIndex>();
        var left = MaxRanges;
        var all = await server.RunAsync(Indexes);
        var indexes = all.Where(i => cached.Spaces.Contains(i.Number("space")));
        foreach (var table in indexes.GroupBy(i => i["file"]))
        {
            var (place, parts) = await DescribeAsync(table.Key ?? "");
            var key = table.FirstOrDefault(i => (i.Number("type") & Clustered) != 0)?.Text("name")
                ?? "";
            List<KeyField> primary = parts.Contains(key)
                ? [.. parts[key].Select(KeyField.Of)]
                : [KeyField.RowId];
            foreach (var index in table)
            {
                if (left <= 0 || !UserSchemas.Include(place.Schema))
                {
                    break;
                }

                var name = index.Text("name");
                if (name != key && !IsReadable(parts[name]))
                {
                    continue;
                }

                var fields = name == key ? primary : SecondaryFields([.. parts[name]], primary);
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

    /// <summary>The index still exists, is visible, and has no expression in place of a column.</summary>
    private static bool IsReadable(IEnumerable<Row> parts) =>
        parts.Any() && parts.All(part => part["DATA_TYPE"] is not null && part.Flag("IS_VISIBLE"));

    /// <summary>InnoDB stores the index's own columns, and then the rest of the primary key.</summary>
    private static List<KeyField> SecondaryFields(List<Row> parts, List<KeyField> primary)
    {
        var own = parts.ConvertAll(KeyField.Of);
        var wholeColumns = own.Where(f => f.Prefix is null).Select(f => f.Column.Name).ToList();
        var appended = primary.Where(f => !wholeColumns.Contains(f.Column.Name));

        // MySQL does not extend a unique index by the primary key.
        if (!parts[0].Flag("NON_UNIQUE"))
        {
            appended = appended.Select(f => f with { Literal = null });
        }

        return [.. own, .. appended];
    }

    private ImmutableArray<HotRange> Ranges(
        Row index, List<KeyField> fields, CachedPages cached, int most)
    {
        var space = index.Number("space");
        var root = (uint)index.Number("root");
        try
        {
            var path = Path.Combine(directory, index.Text("path"));
            using var file = File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);
            byte[] Read(uint number)
            {
                var page = new byte[pageSize];
                _ = RandomAccess.Read(file, page, (long)number * pageSize);
                return page;
            }

            var pointers = new NodePointers(NodePointers.IndexOf(Read(root)), fields);
            var ranges = new HotRanges(pointers, Read, page => cached.Has(space, page));
            return [.. ranges.Below(root).Take(most)];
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
        var partition = names[3].Success ? names[3].Value : null;
        var place = new HotIndex(names[1].Value, names[2].Value, partition, null, [], []);
        string Of(string view) =>
            $"{view}.TABLE_SCHEMA = {Sql.Quoted(place.Schema)} AND {view}.TABLE_NAME = {Sql.Quoted(place.Table)}";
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
