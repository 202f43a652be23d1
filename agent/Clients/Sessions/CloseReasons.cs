using MySqlHa.Model;
using MySqlHa.Packets;

namespace MySqlHa.Sessions;

/// <summary>Why the proxy closes a session. These are labels of a metric, and never change.</summary>
internal static class CloseReasons
{
    public const string TemporaryTable = "temporary-table";
    public const string UserLock = "user-lock";
    public const string JobLock = "job-lost-lock";
    public const string LostValue = "lost-value";
    public const string TableLock = "table-lock";
    public const string UserVariable = "user-variable";
    public const string SystemVariable = "system-variable";
    public const string TextPrepare = "text-prepare";
    public const string Handler = "handler";
    public const string Cursor = "cursor-or-long-data";
    public const string Xa = "xa";
    public const string UnknownState = "unknown-state";
    public const string Refused = "refused-by-leader";
    public const string AnswerCut = "answer-cut";
    public const string PartlyDone = "partly-done";
    public const string OutcomeUnknown = "outcome-unknown";
    public const string LostTransaction = "lost-transaction";
    public const string NoLeader = "no-leader";
    public const string EndedByServer = "ended-by-server";
    public const string ProxyStops = "proxy-stops";
}

/// <param name="reason">One of <see cref="CloseReasons"/>; null: it is not counted.</param>
/// <param name="error">The last packet for the client.</param>
internal sealed class SessionClosedException(string? reason, SqlError? error = null)
    : Exception("the proxy closes the session")
{
    public string? Reason => reason;

    public SqlError? Error => error;

    public bool IsForLostLock => reason is CloseReasons.UserLock or CloseReasons.JobLock;
}
