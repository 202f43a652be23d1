namespace MySqlHa.Model;

/// <summary>The sender of a request: the name of the token, and the address. Never the token itself.</summary>
/// <param name="Name">The token's name in the token file; <c>ring</c>: the ring's own token.</param>
/// <param name="Role"><c>admin</c>, <c>read</c> or <c>proxy</c>.</param>
/// <param name="From">The sender's address, as seen by the node that received the request.</param>
public sealed record Caller(string Name, string Role, string From)
{
    public const string Admin = "admin";
    public const string Reader = "read";

    /// <summary>May read, and take part in switchovers as a session proxy.</summary>
    public const string Proxy = "proxy";

    /// <summary>The name of the ring's own token.</summary>
    public const string Ring = "ring";
}
