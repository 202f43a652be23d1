using System.Globalization;
using System.Text.RegularExpressions;

namespace MySqlHa.Infra.Plan;

/// <summary>From the stack's configuration, as text by key, to <see cref="Settings"/>. Pure.</summary>
internal static partial class SettingsReader
{
    /// <summary>Every key of the project's bag.</summary>
    public static IReadOnlyList<string> Keys { get; } =
    [
        "group", "nodes", "zones", "network", "architecture", "instanceType", "rootGb", "dataGb", "sshFrom", "censusFrom", "ringFrom",
        "clientsFrom", "loadBalancer", "sshPublicKey", "sshPrivateKey", "timing", "durability", "mysqlSettings", "agent", "tags", "backup",
        "withoutToken", "maintenanceWindow", "preserveClientIp", "oneFlush", "acceptInterruption",
        "clientUser", "mysqlVersion", "ubuntu", "image", "loginUser", "protectData", "agentArchive", "waitSeconds", .. ExistingReader.Keys,
        .. Restore.Keys, .. Link.Keys, "dataGbMax", "alarmsTo", "loginSecret", BackupReader.RegionKey, .. StandbySource.Keys,
    ];

    /// <summary>Stands in a preview for a value that is not known yet.</summary>
    internal const string Placeholder = "known-after-up";

    /// <summary>The maximum size of a gp3 volume, in GiB.</summary>
    public const int MaxDataGb = 16384;

    public const int MaxRootGb = 1024;

    private static readonly string[] AgentYamlKeys = ["agent", "mysqlSettings", "tags", "backup"];

    // The regions whose first three zones are not a, b and c for every account.
    private static readonly Dictionary<string, string> FirstZones = new() { ["ap-northeast-1"] = "acd", ["ca-central-1"] = "abd" };

    /// <summary>Throws <see cref="PlanException"/> with all problems at once.</summary>
    /// <param name="region">The provider's <c>aws:region</c>; null: not set.</param>
    /// <param name="values">The project's bag, keys without the bag's name. Lists and mappings are JSON, as Pulumi hands them over.</param>
    /// <param name="secret">Keys whose values are secret, or a part of them.</param>
    public static Settings Read(
        string stackName, string? region, IReadOnlyDictionary<string, string> values, IEnumerable<string>? secret = null)
    {
        var hidden = (secret ?? []).ToHashSet();
        var read = new ValueReader(values.ToDictionary(v => v.Key, v => SavedText.Clean(v.Value).Trim()), hidden);
        read.CheckKeys(Keys);
        // Invalid characters are harmless in a public key's comment.
        string Checked(string key) => (key == "sshPublicKey" ? read.Raw(key)?.Split(' ')[0] : read.Raw(key)) ?? "";
        foreach (var key in Keys.Where(key => !SavedText.WasUtf8(Checked(key))))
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
            _ = given.TryAdd("group", name);
        }

