namespace MySqlHa.Machines.Engine;

/// <summary>An operation in progress. A killed run leaves it in the state.</summary>
/// <param name="Verb">creating, updating or deleting.</param>
public sealed record PendingOperation(string Urn, string Verb);
