namespace MySqlHa.Model;

/// <summary>How a background job of this agent does.</summary>
/// <param name="SucceededAt">Null: no round has succeeded since the agent started.</param>
/// <param name="Problem">Why the job keeps failing; empty: it does not.</param>
public sealed record JobHealth(string Name, DateTimeOffset? SucceededAt = null, string Problem = "");
