namespace MySqlHa.Model;

/// <summary>Explains each code that a <see cref="Reason"/> shows to users.</summary>
public static class ReasonCodes
{
    internal static IReadOnlyList<ReasonGroup> Groups { get; } =
    [
        LeadershipReasons.Failover,
        LeadershipReasons.Candidates,
        LeadershipReasons.Handover,
        LeadershipReasons.Health,
        DataReasons.Replication,
        DataReasons.Differences,
        DataReasons.Cloning,
        DataReasons.Backups,
        NodeReasons.Mysqld,
        NodeReasons.Identity,
        NodeReasons.Joining,
        NodeReasons.Votes,
        RequestReasons.Answers,
        RequestReasons.Settings,
        RequestReasons.Restarts,
        RequestReasons.LinksAndUpgrades,
    ];

    public static IEnumerable<ReasonDescription> Descriptions => Groups.SelectMany(g => g.Reasons);

    public static IEnumerable<string> All => Descriptions.SelectMany(reason => reason.Codes);

    public static ReasonDescription? Find(string code) =>
        Descriptions.FirstOrDefault(reason => reason.Codes.Contains(code));
}

internal sealed record ReasonGroup(string Title, IReadOnlyList<ReasonDescription> Reasons);

/// <summary>The meaning and the remedy of one code, or of several that share them.</summary>
/// <param name="Page">The page with the details, relative to docs/.</param>
public sealed record ReasonDescription(
    IReadOnlyList<string> Codes, string Meaning, string Remedy, string? Page = null);
