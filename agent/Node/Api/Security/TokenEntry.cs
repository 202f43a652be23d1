namespace MySqlHa.Api;

/// <summary>A known token: only its hash is stored, never the token itself.</summary>
/// <param name="Name">Shown in the audit log.</param>
/// <param name="Role"><c>admin</c>, <c>read</c> or <c>proxy</c>.</param>
/// <param name="Sha256">Hash of the token's text.</param>
internal sealed record TokenEntry(string Name, string Role, byte[] Sha256);
