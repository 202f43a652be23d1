using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>An operator's request. It is recorded in the replicated state before it is carried out.</summary>
/// <param name="Via">The node that received the request.</param>
/// <param name="Call">
/// The number of the call on that node. Together with <paramref name="Via"/> and <paramref name="At"/> it identifies the request.
/// </param>
/// <param name="At">Unix milliseconds by the controller's wall clock.</param>
/// <param name="Request">The request as a sentence.</param>
public sealed record AuditEntry(NodeId Via, long Call, long At, Caller Caller, string Request)
{
    /// <summary>Characters of a reason that are kept: 200 entries are in every snapshot.</summary>
    private const int LongestText = 400;

    /// <summary>The sequence number, from 1. It is assigned when the entry is applied.</summary>
    public long Number { get; init; }

    /// <summary>How the request ended; null: it is under way, or the result is unknown.</summary>
    public OperatorAnswer? Answer { get; init; }

    public AuditEntry With(OperatorAnswer answer) => this with { Answer = Short(answer) };

    public bool IsFor(NoteAnswer note) => Via == note.Via && Call == note.Call && At == note.At;

    /// <summary>Reduces an answer to its outcome and reason, so that no password is stored.</summary>
    public static OperatorAnswer Short(OperatorAnswer answer)
    {
        var why = answer.Reason;
        if (why.Text.Length > LongestText)
        {
            why = why with { Text = string.Concat(why.Text.AsSpan(0, LongestText - 1), "…") };
        }

        return new OperatorAnswer(answer.Outcome, why);
    }
}
