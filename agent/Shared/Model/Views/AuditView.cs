namespace MySqlHa.Model;

/// <summary>An operator's request: who requested what, when and where, and how it ended.</summary>
/// <param name="Number">Counted from 1 since the cluster was founded.</param>
/// <param name="At">By the wall clock of the controller that accepted it.</param>
/// <param name="Who">The name of the token.</param>
/// <param name="Role"><c>admin</c>.</param>
/// <param name="From">The address that the request came from.</param>
/// <param name="Via">The node that received the request.</param>
/// <param name="Request">As a sentence: <c>switchover to db2</c>.</param>
/// <param name="Outcome">Null: under way, or the controller was lost before it could answer.</param>
/// <param name="Reason">Why, or what was done; null with the outcome.</param>
public sealed record AuditView(
    long Number,
    DateTimeOffset At,
    string Who,
    string Role,
    string From,
    string Via,
    string Request,
    OperatorOutcome? Outcome,
    Reason? Reason);
