namespace MySqlHa.Infra.Plan;

/// <summary>One ingress rule.</summary>
/// <param name="Protocol">tcp or udp.</param>
/// <param name="From">Address ranges with access.</param>
/// <param name="Groups">Security groups with access.</param>
/// <param name="Members">Whether the nodes have access.</param>
/// <param name="Balancer">Whether the load balancer and its clients have access.</param>
public sealed record Opening(
    string Description, string Protocol, int Port, IReadOnlyList<Cidr> From, IReadOnlyList<string> Groups, bool Members, bool Balancer);

/// <summary>All ingress rules.</summary>
public static class Openings
{
    /// <summary>AWS's default quota of inbound rules in a security group. An account may have a higher one.</summary>
    private const int RuleQuota = 60;

    /// <summary>AWS's default quota of security groups for a network interface.</summary>
    private const int GroupQuota = 5;

    public static IReadOnlyList<Opening> Of(Settings settings)
    {
        var balancer = settings.HasLoadBalancer;
        return
        [
            new("ssh", "tcp", Ports.Ssh, settings.SshFrom, settings.GroupsOf("sshFrom"), Members: false, Balancer: false),
            new("census", "tcp", Ports.Http, settings.CensusFrom, settings.GroupsOf("censusFrom"), Members: true, balancer),
            new("ring", "tcp", Ports.Ring, settings.RingFrom, settings.GroupsOf("ringFrom"), Members: true, Balancer: false),
            new("gossip", "udp", Ports.Ring, settings.RingFrom, settings.GroupsOf("ringFrom"), Members: true, Balancer: false),
            ForClients(settings, "mysql", Ports.Mysql, members: true, balancer: false),
            ForClients(settings, "writers", Ports.Writers, members: false, balancer),
            ForClients(settings, "readers", Ports.Readers, members: false, balancer),
            // A drill on one node connects to the session proxies of all.
            ForClients(settings, "sessions", Ports.Sessions, members: true, balancer),
            // The leader's node forwards such readers to this port of a follower.
            ForClients(settings, "binlog", Ports.Binlog, members: true, balancer),
        ];
    }

    /// <summary>The load balancer's ingress rules.</summary>
    public static IReadOnlyList<Opening> OfLoadBalancer(Settings settings) =>
    [
        ForClients(settings, "writers", Ports.Writers, members: false, balancer: false),
        ForClients(settings, "readers", Ports.Readers, members: false, balancer: false),
        ForClients(settings, "sessions", Ports.Sessions, members: false, balancer: false),
        ForClients(settings, "binlog", Ports.Binlog, members: false, balancer: false),
    ];

    /// <summary>Warnings about ports that are open to the internet, and about too many rules.</summary>
    public static IEnumerable<string> Warnings(Settings settings) => [.. OpenToAll(settings), .. BeyondQuota(settings)];

    internal static IEnumerable<string> OpenToAll(Settings settings)
    {
        if (settings.SshFrom.Contains(Cidr.Everywhere))
        {
            yield return "ssh is open to the whole internet (keys only): set sshFrom to the networks you log in from";
        }

        if (settings.CensusFrom.Contains(Cidr.Everywhere))
        {
            var more = settings.ShowsAllWithoutToken ? ", and so can versions, names of accounts and tables, and the audit" : "";
            yield return $"the census can be read from the whole internet{more}: set censusFrom to the networks that need it";
        }

        if (settings.RingFrom.Contains(Cidr.Everywhere))
        {
            yield return "the agents' own port is open to the whole internet: remove 0.0.0.0/0 from ringFrom";
        }

        if (settings.ClientsFrom.Contains(Cidr.Everywhere))
        {
            yield return "MySQL is open to the whole internet: set clientsFrom to the networks of your applications";
        }
    }

    internal static IEnumerable<string> BeyondQuota(Settings settings)
    {
        if (!HasRoomForCustomGroup(settings))
        {
            yield return $"AWS allows a machine {GroupQuota} security groups by default, so the machines do not get the group of the "
                + "output securityGroupId: use one of securityGroupIds in its place";
        }

        var rules = CountRules(OfFirstGroup(settings));
        if (rules > RuleQuota)
        {
            yield return $"the nodes' security group needs {rules} inbound rules, and AWS allows {RuleQuota} by default: merge entries of "
                + "clientsFrom, or raise the quota 'Inbound or outbound rules per security group'";
        }

        if (OmitsBinlog(settings))
        {
            yield return $"port {Ports.Binlog} stays closed, because its rules would exceed AWS's default quota of {RuleQuota} and the "
                + "machines have no room for another group: merge entries of clientsFrom, or open it in one of securityGroupIds";
        }
    }

    /// <summary>
    /// Whether the rules of the ports 6450 and 6451 are in a second security group, because one has no room for all. Port 6451 alone does
    /// not displace the operator's own group, which stacks of earlier releases may rely on.
    /// </summary>
    internal static bool HasSecondGroup(Settings settings)
    {
        var free = GroupQuota - settings.Existing.SecurityGroupIds.Count;
        return CountRules(WithoutBinlog(settings)) > RuleQuota ? free >= 2 : CountRules(Of(settings)) > RuleQuota && free >= 3;
    }

    /// <summary>Whether the machines can have the group for the operator's own rules beside all others.</summary>
    internal static bool HasRoomForCustomGroup(Settings settings) =>
        settings.Existing.SecurityGroupIds.Count + (HasSecondGroup(settings) ? 2 : 1) < GroupQuota;

    internal static IEnumerable<Opening> OfFirstGroup(Settings settings) =>
        HasSecondGroup(settings) ? Of(settings).Where(opening => !MayMove(opening))
        : OmitsBinlog(settings) ? WithoutBinlog(settings)
        : Of(settings);

    internal static IEnumerable<Opening> OfSecondGroup(Settings settings) => Of(settings).Where(MayMove);

    private static bool MayMove(Opening opening) => opening.Port is Ports.Sessions or Ports.Binlog;

    /// <summary>Whether only the rules of port 6451 exceed the quota. AWS would then refuse the upgrade of a stack that worked.</summary>
    private static bool OmitsBinlog(Settings settings) =>
        !HasSecondGroup(settings) && CountRules(Of(settings)) > RuleQuota && CountRules(WithoutBinlog(settings)) <= RuleQuota;

    private static IEnumerable<Opening> WithoutBinlog(Settings settings) => Of(settings).Where(opening => opening.Port != Ports.Binlog);

    private static int CountRules(IEnumerable<Opening> openings) =>
        openings.Sum(o => o.From.Count + o.Groups.Count + (o.Members ? 1 : 0) + (o.Balancer ? 1 : 0));

    private static Opening ForClients(Settings settings, string what, int port, bool members, bool balancer) =>
        new(what, "tcp", port, settings.ClientsFrom, settings.GroupsOf("clientsFrom"), members, balancer);
}
