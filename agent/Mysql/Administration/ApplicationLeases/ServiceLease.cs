namespace MySqlHa.Administration;

/// <summary>The current lease of one service, as stored in the database.</summary>
/// <param name="Leader">Null: there is no leader.</param>
/// <param name="Term">The last term that began; 0: none yet.</param>
/// <param name="LeaseMs">Length of the lease in milliseconds, counted from each reaffirmation.</param>
/// <param name="LeftMs">Time until the lease ends, in milliseconds.</param>
/// <param name="Closing">A re-election was requested, so the lease is not extended any more.</param>
/// <param name="Anew">Another server wrote the lease, so <paramref name="LeftMs"/> counts only from the next campaign on.</param>
/// <param name="ElectedUtc">
/// When the term began, by the clock of the server that was MySQL's leader then; null: there was no term yet.
/// </param>
public sealed record ServiceLease(
    string Service, string? Leader, long Term, long LeaseMs, long LeftMs, bool Closing, bool Anew, string? ElectedUtc);

/// <summary>The result of making a candidate the leader.</summary>
/// <param name="Former">The previous leader; null: there was none, or it was the same candidate.</param>
/// <param name="FormerLeftMs">How long the previous leader may still act as leader, in milliseconds.</param>
public sealed record ForcedLeader(string Service, string Leader, long Term, string? Former, long FormerLeftMs);