        return Read(stackName, region, given, secret) with { ResourcePrefix = $"{name}-" };
    }

    /// <summary>A stack is for production if its name says so: <c>production</c>, <c>prod</c>, <c>shop-prod-eu</c>.</summary>
    public static bool IsProduction(string stackName) => ProductionPattern().IsMatch(stackName);

    private static Settings ReadAll(ValueReader read, string stackName, string region)
    {
        var nodes = int.Parse(read.Text("nodes", NodesPattern(), "1, or a whole number from 3 to 9", "3"), CultureInfo.InvariantCulture);
        var architecture = read.Named("architecture", Architecture.Named, "arm64 or x64", Architecture.Arm64);
        var withoutToken = read.Word("withoutToken", ["all", "census"], "census");
        var ssh = Sources.Read(read, "sshFrom", takesAuto: true);
        var census = Sources.Read(read, "censusFrom", takesAuto: true);
        var ring = Sources.Read(read, "ringFrom", takesAuto: false);
        var clients = Sources.Read(read, "clientsFrom", takesAuto: false);
        Sources[] sources = [ssh, census, ring, clients];
        var settings = new Settings
        {
            StackName = stackName,
            Region = region,
            Group = read.Text("group", GroupPattern(), "1 to 32 lower-case letters, digits and '-', a letter first", "production"),
            Nodes = nodes,
            Zones = read.List("zones", text => text, "a list of zones, like [\"eu-central-1a\", …]", ZonesOf(region)),
            ZonesGiven = read.Has("zones"),
            Network = read.Named(
                "network",
                text => Cidr.Parse(text) is { IsPrivate: true, Bits: >= 16 and <= 22 } good ? new Box(good) : null,
                "a private IPv4 network like 10.20.0.0/16, /16 to /22", new Box(Cidr.Parse("10.20.0.0/16")!.Value)).Value,
            Architecture = architecture,
            InstanceType = read.Named("instanceType", text => InstanceTypeName.ArchitectureOf(text) is null ? null : text,
                "an EC2 instance type like m7g.large", architecture.DefaultInstanceType),
            RootGb = read.Number("rootGb", 8, MaxRootGb, 16),
            DataGb = read.Number("dataGb", 10, MaxDataGb, 100),
            SshFrom = ssh.Ranges,
            CensusFrom = census.Ranges,
            RingFrom = ring.Ranges,
            ClientsFrom = clients.Ranges,
            AutoKeys = [.. sources.Where(source => source.HasAuto).Select(source => source.Key)],
            GroupsFrom = sources.Where(source => source.Groups.Count > 0).ToDictionary(source => source.Key, source => source.Groups),
            LoadBalancer = read.Word("loadBalancer", ["none", "internal", "internet-facing"], "none"),
            PreservesClientIp = read.Switch("preserveClientIp", true),
            SshPublicKey = read.Optional(
                "sshPublicKey", PublicKeyPattern(), "one line that begins with ssh-ed25519 or ssh-rsa (EC2 accepts no other type)"),
            Timing = read.Word("timing", ["fast", "lan", "balanced", "wan"], "lan"),
            Durability = read.Word("durability", ["commit", "power"], "commit"),
            OneFlush = read.Switch("oneFlush", false),
            MysqlSettings = read.MysqlSettings("mysqlSettings"),
            Agent = AgentKeys.Agent(read, withoutToken),
            ShowsAllWithoutToken = withoutToken == "all" && !AgentKeys.ReadNeedsToken(read),
            MaintenanceWindow = WindowOf(read),
            Tokens = AgentKeys.Tokens(read),
            Tags = AgentKeys.Tags(read, nodes),
            ClientUser = read.Text(
                "clientUser",
                UserPattern(),
                "letters, digits and _, at most 32, a letter first; not root, and not beginning with mysql",
                "admin"),
            Ubuntu = read.Text("ubuntu", UbuntuPattern(), "a release with long-term support, 26.04 or later", "26.04"),
            MysqlVersion = read.Optional("mysqlVersion", MysqlVersionPattern(), "a version like 8.4.10, or 8.4.10-0ubuntu0.26.04.1"),
            Image = read.Optional("image", ImagePattern(), "the id of an image, like ami-0123456789abcdef0"),
            LoginUser = read.Text("loginUser", LoginPattern(), "a user of the image, root or one with sudo", "ubuntu"),
            ProtectData = read.Switch("protectData", IsProduction(stackName)),
            AgentArchive = read.Optional("agentArchive", ArchivePattern(), "the path of a .deb or .tar.gz"),
            AcceptsInterruption = read.Switch("acceptInterruption", false),
            WaitSeconds = read.Number("waitSeconds", 30, 3600, 300),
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
    }

    private static void CheckZones(ValueReader read, Settings settings)
    {
        var zones = settings.Zones;
        if (zones.Distinct().Count() < Math.Min(3, settings.Nodes))
        {
            read.Refuse(
                "zones",
                $"[{string.Join(", ", zones)}]",
                settings.Nodes == 1
                    ? "list at least one zone"
                    : "list at least three different zones, so that a majority survives the loss of one");
        }

        foreach (var zone in zones.GroupBy(zone => zone).Where(zone => zone.Count() > 1))
        {
            read.Refuse("zones", $"'{zone.Key}' {zone.Count()} times", "list each zone once");
        }

        bool IsElsewhere(string zone) => settings.Region.Length > 0 && !zone.StartsWith(settings.Region, StringComparison.Ordinal);
        foreach (var zone in zones.Distinct().Where(IsElsewhere))
        {
            read.Refuse("zones", $"'{zone}'", $"use zones of {settings.Region}, the value of aws:region");
        }

        var subnets = 1 << (ClusterPlan.SubnetBits - settings.Network.Bits);
        if (zones.Count > subnets)
        {
            read.Refuse(
                "network",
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
                "instanceType",
                $"'{settings.InstanceType}'",
                $"it is {fits.Name}, and architecture is {name}: use an {name} type like {example}");
        }

        if (settings is { Ubuntu: "24.04", Image: null })
        {
            read.Refuse("ubuntu", "'24.04'", "its archive has MySQL 8.0 only, and 8.4 is needed: use 26.04 or later");
        }
    }

    private static void CheckAccess(ValueReader read, Settings settings)
    {
        foreach (var (key, ranges) in new[] { ("sshFrom", settings.SshFrom), ("censusFrom", settings.CensusFrom) })
        {
            if (ranges.Count == 0 && !settings.GroupsFrom.ContainsKey(key) && !settings.AutoKeys.Contains(key))
            {
                read.Refuse(key, "[]", "the stack itself needs this access: add auto, or a range that includes this computer");
            }
        }

        if (settings is { HasLoadBalancer: true, HasClients: false })
        {
            read.Refuse(
                "loadBalancer",
                $"'{settings.LoadBalancer}'",
                "no client could reach it: add at least one range to clientsFrom");
        }

        if (read.Has("sshPublicKey") != read.Has("sshPrivateKey"))
        {
            var (there, missing) = read.Has("sshPublicKey") ? ("sshPublicKey", "sshPrivateKey") : ("sshPrivateKey", "sshPublicKey");
            var secret = missing == "sshPrivateKey" ? "--secret " : "";
            read.Refuse(
                there, "given without the other half", $"remove it, or run `pulumi config set {secret}{missing}`");
        }
        else if (read.Raw("sshPrivateKey") is { } key && !key.Contains("PRIVATE KEY-----", StringComparison.Ordinal))
        {
            read.Refuse("sshPrivateKey", "(not shown)", "use the text of a private key file, from -----BEGIN to the end");
        }
    }

    private static IReadOnlyList<string> ZonesOf(string region) =>
        [.. FirstZones.GetValueOrDefault(region, "abc").Select(letter => $"{region}{letter}")];

    private static MaintenanceWindow? WindowOf(ValueReader read)
    {
        const string Key = "maintenanceWindow";
        if (read.Raw(Key) is not { } text || text == "none")
        {
            return null;
        }

        if (!MaintenanceWindow.TryParse(text, out var window, out var problem))
        {
            read.Refuse(Key, $"'{text}'", $"it {problem}, or none");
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

    // Named needs a reference type, and Cidr is a struct.
    private sealed record Box(Cidr Value);
}
