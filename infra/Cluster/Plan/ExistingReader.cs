using System.Text.RegularExpressions;
using static MySqlHa.Infra.Plan.VolumeSpeed;

namespace MySqlHa.Infra.Plan;

/// <summary>Reads the settings for existing resources: network, keys, groups, names. Checks that need AWS run later.</summary>
internal static partial class ExistingReader
{
    private static readonly string[] JumpHostKeys = [StackKeys.JumpHostKey, StackKeys.JumpHostPrivateKey];
    private static readonly string[] ImpliedBySubnets = [StackKeys.Network, StackKeys.Zones];

    /// <summary>Adds the values of the keys for existing resources to the settings.</summary>
    public static Settings Read(ValueReader read, Settings settings)
    {
        settings = settings with
        {
            Existing = new Existing
            {
                VpcId = read.Optional(StackKeys.VpcId, VpcPattern(), "the id of a VPC, like vpc-0123456789abcdef0"),
                SubnetIds = Ids(read, StackKeys.SubnetIds, SubnetPattern(), "subnet-0123456789abcdef0"),
                SecurityGroupIds = Ids(read, StackKeys.SecurityGroupIds, GroupPattern(), "sg-0123456789abcdef0"),
                InstanceProfile = read.Optional(
                    StackKeys.InstanceProfile, ProfilePattern(), "the name of an instance profile, not its ARN"),
                PlacementGroup = read.Optional(StackKeys.PlacementGroup, PlacementPattern(), "the name of a placement group"),
                KmsKeyId = read.Optional(
                    StackKeys.KmsKeyId, KeyPattern(), "the id, the ARN or the alias (alias/NAME) of a KMS key"),
            },
            JumpHost = JumpHostOf(read),
            Tenancy = read.Word(StackKeys.Tenancy),
            Iops = read.Has(StackKeys.Iops) ? read.Number(StackKeys.Iops) : null,
            Throughput = read.Has(StackKeys.Throughput) ? read.Number(StackKeys.Throughput) : null,
            NamePrefix = read.Text(
                StackKeys.NamePrefix, PrefixPattern(), "1 to 64 letters, digits and '-', '_', '.', '/', '+', '=', ':' and '@'"),
            Owner = read.Optional(StackKeys.Owner, OwnerPattern(), "the full name of a stack, ORGANIZATION/PROJECT/STACK"),
            ResourceTags = TagsOf(read),
        };
        var isPublic = read.Switch(StackKeys.PublicAddresses with { Default = !settings.Existing.HasNetwork });
        settings = settings with { PublicAddresses = isPublic };
        CheckNetwork(read, settings);
        CheckDisk(read, settings);
        return settings;
    }

    private static JumpHost? JumpHostOf(ValueReader read)
    {
        var key = read.Optional(
            StackKeys.JumpHostKey, HostKeyPattern(), "a public key like ssh-ed25519 AAAA…, without a leading host name");
        JumpHost? host = null;
        if (read.Raw(StackKeys.JumpHost) is { } text && (host = JumpHost.Parse(text, key ?? "")) is null)
        {
            read.Refuse(StackKeys.JumpHost, $"'{text}'", "use user@host or user@host:port");
        }

        foreach (var part in JumpHostKeys.Where(part => read.Has(part) && !read.Has(StackKeys.JumpHost)))
        {
            read.Refuse(part, "is given without jumpHost", "set both or neither");
        }

        if (read.Raw(StackKeys.JumpHostPrivateKey) is { } secret && !secret.Contains("PRIVATE KEY-----", StringComparison.Ordinal))
        {
            read.Refuse(StackKeys.JumpHostPrivateKey, "(not shown)", "use the text of a private key file, from -----BEGIN to the end");
        }

        if (host is not null && !read.Has(StackKeys.JumpHostPrivateKey) && !read.Has(StackKeys.SshPrivateKey))
        {
            read.Refuse(
                StackKeys.JumpHost, $"'{host}'", "its key is missing: run `pulumi config set --secret jumpHostPrivateKey < FILE`");
        }

        if (host is not null && !read.Has(StackKeys.JumpHostKey))
        {
            read.Refuse(
                StackKeys.JumpHost,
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
        else if (existing.VpcId is { } vpc && !read.Has(StackKeys.Network))
        {
            read.Refuse(StackKeys.VpcId, $"'{vpc}'", "also set subnetIds, or set network to a free range of this VPC for new subnets");
        }

        if (!settings.PublicAddresses && !existing.HasNetwork)
        {
            read.Refuse(
                StackKeys.PublicAddresses, "'false'",
                "machines in a new VPC need public addresses to download MySQL: set publicAddresses to true, or set vpcId or subnetIds");
        }

        if (settings is { PublicAddresses: true, JumpHost: { } host })
        {
            read.Refuse(
                StackKeys.JumpHost, $"'{host}'", "the machines have public addresses: remove jumpHost, or set publicAddresses to false");
        }
    }

    private static void CheckDisk(ValueReader read, Settings settings)
    {
        var iops = settings.Iops ?? Base.Iops;
        if (settings.Existing.KmsKeyId is { } key && KeyPattern().Match(key).Groups["region"] is { Success: true, Value: var region }
            && region != settings.Region)
        {
            read.Refuse(
                StackKeys.KmsKeyId, $"'{key}'", $"the key is in {region}: use a key in {settings.Region}, the region of the volumes");
        }

        if (settings.Iops > settings.DataGb * IopsOfGigabyte)
        {
            read.Refuse(
                StackKeys.Iops, $"'{iops}'",
                $"a volume of {settings.DataGb} GiB has at most {settings.DataGb * IopsOfGigabyte}: lower iops, or raise dataGb");
        }

        if (settings.Throughput * IopsOfThroughput > iops)
        {
            read.Refuse(
                StackKeys.Throughput, $"'{settings.Throughput}'",
                $"{iops} iops carry at most {iops / IopsOfThroughput} MiB/s: lower throughput, or raise iops");
        }
    }

    private static IReadOnlyList<string> Ids(ValueReader read, ListKey key, Regex pattern, string example)
    {
        var allowed = $"a list of ids, like [\"{example}\"]";
        var ids = read.List(key, allowed);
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
        const int Most = 40;
        var key = StackKeys.ResourceTags;
        var tags = new SortedDictionary<string, string>(StringComparer.Ordinal);
        if (!read.Has(key) || read.Mapping(key, "use a mapping of tags to strings, like {\"CostCenter\": \"42\"}") is not { } map)
        {
            return tags;
        }

        foreach (var tag in map.EnumerateObject())
        {
            var name = $"{key}.{tag.Name}";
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
            read.Refuse(key, $"has {tags.Count} tags", $"AWS allows 50, including the cluster's own: use at most {Most}");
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
