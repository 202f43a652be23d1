using System.Data.Common;
using System.Globalization;
using System.Text;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Tables;

/// <summary>Reads exact definitions. SHOW CREATE alone mixes character sets, rounds defaults, and prints some labels as '?'.</summary>
public static class DefinitionReader
{
    private const int SchemaDenied = 1044;

    /// <summary>The columns of SHOW CREATE.</summary>
    private static readonly Dictionary<string, string[]> Layouts = new()
    {
        ["table"] = ["name", "create"],
        ["view"] = ["name", "create", "client", "connection"],
        ["function"] = ["name", "mode", "create", "client", "connection", "schema"],
        ["procedure"] = ["name", "mode", "create", "client", "connection", "schema"],
        ["trigger"] = ["name", "mode", "create", "client", "connection", "schema"],
        ["event"] = ["name", "mode", "zone", "create", "client", "connection", "schema"],
    };

    /// <summary>Null: there is no such object.</summary>
    public static async Task<Definition?> DefinitionAsync(
        this TableReader server, SchemaObject what)
    {
        var only = new NamesInSchema(what.Schema, [what.Name]);
        var found = await server.UseAsync(c => Catalog.DefinitionsAsync(c, what.Kind, only));
        return found.Values.FirstOrDefault() is { } sums ? await CompleteAsync(server, what, sums) : null;
    }

    /// <summary>The definitions of those objects that exist, in the given order.</summary>
    public static async Task<List<Definition>> DefinitionsAsync(
        this TableReader server, IEnumerable<SchemaObject> objects)
    {
        var wanted = objects.ToList();
        var tables = wanted.Select(what => what.AsTable()).OfType<TableName>();
        var known = new Dictionary<SchemaObject, DefinitionSums>();
        foreach (var some in NamesInSchema.Runs(tables))
        {
            foreach (var (what, sums) in await server.UseAsync(c => Catalog.DefinitionsAsync(c, "table", some)))
            {
                known[what] = sums;
            }
        }

        var all = new List<Definition?>();
        foreach (var what in wanted)
        {
            all.Add(known.TryGetValue(what, out var sums) ? await CompleteAsync(server, what, sums) : await server.DefinitionAsync(what));
        }

        return [.. all.OfType<Definition>()];
    }

    /// <summary>The definition of an object, followed by those of its triggers; empty: there is no such object.</summary>
    public static async Task<List<Definition>> WithTriggersAsync(
        this TableReader server, SchemaObject what)
    {
        var triggers = what.Kind == "table"
            ? await server.UseAsync(c => Catalog.TriggersAsync(c, what.Schema, what.Name))
            : [];
        return await server.DefinitionsAsync([what, .. triggers.Select(found => found.Trigger)]);
    }

    private static async Task<Definition> CompleteAsync(TableReader server, SchemaObject what, DefinitionSums sums)
    {
        // A view is printed without the name of the current schema.
        var current = await server.RowAsync(
            $"USE {Sql.Name(what.Schema)}; SELECT @@version, @@collation_database AS collation");
        var empty = new Definition(what, "", sums, current.First);
        if (what.Kind == "schema")
        {
            return empty with { SchemaCollation = current["collation"] };
        }

        var shown = await ShowAsync(server, empty);
        return what.Kind switch
        {
            "table" => await ProbeAsync(server, shown),
            "function" or "procedure" => await RoutineParameters.CompleteAsync(server, shown),
            _ => shown,
        };
    }

