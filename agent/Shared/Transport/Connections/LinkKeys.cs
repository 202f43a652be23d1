namespace MySqlHa.Transport;

/// <summary>The fingerprints of the keys that a connection was made with.</summary>
/// <param name="Own">The key with which this node authenticated itself.</param>
/// <param name="Peers">The key with which the peer authenticated itself.</param>
internal readonly record struct LinkKeys(string Own, string Peers);
