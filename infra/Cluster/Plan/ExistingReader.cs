using System.Text.RegularExpressions;
using static MySqlHa.Infra.Plan.VolumeSpeed;

namespace MySqlHa.Infra.Plan;

/// <summary>Reads the settings for existing resources: network, keys, groups, names. Checks that need AWS run later.</summary>
internal static partial class ExistingReader
{
    public static IReadOnlyList<string> Keys { get; } =
    [
        "vpcId", "subnetIds", "publicAddresses", "jumpHost", "jumpHostKey", "jumpHostPrivateKey", "iops", "throughput", "kmsKeyId",
        "securityGroupIds", "instanceProfile", "placementGroup", "tenancy", "resourceTags", "namePrefix", "owner",
    ];

    private static readonly string[] JumpHostKeys = ["jumpHostKey", "jumpHostPrivateKey"];
    private static readonly string[] ImpliedBySubnets = ["network", "zones"];

    /// <summary>Adds the values of these keys to the settings.</summary>
    public static Settings Read(ValueReader read, Settings settings)
    {
        settings = settings with
        {
            Existing = new Existing
            {
                VpcId = read.Optional("vpcId", VpcPattern(), "the id of a VPC, like vpc-0123456789abcdef0"),
                SubnetIds = Ids(read, "subnetIds", SubnetPattern(), "subnet-0123456789abcdef0"),
                SecurityGroupIds = Ids(read, "securityGroupIds", GroupPattern(), "sg-0123456789abcdef0"),
                InstanceProfile = read.Optional("instanceProfile", ProfilePattern(), "the name of an instance profile, not its ARN"),
                PlacementGroup = read.Optional("placementGroup", PlacementPattern(), "the name of a placement group"),
                KmsKeyId = read.Optional(
                    "kmsKeyId", KeyPattern(), "the id, the ARN or the alias (alias/NAME) of a KMS key"),
            },
            JumpHost = JumpHostOf(read),
            Tenancy = read.Word("tenancy", ["default", "dedicated"], "default"),
            Iops = read.Has("iops") ? read.Number("iops", 3000, 80000, 3000) : null,
            Throughput = read.Has("throughput") ? read.Number("throughput", 125, 2000, 125) : null,
            NamePrefix = read.Text(
                "namePrefix", PrefixPattern(), "1 to 64 letters, digits and '-', '_', '.', '/', '+', '=', ':' and '@'", ""),
            Owner = read.Optional("owner", OwnerPattern(), "the full name of a stack, ORGANIZATION/PROJECT/STACK"),
            ResourceTags = TagsOf(read),
        };
        settings = settings with { PublicAddresses = read.Switch("publicAddresses", !settings.Existing.HasNetwork) };
        CheckNetwork(read, settings);
        CheckDisk(read, settings);
        return settings;
    }

    private static JumpHost? JumpHostOf(ValueReader read)
    {
        var key = read.Optional("jumpHostKey", HostKeyPattern(), "a public key like ssh-ed25519 AAAA…, without a leading host name");
        JumpHost? host = null;
        if (read.Raw("jumpHost") is { } text && (host = JumpHost.Parse(text, key ?? "")) is null)
        {
            read.Refuse("jumpHost", $"'{text}'", "use user@host or user@host:port");
        }

        foreach (var part in JumpHostKeys.Where(part => read.Has(part) && !read.Has("jumpHost")))
        {
            read.Refuse(part, "is given without jumpHost", "set both or neither");
        }

        if (read.Raw("jumpHostPrivateKey") is { } secret && !secret.Contains("PRIVATE KEY-----", StringComparison.Ordinal))
        {
            read.Refuse("jumpHostPrivateKey", "(not shown)", "use the text of a private key file, from -----BEGIN to the end");
        }

        if (host is not null && !read.Has("jumpHostPrivateKey") && !read.Has("sshPrivateKey"))
        {
            read.Refuse(
                "jumpHost", $"'{host}'", "its key is missing: run `pulumi config set --secret jumpHostPrivateKey < FILE`");
        }

        if (host is not null && !read.Has("jumpHostKey"))
        {
            read.Refuse(
                "jumpHost",
                $"'{host}'",
                "it cannot be verified: set jumpHostKey to the text of /etc/ssh/ssh_host_ed25519_key.pub on that machine");
        }

        return host;
    }

    private static void CheckNetwork(ValueReader read, Settings settings)
    {
        var existing = settings.Existing;
        if (existing.SubnetIds.Count > 0)
        {
            foreach (var key in ImpliedBySubnets.Where(read.Has))
            {
                read.Refuse(key, $"'{read.Raw(key)}'", "subnetIds already determines this: remove one of the two keys");
            }
        }
        else if (existing.VpcId is { } vpc && !read.Has("network"))
        {
            read.Refuse("vpcId", $"'{vpc}'", "also set subnetIds, or set network to a free range of this VPC for new subnets");
        }

        if (!settings.PublicAddresses && !existing.HasNetwork)
        {
            read.Refuse(
                "publicAddresses", "'false'",
                "machines in a new VPC need public addresses to download MySQL: set publicAddresses to true, or set vpcId or subnetIds");
        }

        if (settings is { PublicAddresses: true, JumpHost: { } host })
        {
            read.Refuse("jumpHost", $"'{host}'", "the machines have public addresses: remove jumpHost, or set publicAddresses to false");
        }
    }

