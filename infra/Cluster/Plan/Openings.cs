namespace MySqlHa.Infra.Plan;

/// <summary>One ingress rule.</summary>
/// <param name="Protocol">tcp or udp.</param>
/// <param name="From">Address ranges with access.</param>
/// <param name="Groups">Security groups with access.</param>
/// <param name="Members">Whether the nodes have access.</param>
/// <param name="Balancer">Whether the load balancer and its clients have access.</param>
internal sealed record Opening(
    string Description, string Protocol, int Port, IReadOnlyList<Cidr> From, IReadOnlyList<string> Groups, bool Members, bool Balancer);

/// <summary>All ingress rules.</summary>
internal static class Openings
{
    /// <summary>AWS's default quota of inbound rules in a security group. An account may have a higher one.</summary>
    private const int RuleQuota = 60;

    /// <summary>AWS's default quota of security groups for a network interface.</summary>
    private const int GroupQuota = 5;

    private const string Binlog = "binlog";
    private const string ClientCensus = "census for clients";

    /// <summary>Openings that a cluster works without. If they do not fit, the last one is left out first.</summary>
    private static readonly string[] Optional = [Binlog, ClientCensus];

    public static IReadOnlyList<Opening> Of(Settings settings)
    {
        var balancer = settings.HasLoadBalancer;
        var ssh = ForOperators(settings, "ssh", Ports.Ssh, StackKeys.SshFrom, settings.SshFrom);
        var census = ForOperators(settings, "census", Ports.Http, StackKeys.CensusFrom, settings.CensusFrom);
        var clients = ForClients(settings, ClientCensus, Ports.Http, members: false, balancer: false);
        return
        [
            ssh,
            census with { Members = true, Balancer = balancer },
            new("ring", "tcp", Ports.Ring, settings.RingFrom, settings.GroupsOf(StackKeys.RingFrom), Members: true, Balancer: false),
            new("gossip", "udp", Ports.Ring, settings.RingFrom, settings.GroupsOf(StackKeys.RingFrom), Members: true, Balancer: false),
            ForClients(settings, "mysql", Ports.Mysql, members: true, balancer: false),
            ForClients(settings, "writers", Ports.Writers, members: false, balancer),
            ForClients(settings, "readers", Ports.Readers, members: false, balancer),
            // A drill on one node connects to the session proxies of all.
            ForClients(settings, "sessions", Ports.Sessions, members: true, balancer),
            // The leader's node forwards such readers to this port of a follower.
            ForClients(settings, Binlog, Ports.Binlog, members: true, balancer),
            // AWS refuses a rule that a group has already.
            clients with { From = [.. clients.From.Except(census.From)], Groups = [.. clients.Groups.Except(census.Groups)] },
        ];
    }

    /// <summary>The load balancer's ingress rules.</summary>
    public static IReadOnlyList<Opening> OfLoadBalancer(Settings settings) =>
    [
        ForClients(settings, "writers", Ports.Writers, members: false, balancer: false),
        ForClients(settings, "readers", Ports.Readers, members: false, balancer: false),
        ForClients(settings, "sessions", Ports.Sessions, members: false, balancer: false),
        ForClients(settings, Binlog, Ports.Binlog, members: false, balancer: false),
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
            yield return "MySQL and the census are open to the whole internet: set clientsFrom to the networks of your applications";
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

        foreach (var opening in Omitted(settings))
        {
            yield return $"port {opening.Port} stays closed to clientsFrom, because its rules would exceed AWS's default quota of "
                + $"{RuleQuota} and the machines have no room for another group: merge entries of clientsFrom, or open it in one of "
                + "securityGroupIds";
        }
    }

    /// <summary>
    /// Whether the clients' rules for the ports 6450, 6451 and 9631 are in a second security group, because one has no room for all. An
    /// optional opening does not displace the operator's own group, which may have rules.
    /// </summary>
    internal static bool HasSecondGroup(Settings settings)
    {
        var free = GroupQuota - settings.Existing.SecurityGroupIds.Count;
        return Fit(Without(settings, Optional)) ? !Fit(Of(settings)) && free >= 3 : free >= 2;
    }

    /// <summary>Whether the machines can have the group for the operator's own rules beside all others.</summary>
    internal static bool HasRoomForCustomGroup(Settings settings) =>
        settings.Existing.SecurityGroupIds.Count + (HasSecondGroup(settings) ? 2 : 1) < GroupQuota;

    internal static IEnumerable<Opening> OfFirstGroup(Settings settings) => HasSecondGroup(settings)
        ? Of(settings).Where(opening => !MayMove(opening))
        : Without(settings, [.. Omitted(settings).Select(opening => opening.Description)]);

    internal static IEnumerable<Opening> OfSecondGroup(Settings settings) => Of(settings).Where(MayMove);

    /// <summary>The optional openings that alone exceed the quota. With them AWS would refuse the upgrade of a stack that worked.</summary>
    internal static IEnumerable<Opening> Omitted(Settings settings)
    {
        if (HasSecondGroup(settings) || Fit(Of(settings)) || !Fit(Without(settings, Optional)))
        {
            return [];
        }

        var omitted = Fit(Without(settings, [ClientCensus])) ? [ClientCensus] : Optional;
        return Of(settings).Where(opening => omitted.Contains(opening.Description));
    }

    private static bool MayMove(Opening opening) => opening.Port == Ports.Sessions || Optional.Contains(opening.Description);

    private static IEnumerable<Opening> Without(Settings settings, string[] descriptions) =>
        Of(settings).Where(opening => !descriptions.Contains(opening.Description));

    private static bool Fit(IEnumerable<Opening> openings) => CountRules(openings) <= RuleQuota;

    /// <param name="given">The key's own ranges.</param>
    private static Opening ForOperators(Settings settings, string what, int port, string key, IReadOnlyList<Cidr> given)
    {
        var auto = settings.AutoKeys.Contains(key) ? settings.AutoRanges : [];
        Cidr[] from = [.. given, .. auto.Where(own => !given.Any(range => range.Contains(own)))];
        return new Opening(what, "tcp", port, from, settings.GroupsOf(key), Members: false, Balancer: false);
    }

    private static int CountRules(IEnumerable<Opening> openings) =>
        openings.Sum(o => o.From.Count + o.Groups.Count + (o.Members ? 1 : 0) + (o.Balancer ? 1 : 0));

    private static Opening ForClients(Settings settings, string what, int port, bool members, bool balancer) =>
        new(what, "tcp", port, settings.ClientsFrom, settings.GroupsOf(StackKeys.ClientsFrom), members, balancer);
}
