using System.Text.Json;
using System.Text.RegularExpressions;
using MySqlHa.Model;
using MySqlHa.SqlText;

namespace MySqlHa.Importing;

/// <summary>Reads the metadata of a dump that MySQL Shell made. Throws <see cref="ImportException"/>.</summary>
internal sealed partial class ShellDump(List<DumpFile> all, Func<DumpFile, string> textOf)
{
    public const string Index = "@.json";
    private readonly ILookup<string, DumpFile> _files =
        all.ToLookup(file => Path.GetFileName(file.Name));
    private readonly List<(Stage Stage, DumpFile File)> _found = [];
    private Dictionary<string, long> _lengths = [];
    private ILookup<string, string> _chunks = null!;
    private DumpSettings _settings = DumpSettings.Default;
    private string _reading = Index;

    /// <summary>The order of loading. Views come after all tables, and triggers last, so that none fires for the rows.</summary>
    private enum Stage
    {
        Schemas,
        Tables,
        Rows,
        Views,
        Triggers,
    }

    /// <summary>The files in the order of loading.</summary>
    public List<DumpFile> Files()
    {
        try
        {
            ReadIndex();
            return [.. _found.OrderBy(found => found.Stage).Select(found => found.File)];
        }
        catch (Exception e) when (e is JsonException or KeyNotFoundException or InvalidOperationException or FormatException
            or ArgumentException)
        {
            var line = e is JsonException { LineNumber: { } linesBefore } ? linesBefore + 1 : 0;
            throw new ImportException(
                new Place(_reading, line),
                "this is not the metadata that MySQL Shell writes; copy or make the dump again");
        }
    }

    public static string Text(JsonElement parent, string name) =>
        parent.GetProperty(name).GetString() ?? "";

    public static IEnumerable<string> List(JsonElement parent, string name) =>
        parent.TryGetProperty(name, out var list)
            ? list.EnumerateArray().Select(item => item.ToString())
            : [];

    public static IEnumerable<JsonProperty> Map(JsonElement parent, string name) =>
        parent.TryGetProperty(name, out var map)
            ? map.EnumerateObject()
            : Enumerable.Empty<JsonProperty>();

    private static bool Holds(JsonElement parent, string name) =>
        !parent.TryGetProperty(name, out var flag) || flag.GetBoolean();

    private static IEnumerable<string> BaseNames(JsonElement parent, string list) =>
        List(parent, list).Select(name => Text(parent.GetProperty("basenames"), name));

    private void ReadIndex()
    {
        _lengths = Map(Json("@.done.json"), "chunkFileBytes")
            .ToDictionary(file => file.Name, file => file.Value.GetInt64());
        var names = _files.Select(file => file.Key).Union(_lengths.Keys)
            .OrderBy(name => name.Length).ThenBy(n => n, StringComparer.Ordinal);
        _chunks = names.ToLookup(name => ChunkNumber().Replace(name, ""));
        var index = Json(Index);
        var characters = Text(index, "defaultCharacterSet");
        var isName = characters.All(char.IsAsciiLetterOrDigit);
        if (!isName || new SqlDialect(CharacterSet: characters).BeginsPair(DumpReader.LeadByte))
        {
            throw new ImportException(
                new Place(Index),
                $"the dump has the character set {Quoted.Of(characters)}; make it with utf8mb4");
        }

        _settings = new DumpSettings
        {
            HasAllKeys = true,
            TimeZone = Holds(index, "tzUtc") ? "+00:00" : null,
            ChecksForeignKeys = false,
        };
        foreach (var name in BaseNames(index, "schemas"))
        {
            ReadSchema(name, characters);
        }

        var named = _found.Select(found => Path.GetFileName(found.File.Name));
        if (_lengths.Keys.Except(named).FirstOrDefault() is { } stray)
        {
            throw new ImportException(
                new Place(stray),
                "no table of the dump names these rows; copy or make the dump again");
        }

        if (_files.Contains("@.users.sql"))
        {
            Add(Stage.Triggers, "@.users.sql", null);
        }
    }

    private void ReadSchema(string baseName, string characters)
    {
        var facts = Json($"{baseName}.json");
        var schema = Text(facts, "schema");
        if (Holds(facts, "includesDdl"))
        {
            Add(Stage.Schemas, $"{baseName}.sql", schema);
        }

        foreach (var view in Holds(facts, "includesViewsDdl") ? BaseNames(facts, "views") : [])
        {
            Add(Stage.Tables, $"{view}.pre.sql", schema);
            Add(Stage.Views, $"{view}.sql", schema);
        }

        foreach (var table in BaseNames(facts, "tables"))
        {
            ReadTable(table, schema, characters);
        }
    }

    private void ReadTable(string baseName, string schema, string characters)
    {
        var facts = Json($"{baseName}.json");
        if (Holds(facts, "includesDdl"))
        {
            Add(Stage.Tables, $"{baseName}.sql", schema);
        }

        if (List(facts, "triggers").Any())
        {
            Add(Stage.Triggers, $"{baseName}.triggers.sql", schema);
        }

        if (!Holds(facts, "includesData"))
        {
            return;
        }

        var format = new TextRows.Format(facts.GetProperty("options"), characters);
        var partitions = Map(facts, "basenames").Select(partition => partition.Value.ToString());
        foreach (var partition in partitions.DefaultIfEmpty(baseName))
        {
            var whole = $"{partition}.{Text(facts, "extension")}";
            var isChunked = Holds(facts, "chunking") && _chunks.Contains(whole);
            foreach (var name in isChunked ? _chunks[whole] : [whole])
            {
                long? length = _lengths.TryGetValue(name, out var stated) ? stated : null;
                Add(Stage.Rows, name, schema, text => new TextRows(text, format, length));
            }
        }
    }

    private void Add(
        Stage stage, string name, string? schema, Func<Stream, Stream>? toSql = null) =>
        _found.Add(
            (stage, Required(name) with { Schema = schema, Settings = _settings, ToSql = toSql }));

    private DumpFile Required(string name) =>
        _files[name].SingleOrDefault()
        ?? throw new ImportException(
            new Place(name),
            "the dump is cut off: this file is missing; copy or make the dump again");

    private JsonElement Json(string name)
    {
        _reading = name;
        using var document = JsonDocument.Parse(textOf(Required(name)));
        return document.RootElement.Clone();
    }

    /// <summary>The first at sign follows the schema's name.</summary>
    [GeneratedRegex(@"(?<=@[^@]+)@@?[0-9]+(?=\.[a-z.]+$)")]
    private static partial Regex ChunkNumber();
}