    private static void CheckDisk(ValueReader read, Settings settings)
    {
        var iops = settings.Iops ?? Base.Iops;
        if (settings.Existing.KmsKeyId is { } key && KeyPattern().Match(key).Groups["region"] is { Success: true, Value: var region }
            && region != settings.Region)
        {
            read.Refuse("kmsKeyId", $"'{key}'", $"the key is in {region}: use a key in {settings.Region}, the region of the volumes");
        }

        if (settings.Iops > settings.DataGb * IopsOfGigabyte)
        {
            read.Refuse(
                "iops", $"'{iops}'",
                $"a volume of {settings.DataGb} GiB has at most {settings.DataGb * IopsOfGigabyte}: lower iops, or raise dataGb");
        }

        if (settings.Throughput * IopsOfThroughput > iops)
        {
            read.Refuse(
                "throughput", $"'{settings.Throughput}'",
                $"{iops} iops carry at most {iops / IopsOfThroughput} MiB/s: lower throughput, or raise iops");
        }
    }

    private static IReadOnlyList<string> Ids(ValueReader read, string key, Regex pattern, string example)
    {
        var allowed = $"a list of ids, like [\"{example}\"]";
        var ids = read.List(key, text => text, allowed, []);
        foreach (var id in ids.Where(id => !pattern.IsMatch(id)))
        {
            read.Refuse(key, $"'{id}'", $"use {allowed}");
        }

        foreach (var id in ids.GroupBy(id => id).Where(id => id.Count() > 1))
        {
            read.Refuse(key, $"'{id.Key}' {id.Count()} times", "list each id once");
        }

        return ids;
    }

    /// <summary>Validates tags against AWS's rules, and rejects those that the stack uses to find its resources.</summary>
    private static IReadOnlyDictionary<string, string> TagsOf(ValueReader read)
    {
        const string Key = "resourceTags";
        const int Most = 40;
        var tags = new SortedDictionary<string, string>(StringComparer.Ordinal);
        if (!read.Has(Key) || read.Mapping(Key, "use a mapping of tags to strings, like {\"CostCenter\": \"42\"}") is not { } map)
        {
            return tags;
        }

        foreach (var tag in map.EnumerateObject())
        {
            var name = $"{Key}.{tag.Name}";
            var value = tag.Value.ValueKind == System.Text.Json.JsonValueKind.String ? tag.Value.GetString()! : tag.Value.GetRawText();
            if (tag.Name == "Name" || tag.Name.StartsWith("mysqlha:", StringComparison.Ordinal))
            {
                read.Refuse(name, "is set by the cluster itself", "remove this tag; to change names, set namePrefix");
            }
            else if (!TagPattern().IsMatch(tag.Name) || tag.Name.StartsWith("aws:", StringComparison.OrdinalIgnoreCase))
            {
                read.Refuse(
                    name, "is not a valid tag name", "use 1 to 128 letters, digits, spaces and _.:/=+-@, not beginning with aws:");
            }
            else if (!TagValuePattern().IsMatch(value) || tag.Value.ValueKind is System.Text.Json.JsonValueKind.Object
                or System.Text.Json.JsonValueKind.Array or System.Text.Json.JsonValueKind.Null)
            {
                read.Refuse(name, $"'{value}'", "use up to 256 letters, digits, spaces and _.:/=+-@");
            }
            else
            {
                tags[tag.Name] = value;
            }
        }

        if (tags.Count > Most)
        {
            read.Refuse(Key, $"has {tags.Count} tags", $"AWS allows 50, including the cluster's own: use at most {Most}");
        }

        return tags;
    }

    [GeneratedRegex(@"\Avpc-[0-9a-f]{8,17}\z")]
    private static partial Regex VpcPattern();

    [GeneratedRegex(@"\Asubnet-[0-9a-f]{8,17}\z")]
    private static partial Regex SubnetPattern();

    [GeneratedRegex(@"\Asg-[0-9a-f]{8,17}\z")]
    internal static partial Regex GroupPattern();

    [GeneratedRegex(@"\A[\w+=,.@-]{1,128}\z", RegexOptions.ECMAScript)]
    private static partial Regex ProfilePattern();

    [GeneratedRegex(@"\A[\x20-\x7e]{1,255}\z")]
    private static partial Regex PlacementPattern();

    [GeneratedRegex(
        @"\A(arn:aws[a-z-]*:kms:(?<region>[a-z0-9-]+):\d{12}:(key|alias)/[A-Za-z0-9/_-]+|alias/[A-Za-z0-9/_-]{1,250}"
        + @"|(mrk-)?[0-9a-f-]{32,36})\z")]
    internal static partial Regex KeyPattern();

    [GeneratedRegex(@"\A(ssh-[a-z0-9-]+|ecdsa-[a-z0-9-]+) [A-Za-z0-9+/]+=*( [^\r\n]*)?\z")]
    private static partial Regex HostKeyPattern();

    [GeneratedRegex(@"\A[A-Za-z0-9_.:/=+@-]{1,64}\z")]
    private static partial Regex PrefixPattern();

    [GeneratedRegex(@"\A[A-Za-z0-9_.-]{1,80}(/[A-Za-z0-9_.-]{1,80}){2}\z")]
    private static partial Regex OwnerPattern();

    [GeneratedRegex(@"\A[\p{L}\p{N}\p{Z}_.:/=+@-]{1,128}\z")]
    private static partial Regex TagPattern();

    [GeneratedRegex(@"\A[\p{L}\p{N}\p{Z}_.:/=+@-]{0,256}\z")]
    private static partial Regex TagValuePattern();
}
