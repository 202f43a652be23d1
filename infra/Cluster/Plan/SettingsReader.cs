using System.Globalization;
using System.Text.RegularExpressions;

namespace MySqlHa.Infra.Plan;

/// <summary>From the stack's configuration, as text by key, to <see cref="Settings"/>. Pure.</summary>
internal static partial class SettingsReader
{
    /// <summary>Stands in a preview for a value that is not known yet.</summary>
    internal const string Placeholder = "known-after-up";

    private static readonly string[] AgentYamlKeys = [StackKeys.Agent, StackKeys.MysqlSettings, StackKeys.Tags, StackKeys.Backup];

    // The regions whose first three zones are not a, b and c for every account.
    private static readonly Dictionary<string, string> FirstZones = new() { ["ap-northeast-1"] = "acd", ["ca-central-1"] = "abd" };

    /// <summary>Throws <see cref="PlanException"/> with all problems at once.</summary>
    /// <param name="region">The provider's <c>aws:region</c>; null: not set.</param>
    /// <param name="values">The configuration, by keys without a prefix. Lists and mappings are JSON, as Pulumi hands them over.</param>
    /// <param name="secret">Keys whose values are wholly or partly secret.</param>
    public static Settings Read(
        string stackName, string? region, IReadOnlyDictionary<string, string> values, IEnumerable<string>? secret = null)
    {
        var hidden = (secret ?? []).ToHashSet();
        var read = new ValueReader(values.ToDictionary(v => v.Key, v => SavedText.Clean(v.Value).Trim()), hidden);
        read.CheckKeys(StackKeys.Names);
        // Invalid characters are harmless in a public key's comment.
        string Checked(string key) => (key == StackKeys.SshPublicKey ? read.Raw(key)?.Split(' ')[0] : read.Raw(key)) ?? "";
        foreach (var key in StackKeys.Names.Where(key => !SavedText.WasUtf8(Checked(key))))
        {
            read.Refuse(key, "contains characters that are not UTF-8", "save the text as UTF-8");
        }

        var given = ReadAll(read, stackName, read.Required("aws:region", region, RegionPattern(), "a region like eu-central-1"));
        CheckRelations(read, given);
        given = given with { AgentYamlIsSecret = AgentYamlKeys.Any(hidden.Contains) };
        return read.Problems.Count == 0 ? given : throw new PlanException(read.Problems);
    }

    /// <summary>Reads the settings of a component. Resource names and the default group derive from the component's name.</summary>
    /// <param name="name">The component's name.</param>
    public static Settings ReadComponent(
        string name, string stackName, string region, IReadOnlyDictionary<string, string> values, IEnumerable<string> secret)
    {
        if (!ComponentPattern().IsMatch(name))
        {
            throw new PlanException(
                [$"name '{name}': AWS resource names begin with it: use 1 to 40 letters, digits, '-', '_' and '.', a letter first"]);
        }

        if ($"{name}-".StartsWith("sg-", StringComparison.OrdinalIgnoreCase))
        {
            throw new PlanException([$"name '{name}': AWS allows no security group whose name begins with sg-: use another name"]);
        }

        var given = new Dictionary<string, string>(values);
        if (GroupPattern().IsMatch(name))
        {
            _ = given.TryAdd(StackKeys.Group, name);
        }

        return Read(stackName, region, given, secret) with { ResourcePrefix = $"{name}-" };
    }

    /// <summary>A stack is for production if its name says so: <c>production</c>, <c>prod</c>, <c>shop-prod-eu</c>.</summary>
    public static bool IsProduction(string stackName) => ProductionPattern().IsMatch(stackName);

