using System.Text.Json;
using System.Text.Json.Serialization;
using MySqlHa.ApiClient;
using MySqlHa.Backups;

namespace MySqlHa.Cli;

/// <summary>The output of 'mysqlha undo --json'. Scripts read it, so properties may be added but never changed.</summary>
internal sealed class UndoReport
{
    public ChangeOutcome Outcome { get; set; } = ChangeOutcome.Failed;

    public string Message { get; set; } = "";

    /// <summary>The oldest chosen transaction. Null: none was found, or it cannot be reversed.</summary>
    public FoundTransaction? Transaction { get; set; }

    /// <summary>The number of transactions with a change that is reversed.</summary>
    public long Transactions { get; set; }

    /// <summary>The changes that the plan reverses.</summary>
    public List<FoundTable> Tables { get; } = [];

    /// <summary>What the plan leaves as it is.</summary>
    public List<string> Notes { get; } = [];

    /// <summary>The number of changes of rows that are reversed, or that could be.</summary>
    public long Rows { get; set; }

    /// <summary>The rows that have changed since, and are left out.</summary>
    public List<string> ChangedSince { get; } = [];

    /// <summary>Always empty: what could be wrong is refused.</summary>
    public List<string> Warnings { get; } = [];

    /// <summary>The script that reverses the transaction; empty with --apply.</summary>
    public List<string> Statements { get; } = [];

    /// <summary>The commands that restore the data of a transaction that cannot be reversed.</summary>
    public List<string> RestoreCommands { get; } = [];

    public void Describe(UndoPlan plan)
    {
        Transaction = FoundTransaction.Of(plan.First, plan.FirstContent, plan.ColumnsOf);
        (Transactions, Rows) = (plan.Transactions, plan.Rows);
        Tables.AddRange(plan.Tables.Select(table => FoundTable.Of(table.Name, table.Rows, table.Columns)));
        Notes.AddRange(plan.Notes.Concat(UndoPlanText.Notes(plan)));
    }

    public void Fail(Exception error)
    {
        Message = error is OperationCanceledException ? "interrupted" : error.Message;
        Outcome = error switch
        {
            RestoreRefusedException => ChangeOutcome.Refused,
            ClientException { ExitCode: ExitCodes.Refused or ExitCodes.Usage } =>
                ChangeOutcome.Refused,
            RestoreFailedException { LeftSomething: true } => ChangeOutcome.Unknown,
            _ => ChangeOutcome.Failed,
        };
    }

    public string ToJson() => JsonSerializer.Serialize(this, UndoJson.Default.UndoReport);
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, WriteIndented = true)]
[JsonSerializable(typeof(UndoReport))]
internal sealed partial class UndoJson : JsonSerializerContext;
