using System.Text.Json;
using System.Text.Json.Serialization;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Tables;

namespace MySqlHa.Verification;

/// <summary>A pass over all tables that is under way.</summary>
/// <param name="Next">The object with which it goes on; null: the first one.</param>
/// <param name="Skipped">The first object that could not be compared, and why.</param>
public sealed record RowsPass(
    DateTimeOffset Began,
    SchemaObject? Next = null,
    TablePosition? Position = null,
    string? Skipped = null);

/// <summary>The comparison of an <see cref="AlteredTable"/> that is under way.</summary>
public sealed record AlteredPass(long Id, RowsPass Pass);

/// <summary>A pass over all files that is under way, and where it goes on.</summary>
public sealed record PagesPass(DateTimeOffset Began, string File = "", long Page = 0);

/// <summary>What a node keeps about its checks.</summary>
public sealed record CheckRecord(
    DataChecks Checks, RowsPass? Rows = null, PagesPass? Pages = null, AlteredPass? Altered = null);

/// <summary>Keeps the results and positions of the checks across restarts, and reports the results. Thread-safe.</summary>
public sealed class CheckLedger(string path, Action<DataChecks> report)
{
    private readonly Lock _gate = new();
    private CheckRecord? _saved;

    public CheckRecord Record { get; private set; } =
        File.Exists(path) ? Read(File.ReadAllBytes(path)) : new CheckRecord(DataChecks.None);

    /// <summary>A damaged record only makes the checks begin again.</summary>
    public static CheckRecord Read(byte[] json)
    {
        try
        {
            var record = JsonSerializer.Deserialize(json, CheckJson.Default.CheckRecord);
            return record is not null && record.Checks.Altered.All(a => a is not null)
                ? record
                : new CheckRecord(DataChecks.None);
        }
        catch (JsonException)
        {
            return new CheckRecord(DataChecks.None);
        }
    }

    public void Update(Func<CheckRecord, CheckRecord> change)
    {
        lock (_gate)
        {
            var before = Record;
            Record = change(before);
            if (!ReferenceEquals(before.Checks, Record.Checks))
            {
                report(Record.Checks);
            }
        }
    }

    public void UpdateChecks(Func<DataChecks, DataChecks> change) =>
        Update(record => record with { Checks = change(record.Checks) });

    /// <summary>Writes the record if it has changed. A position has the key of a user's row, so the file is private.</summary>
    public void Save()
    {
        var record = Record;
        if (record != _saved)
        {
            SecretFile.Replace(
                path, JsonSerializer.Serialize(record, CheckJson.Default.CheckRecord));
            _saved = record;
        }
    }
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(CheckRecord))]
[JsonSerializable(typeof(QueuedTable[]))]
[JsonSerializable(typeof(SavedNumberings))]
internal sealed partial class CheckJson : JsonSerializerContext;