    private static Settings ReadAll(ValueReader read, string stackName, string region)
    {
        var nodes = read.Optional(StackKeys.Nodes, NodesPattern(), "1, or a whole number from 3 to 9") is { } count
            ? int.Parse(count, CultureInfo.InvariantCulture)
            : StackKeys.Nodes.Default;
        var architecture = Architecture.Named(read.Word(StackKeys.Architecture))!;
        var withoutToken = read.Word(StackKeys.WithoutToken);
        var ssh = Sources.Read(read, StackKeys.SshFrom);
        var census = Sources.Read(read, StackKeys.CensusFrom);
        var ring = Sources.Read(read, StackKeys.RingFrom);
        var clients = Sources.Read(read, StackKeys.ClientsFrom);
        Sources[] sources = [ssh, census, ring, clients];
        var settings = new Settings
        {
            StackName = stackName,
            Region = region,
            Group = read.Text(StackKeys.Group, GroupPattern(), "1 to 32 lower-case letters, digits and '-', a letter first"),
            Nodes = nodes,
            Zones = read.List(StackKeys.Zones with { Default = ZonesOf(region) }, "a list of zones, like [\"eu-central-1a\", …]"),
            ZonesGiven = read.Has(StackKeys.Zones),
            Network = read.Named(
                StackKeys.Network,
                text => Cidr.Parse(text) is { IsPrivate: true, Bits: >= 16 and <= 22 } good ? new Box(good) : null,
                "a private IPv4 network like 10.20.0.0/16, /16 to /22", new Box(Cidr.Parse(StackKeys.Network.Default!)!.Value)).Value,
            Architecture = architecture,
            InstanceType = read.Named(StackKeys.InstanceType, text => InstanceTypeName.ArchitectureOf(text) is null ? null : text,
                "an EC2 instance type like m7g.large", architecture.DefaultInstanceType),
            RootGb = read.Number(StackKeys.RootGb),
            DataGb = read.Number(StackKeys.DataGb),
            SshFrom = ssh.Ranges,
            CensusFrom = census.Ranges,
            RingFrom = ring.Ranges,
            ClientsFrom = clients.Ranges,
            AutoKeys = [.. sources.Where(source => source.HasAuto).Select(source => source.Key)],
            GroupsFrom = sources.Where(source => source.Groups.Count > 0).ToDictionary(source => source.Key, source => source.Groups),
            LoadBalancer = read.Word(StackKeys.LoadBalancer),
            PreservesClientIp = read.Switch(StackKeys.PreserveClientIp),
            SshPublicKey = read.Optional(
                StackKeys.SshPublicKey, PublicKeyPattern(), "one line that begins with ssh-ed25519 or ssh-rsa (EC2 accepts no other type)"),
            Timing = read.Word(StackKeys.Timing),
            Durability = read.Word(StackKeys.Durability),
            OneFlush = read.Switch(StackKeys.OneFlush),
            MysqlSettings = read.MysqlSettings(StackKeys.MysqlSettings),
            Agent = AgentKeys.Agent(read, withoutToken),
            ShowsAllWithoutToken = withoutToken == "all" && !AgentKeys.ReadNeedsToken(read),
            MaintenanceWindow = WindowOf(read),
            Tokens = AgentKeys.Tokens(read),
            Tags = AgentKeys.Tags(read, nodes),
            ClientUser = read.Text(
                StackKeys.ClientUser,
                UserPattern(),
                "letters, digits and _, at most 32, a letter first; not root, and not beginning with mysql"),
            Ubuntu = read.Text(StackKeys.Ubuntu, UbuntuPattern(), "a release with long-term support, 26.04 or later"),
            MysqlVersion = read.Optional(
                StackKeys.MysqlVersion, MysqlVersionPattern(), "a version like 8.4.10, or 8.4.10-0ubuntu0.26.04.1"),
            Image = read.Optional(StackKeys.Image, ImagePattern(), "the id of an image, like ami-0123456789abcdef0"),
            LoginUser = read.Text(StackKeys.LoginUser, LoginPattern(), "a user of the image, root or one with sudo"),
            ProtectData = read.Switch(StackKeys.ProtectData with { Default = IsProduction(stackName) }),
            AgentArchive = read.Optional(StackKeys.AgentArchive, ArchivePattern(), "the path of a .deb or .tar.gz"),
            AcceptsInterruption = read.Switch(StackKeys.AcceptInterruption),
            WaitSeconds = read.Number(StackKeys.WaitSeconds),
            Standby = StandbySource.Read(read),
        };
        settings = ExistingReader.Read(read, MachineSize.WithBufferPool(settings));
        settings = BackupReader.Read(read, settings);
        return settings with
        {
            Restore = Restore.Read(read, settings),
            Monitoring = Monitoring.Read(read, settings),
            Link = Link.Read(read),
        };
    }

    private static void CheckRelations(ValueReader read, Settings settings)
    {
        // AWS reports the zones of existing subnets.
        if (settings.Existing.SubnetIds.Count == 0)
        {
            CheckZones(read, settings);
        }

        CheckMachines(read, settings);
        CheckAccess(read, settings);
        var audit = settings.Agent.GetValueOrDefault("audit");
        if (audit is not (null or "audit: false" or "audit: \"false\"") && settings is { Backup: null, BackupByDefault: null })
        {
            read.Refuse($"{StackKeys.Agent}.audit", "needs backups", "its records are kept in their bucket: remove backup.to");
        }
    }

    private static void CheckZones(ValueReader read, Settings settings)
    {
        var zones = settings.Zones;
        if (zones.Distinct().Count() < Math.Min(3, settings.Nodes))
        {
            read.Refuse(
                StackKeys.Zones,
                $"[{string.Join(", ", zones)}]",
                settings.Nodes == 1
                    ? "list at least one zone"
                    : "list at least three different zones, so that a majority survives the loss of one");
        }

        foreach (var zone in zones.GroupBy(zone => zone).Where(zone => zone.Count() > 1))
        {
            read.Refuse(StackKeys.Zones, $"'{zone.Key}' {zone.Count()} times", "list each zone once");
        }

        bool IsElsewhere(string zone) => settings.Region.Length > 0 && !zone.StartsWith(settings.Region, StringComparison.Ordinal);
        foreach (var zone in zones.Distinct().Where(IsElsewhere))
        {
            read.Refuse(StackKeys.Zones, $"'{zone}'", $"use zones of {settings.Region}, the value of aws:region");
        }

        var subnets = 1 << (ClusterPlan.SubnetBits - settings.Network.Bits);
        if (zones.Count > subnets)
        {
            read.Refuse(
                StackKeys.Network,
                $"'{settings.Network}'",
                $"it has {subnets} subnets of /{ClusterPlan.SubnetBits}, and {zones.Count} zones need one each: use a larger network");
        }
    }

