using System.Text.Json;
using System.Text.Json.Serialization;
using MySqlHa.Backups;

namespace MySqlHa.Cli;

/// <summary>The output of 'mysqlha restore --json'. Scripts read it, so properties may be added but never changed.</summary>
/// <param name="Outcome">done, or possible (a dry run).</param>
/// <param name="Cluster">The cluster that made the backups.</param>
/// <param name="Copy">The base copy that is restored first.</param>
/// <param name="Transactions">The GTID set of the restored data.</param>
/// <param name="Replayed">Number of transactions that are replayed from the log.</param>
/// <param name="Last">The last transaction that is included; null: the log does not show it.</param>
/// <param name="Next">The first transaction that is left out; null: nothing later was archived.</param>
/// <param name="ArchiveEnds">The archive contains everything that was committed until then.</param>
/// <param name="Notes">Remarks for the user, one sentence each.</param>
internal sealed record RestoreReport(
    string Outcome, string Cluster, string Copy, string Transactions, long Replayed,
    ReportedTransaction? Last, ReportedTransaction? Next, DateTimeOffset? ArchiveEnds,
    long CopyBytes, long LogBytes, long NeededBytes, IReadOnlyList<string> Notes)
{
    /// <summary>Estimated duration of the restore; set only in a dry run.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? EstimatedSeconds { get; init; }

    /// <summary>Estimated time after the restore until a cluster of several nodes takes writes; set only in a dry run.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? EstimatedCloneSeconds { get; init; }

    public static RestoreReport Of(
        string outcome, string cluster, RestorePlan plan, IEnumerable<string> notes)
    {
        var last = ReportedTransaction.Of(plan.Last);
        var next = ReportedTransaction.Of(plan.Next);
        return new(
            outcome, cluster, plan.Copy.Id, plan.Transactions.ToString(), plan.Replayed.Count, last, next,
            plan.ArchiveEnds, plan.CopyBytes, plan.LogBytes, plan.NeededBytes, [.. notes]);
    }

    public string ToJson() => JsonSerializer.Serialize(this, RestoreJson.Default.RestoreReport);
}

internal sealed record ReportedTransaction(string Gtid, DateTimeOffset Committed)
{
    public static ReportedTransaction? Of(LoggedTransaction? one) =>
        one is null ? null : new ReportedTransaction(one.Gtid, one.Committed);
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, WriteIndented = true)]
[JsonSerializable(typeof(RestoreReport))]
[JsonSerializable(typeof(FoundTransaction))]
[JsonSerializable(typeof(RetireReport))]
internal sealed partial class RestoreJson : JsonSerializerContext;
