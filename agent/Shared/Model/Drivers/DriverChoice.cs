using System.Collections.Immutable;

namespace MySqlHa.Model;

/// <summary>The string of one driver or framework for this cluster, as <c>mysqlha dsn</c> prints it.</summary>
/// <param name="Text">PASSWORD stands for the password.</param>
/// <param name="Note">What it cannot verify, or what else it needs for that; null: nothing.</param>
public sealed record DriverChoice(string Name, string Text, string? Note)
{
    /// <summary>The CA file that the strings name, unless the user has chosen another.</summary>
    public const string UsualFile = "mysqlha-ca.pem";

    public static IReadOnlyList<DriverString> Forms { get; } = [.. DriverString.All, .. FrameworkSettings.All];

    public static bool Serves(MemberView member) => member.Voter || member.Standing == MemberStanding.Learner;

    /// <summary>Null: a string that verifies the servers connects to each of these members.</summary>
    public static string? WhyUnverifiable(IEnumerable<MemberView> members, DateTimeOffset now) =>
        members.FirstOrDefault(member => IsUnverifiable(member, now)) switch
        {
            null => null,
            { Identity: null } member => $"{member.Name} has your own certificate, and an agent that does not tell which: upgrade it",
            var member => $"{member.Name} has your own certificate, which has expired, lacks its root in ssl_ca, "
                + $"or is not valid for {member.Address.Host}: replace it",
        };

    /// <summary>
    /// The strings for the best port. Drivers that take one address get the answering node, which is known to run. Empty: there is no
    /// address yet.
    /// </summary>
    public static ImmutableArray<DriverChoice> AllFor(ClusterView view, string user)
    {
        var members = view.Members.Where(m => view.Proxy is null ? m.Id == view.Leader : Serves(m));
        if (members.OrderByDescending(m => m.Id == view.Self).ToList() is not [var first, ..] ordered)
        {
            return [];
        }

        var port = view.Proxy?.Sessions?.Port ?? view.Proxy?.ReadWrite.Port ?? first.Address.MysqlPort;
        var wanted = new DriverString.Wanted([.. ordered.Select(m => m.Address.Host)], port, user, "", UsualFile);
        return [.. Forms.Select(form => new DriverChoice(form.Name, form.Of(wanted), form.Note))];
    }

    private static bool IsUnverifiable(MemberView member, DateTimeOffset now) =>
        member.Certificate == MemberView.OfOwner && !(member.Identity is { NamesAddress: true } identity && identity.SatisfiesMysqld(now));
}