    private static void CheckMachines(ValueReader read, Settings settings)
    {
        var fits = InstanceTypeName.ArchitectureOf(settings.InstanceType);
        if (fits is not null && fits != settings.Architecture)
        {
            var (name, example) = (settings.Architecture.Name, settings.Architecture.DefaultInstanceType);
            read.Refuse(
                StackKeys.InstanceType,
                $"'{settings.InstanceType}'",
                $"it is {fits.Name}, and architecture is {name}: use an {name} type like {example}");
        }

        if (settings is { Ubuntu: "24.04", Image: null })
        {
            read.Refuse(StackKeys.Ubuntu, "'24.04'", "its archive has MySQL 8.0 only, and 8.4 is needed: use 26.04 or later");
        }
    }

    private static void CheckAccess(ValueReader read, Settings settings)
    {
        foreach (var (key, ranges) in new[] { (StackKeys.SshFrom, settings.SshFrom), (StackKeys.CensusFrom, settings.CensusFrom) })
        {
            if (ranges.Count == 0 && !settings.GroupsFrom.ContainsKey(key) && !settings.AutoKeys.Contains(key))
            {
                read.Refuse(key, "[]", "the stack itself needs this access: add auto, or a range that includes this computer");
            }
        }

        if (settings is { HasLoadBalancer: true, HasClients: false })
        {
            read.Refuse(
                StackKeys.LoadBalancer,
                $"'{settings.LoadBalancer}'",
                "no client could reach it: add at least one range to clientsFrom");
        }

        if (read.Has(StackKeys.SshPublicKey) != read.Has(StackKeys.SshPrivateKey))
        {
            var (there, missing) = read.Has(StackKeys.SshPublicKey)
                ? (StackKeys.SshPublicKey, StackKeys.SshPrivateKey)
                : (StackKeys.SshPrivateKey, StackKeys.SshPublicKey);
            var secret = missing.IsSecret ? "--secret " : "";
            read.Refuse(
                there, "given without the other half", $"remove it, or run `pulumi config set {secret}{missing}`");
        }
        else if (read.Raw(StackKeys.SshPrivateKey) is { } key && !key.Contains("PRIVATE KEY-----", StringComparison.Ordinal))
        {
            read.Refuse(StackKeys.SshPrivateKey, "(not shown)", "use the text of a private key file, from -----BEGIN to the end");
        }
    }

    private static string[] ZonesOf(string region) =>
        [.. FirstZones.GetValueOrDefault(region, "abc").Select(letter => $"{region}{letter}")];

    private static MaintenanceWindow? WindowOf(ValueReader read)
    {
        if (read.Raw(StackKeys.MaintenanceWindow) is not { } text || text == "none")
        {
            return null;
        }

        if (!MaintenanceWindow.TryParse(text, out var window, out var problem))
        {
            read.Refuse(StackKeys.MaintenanceWindow, $"'{text}'", $"it {problem}, or none");
        }

        return window;
    }

    [GeneratedRegex(@"\A[a-z]{2}(-[a-z]+)+-\d\z")]
    internal static partial Regex RegionPattern();

    [GeneratedRegex(@"\A[A-Za-z][A-Za-z0-9._-]{0,39}\z")]
    private static partial Regex ComponentPattern();

    [GeneratedRegex(@"\A[13-9]\z")]
    private static partial Regex NodesPattern();

    [GeneratedRegex(@"\A[a-z][a-z0-9-]{0,31}\z")]
    private static partial Regex GroupPattern();

    [GeneratedRegex(@"(\A|[-_.])prod(uction)?([-_.]|\z)", RegexOptions.IgnoreCase)]
    private static partial Regex ProductionPattern();

    [GeneratedRegex(@"\A(ssh-ed25519|ssh-rsa) [A-Za-z0-9+/]+=*( [^\r\n]*)?\z")]
    private static partial Regex PublicKeyPattern();

    [GeneratedRegex(@"\A(?!root\z|mysql)[A-Za-z][A-Za-z0-9_]{0,31}\z")]
    private static partial Regex UserPattern();

    [GeneratedRegex(@"\A(2[468]|[3-9][02468])\.04\z")]
    private static partial Regex UbuntuPattern();

    [GeneratedRegex(@"\A\d+\.\d+\.\d+(-[A-Za-z0-9.+~-]+)?\z")]
    private static partial Regex MysqlVersionPattern();

    [GeneratedRegex(@"\Aami-[0-9a-f]{8,17}\z")]
    private static partial Regex ImagePattern();

    [GeneratedRegex(@"\A[a-z_][a-z0-9_-]{0,31}\z")]
    private static partial Regex LoginPattern();

    [GeneratedRegex(@"\A[^\0\r\n]+\.(deb|tar\.gz)\z")]
    private static partial Regex ArchivePattern();

    // ValueReader.Named needs a reference type, and Cidr is a struct.
    private sealed record Box(Cidr Value);
}
