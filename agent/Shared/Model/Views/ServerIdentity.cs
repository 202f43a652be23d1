namespace MySqlHa.Model;

/// <summary>What others need to verify a member's mysqld. It is public, and only as trustworthy as the way by which it came.</summary>
public sealed record ServerIdentity
{
    /// <summary>The member's agent has not seen its mysqld's certificate yet.</summary>
    public static ServerIdentity Unknown { get; } = new();

    /// <summary>The SHA-256 of the owner's certificate; empty: it is the cluster's.</summary>
    public string Sha256 { get => field ?? ""; init; }

    /// <summary>
    /// As PEM. For the owner's certificate, its chain up to the root; empty: the root is missing. For the cluster's, the member's
    /// authorities while the ring key changes, because others may finish that change first.
    /// </summary>
    public string Authority { get => field ?? ""; init; }

    /// <summary>Whether the certificate is valid for the member's address.</summary>
    public bool NamesAddress { get; init; }

    /// <summary>This and <see cref="Until"/>: when the whole chain is valid; null: unknown.</summary>
    public DateTimeOffset? From { get; init; }

    public DateTimeOffset? Until { get; init; }

    /// <summary>Whether another mysqld can verify it. Unlike an agent, that needs the root, and checks dates.</summary>
    public bool SatisfiesMysqld(DateTimeOffset now) =>
        (Sha256.Length == 0 || Authority.Length > 0) && From <= now && now < Until - TimeSpan.FromMinutes(1);
}
