using System.Text.Json;
using System.Text.Json.Serialization;
using MySqlHa.ApiClient;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>The output of 'mysqlha import --json'. Scripts read it, so properties may be added but never changed.</summary>
internal sealed class ImportReport
{
    public ChangeOutcome Outcome { get; set; } = ChangeOutcome.Failed;

    public string Message { get; set; } = "";

    /// <summary>The load has begun, so the cluster may have changed.</summary>
    public bool Written { get; set; }

    public List<ImportFinding> Obstacles { get; } = [];

    public List<ImportFinding> Overwrites { get; } = [];

    public List<ImportFinding> Differences { get; } = [];

    public List<ImportFinding> Adapted { get; } = [];

    public List<ImportFinding> Warnings { get; } = [];

    public List<ImportedTable> Tables { get; } = [];

    public void Fail(Exception error)
    {
        var isRefusal = error is ClientException { ExitCode: ExitCodes.Refused or ExitCodes.Usage };
        Outcome = isRefusal ? ChangeOutcome.Refused : ChangeOutcome.Failed;
        Message = error is OperationCanceledException ? "interrupted" : error.Message;
    }

    public string ToJson() => JsonSerializer.Serialize(this, ImportJson.Default.ImportReport);
}

/// <param name="Places">The first few.</param>
/// <param name="Count">The number of all places.</param>
internal sealed record ImportFinding(string Message, IReadOnlyList<DumpLine> Places, long Count);

/// <param name="Line">Null: the whole file.</param>
internal sealed record DumpLine(string File, long? Line);

/// <param name="Rows">Null: the table is missing.</param>
/// <param name="RowsInDump">Null: the leader did not count, and the import has committed at least <paramref name="Rows"/>.</param>
/// <param name="Differs">The two numbers have to be equal, and are not.</param>
internal sealed record ImportedTable(
    string Schema, string Table, long? Rows, long? RowsInDump, bool Differs);

/// <summary>How an import or an undo has ended.</summary>
[JsonConverter(typeof(CamelCaseEnum<ChangeOutcome>))]
internal enum ChangeOutcome
{
    Done,

    /// <summary>It was only checked, and nothing is in its way.</summary>
    Possible,
    Refused,
    Failed,

    /// <summary>A statement may or may not have been committed.</summary>
    Unknown,
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, WriteIndented = true)]
[JsonSerializable(typeof(ImportReport))]
internal sealed partial class ImportJson : JsonSerializerContext;
