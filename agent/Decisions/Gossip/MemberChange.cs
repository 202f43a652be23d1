namespace MySqlHa.Gossip;

/// <summary>
/// A member's record changed in this node's table. <paramref name="Before"/> is null for a new member. <paramref name="Reason"/> continues
/// a sentence that begins with the member's name, such as "joined the ring".
/// </summary>
public sealed record MemberChange(MemberRecord? Before, MemberRecord After, string Reason);