    private static async Task<Definition> ShowAsync(TableReader server, Definition empty)
    {
        var what = empty.What;
        var row = await server.UseAsync(async connection =>
        {
            const string Reset = "SET SESSION character_set_results = utf8mb4";
            try
            {
                var show = $"SHOW CREATE {what.Kind} {Sql.Name(what.FullName())}";
                return await connection.StreamBytesAsync($"SET SESSION character_set_results = binary; {show}; {Reset}").FirstAsync();
            }
            catch (DbException e) when (MysqlSession.IsServersAnswer(e))
            {
                await connection.ExecuteAsync(Reset);
                throw;
            }
        });
        var shown = Layouts[what.Kind].Zip(row).ToDictionary();
        var context = empty with
        {
            SqlMode = Text("mode") ?? empty.SqlMode,
            TimeZone = Text("zone") ?? empty.TimeZone,
            ClientCharacterSet = Text("client") ?? empty.ClientCharacterSet,
            ConnectionCollation = Text("connection") ?? empty.ConnectionCollation,
            SchemaCollation = Text("schema"),
        };
        var create = shown["create"]
            ?? throw new RefusedException(
                RefusalReason.Unfit, $"{what} cannot be read; grant SHOW_ROUTINE");
        return await new ShownText(context, create).InUtf8Async(server);

        string? Text(string column) =>
            shown.GetValueOrDefault(column) is { } bytes ? Encoding.UTF8.GetString(bytes) : null;
    }

    private static async Task<Definition> ProbeAsync(TableReader server, Definition shown)
    {
        var table = new ShownTable(shown.Create);
        var t = table.Tokens;
        foreach (var (name, value) in table.ColumnPlaces)
        {
            var column = Sql.Name(t.Name(name));
            if (t[name + 1] == "FLOAT" && value > 0)
            {
                var digits = await DefaultAsync(server, shown.What.FullName(), column)
                    ?? t.Name(value);
                double exact = float.Parse(digits, CultureInfo.InvariantCulture);
                t.Replace(value, FormattableString.Invariant($"'{exact:R}'"));
            }

            var doubtful = table.Labels(name)
                .Index()
                .Where(label => t.Raw(label.Item.From).Contains('?'))
                .ToList();
            if (doubtful.Count > 0)
            {
                var numbers = doubtful.Select(
                    label => t[name + 1] == "SET" ? 1UL << label.Index : (ulong)label.Index + 1);
                var labels = await LabelsAsync(server, shown.What, column, numbers);
                foreach (var (label, hex) in doubtful.Zip(labels))
                {
                    t.Replace(label.Item.From, $"X'{hex}'");
                }
            }
        }

        return shown with { Create = t.ToString() };
    }

    /// <summary>Of a column that is NOT NULL, DEFAULT() needs a row, or else a subquery beside an aggregate.</summary>
    private static async Task<string?> DefaultAsync(
        TableReader server, TableName table, string column)
    {
        var value = $"CONCAT(CAST(DEFAULT(t.{column}) AS DOUBLE))";
        var rows = await server.RunAsync($"SELECT {value} AS v FROM {Sql.Name(table)} t LIMIT 1");
        var row = rows.FirstOrDefault()
            ?? await server.RowAsync(
                $"SELECT COUNT(*), (SELECT {value}) AS v FROM {Sql.Name(table)} t");
        return row["v"];
    }

    /// <summary>Stores the labels with these numbers in a temporary table. A session in a snapshot could not create one.</summary>
    private static async Task<List<string>> LabelsAsync(
        TableReader server, SchemaObject table, string column, IEnumerable<ulong> numbers)
    {
        await using var aside = server.OtherSession();
        var probe = $"{Sql.Name(table.Schema)}.mysqlha_labels";
        try
        {
            return await aside.ColumnAsync(
                $"""
                CREATE TEMPORARY TABLE {probe} (n SERIAL PRIMARY KEY) SELECT {column} AS label FROM {Sql.Name(table.FullName())} LIMIT 0;
                INSERT {probe} (label) VALUES {string.Join(", ", numbers.Select(number => $"({number})"))};
                SELECT HEX(CAST(label AS BINARY)) FROM {probe} ORDER BY n
                """);
        }
        catch (DbException e) when (MysqlDriver.ErrorNumber(e) == SchemaDenied)
        {
            var account = (await server.RowAsync("SELECT CURRENT_USER()")).First;
            throw new RefusedException(
                RefusalReason.Unfit,
                $"the labels of {column} in {table} cannot be read; grant CREATE TEMPORARY TABLES to {account}");
        }
    }
}
