using System.Globalization;
using System.Text.RegularExpressions;

namespace MySqlHa.Infra.Plan;

/// <summary>An existing EBS volume.</summary>
/// <param name="Name">Its tag <c>Name</c>, as <see cref="ExistingVolumes.NameOf"/> makes it.</param>
/// <param name="Gb">GiB.</param>
internal sealed partial record ExistingVolume(string Id, string Name, int Gb)
{
    /// <summary>The node whose data the volume holds, or null.</summary>
    public string? Node { get; } = DataPattern().Match(Name) is { Success: true } match ? match.Groups[1].Value : null;

    /// <summary>Whether this is a node's volume for base copies and restore tests.</summary>
    public bool IsScratch => ScratchPattern().IsMatch(Name);

    public string Zone { get; init; } = "";

    /// <summary>ARN of the KMS key that encrypts the volume; empty: not known.</summary>
    public string Key { get; init; } = "";

    /// <summary>The tags set at creation (<see cref="ExistingVolumes.TagsOf"/>).</summary>
    public IReadOnlyDictionary<string, string> Tags { get; init; } = new Dictionary<string, string>();

    /// <summary>The node's private address; null if unknown.</summary>
    public string? Address => Tags.GetValueOrDefault(ExistingVolumes.AddressTag);

    [GeneratedRegex(@"-(node\d+)-data\z")]
    private static partial Regex DataPattern();

    [GeneratedRegex(@"-node\d+-scratch\z")]
    private static partial Regex ScratchPattern();
}

/// <summary>Checks the settings against the existing data volumes before anything is changed, also in a preview.</summary>
internal static class ExistingVolumes
{
    public const string AddressTag = "mysqlha:address";
    public const string MonitoringTag = "mysqlha:watched";
    private const string GroupTag = "mysqlha:group";
    public const string NetworkTag = "mysqlha:network";
    private const string ArchitectureTag = "mysqlha:architecture";
    private const string ClientUserTag = "mysqlha:client-user";
    private const string KeyTag = "mysqlha:key";
    private const string StandbyTag = "mysqlha:founded-as-standby";
    private const string PlaceTag = "mysqlha:standby-of";
    private const string RootTag = "mysqlha:root-gb";

    /// <summary>The version of the defaults that a stack was created with. The first release's stacks have no such tag.</summary>
    private const string DefaultsTag = "mysqlha:defaults";

    private const string WithBackups = "2";
    private const string WithScratch = "3";

    /// <summary>The name of a node's data volume within the stack, like node1-data.</summary>
    public static string PartOf(string node) => $"{node}-data";

    public static string NameOf(ClusterPlan plan, string node) => plan.NameOf(PartOf(node));

    /// <summary>Values that a cluster keeps for life, stored as volume tags so that later runs can check them.</summary>
    public static IReadOnlyDictionary<string, string> TagsOf(ClusterPlan plan, PlannedNode node)
    {
        var tags = new Dictionary<string, string>
        {
            [AddressTag] = node.PrivateIp,
            [NetworkTag] = NetworkOf(plan.Settings).Value,
            [ArchitectureTag] = plan.Settings.Architecture.Name,
            [ClientUserTag] = plan.Settings.ClientUser,
            [RootTag] = plan.Settings.RootGb.ToString(CultureInfo.InvariantCulture),
        };
        if (plan.Settings.Existing.KmsKeyId is not null)
        {
            tags[KeyTag] = "configured";
        }

        if (plan.Settings.Monitoring is not null)
        {
            tags[MonitoringTag] = "yes";
        }

        if (plan.Settings.Standby is { } standby)
        {
            tags[StandbyTag] = "yes";
            tags[PlaceTag] = TagValue(standby.Place);
        }

        if (plan.Settings.HasNewDefaults)
        {
            tags[DefaultsTag] = plan.Settings.HasScratchByDefault ? WithScratch : WithBackups;
        }

        return tags;
    }

    /// <summary>
    /// Applies this stack's defaults. Every stack has backups. The tags of the data volumes decide whether it has scratch volumes, so that
    /// an upgrade of this program adds no volume. A stack without data volumes is new.
    /// </summary>
    /// <param name="made">This stack's volumes.</param>
    public static Settings WithDefaults(Settings settings, IReadOnlyList<ExistingVolume> made)
    {
        var versions = made.Where(volume => !volume.IsScratch).Select(volume => volume.Tags.GetValueOrDefault(DefaultsTag));
        var version = versions.DefaultIfEmpty(WithScratch).Max(StringComparer.Ordinal);
        var backup = settings.Backup ?? settings.BackupByDefault;
        var madeGb =
            made.Where(volume => volume.IsScratch && settings.Monitoring?.MaxGb is null).Select(volume => volume.Gb).DefaultIfEmpty().Max();
        return settings with
        {
            Monitoring = settings.Monitoring is { } monitoring ? monitoring with { Volumes = made } : null,
            HasNewDefaults = version is not null,
            HasScratchByDefault = version == WithScratch,
            Backup = version == WithScratch ? backup?.WithDefaultScratch(settings.DataGb, madeGb) : backup,
        };
    }

    /// <summary>Returns one sentence per conflict between the settings and the volumes.</summary>
    /// <param name="made">This stack's volumes.</param>
    public static IReadOnlyList<string> Check(Settings settings, IReadOnlyList<ExistingVolume> made) =>
        Check(settings, new AwsState(made, []));

    /// <summary>The data does not depend on the architecture, so a stack without machines may choose another one.</summary>
    internal static IReadOnlyList<string> Check(Settings settings, AwsState found)
    {
        var data = found.Volumes.Where(volume => volume.Node is not null).OrderBy(volume => volume.Node, StringComparer.Ordinal).ToList();
        var planned = data.Where(volume => int.Parse(volume.Node![4..], CultureInfo.InvariantCulture) <= settings.Nodes).ToList();
        return
        [
            .. CheckUnchanged(data, GroupTag, $"mysql.{settings.Group}", "group", "a cluster cannot be renamed"),
            .. CheckUnchanged(
                data, NetworkTag, NetworkOf(settings).Value, NetworkOf(settings).Key, "machines cannot move to another network"),
            .. CheckKmsKey(settings, planned),
            .. CheckUnchanged(
                found.HasNoMachine ? [] : data, ArchitectureTag, settings.Architecture.Name, "architecture",
                "its machines cannot be changed one by one to another architecture"),
            .. CheckUnchanged(data, ClientUserTag, settings.ClientUser, "clientUser", "that account is created once, with the cluster"),
            .. CheckStandby(settings, data),
            .. CheckZones(settings, planned),
            .. CheckSizes(settings, planned),
            .. CheckSingleNode(settings, [.. data.Except(planned)]),
        ];
    }

    /// <summary>Returns one sentence per conflict between the settings and the scratch volumes.</summary>
    public static IEnumerable<string> CheckScratch(Settings settings, IEnumerable<ExistingVolume> scratch) => scratch
        .Where(volume => volume.Gb > settings.Backup?.ScratchGb && settings.Monitoring?.MaxGb is null).OrderByDescending(
            volume => volume.Gb).Take(1).Select(volume =>
            $"backup.scratchGb '{settings.Backup!.ScratchGb}': {volume.Name} ({volume.Id}) has {volume.Gb} GiB, and an EBS volume can "
            + $"grow, not shrink: use a whole number from {volume.Gb} to {StackKeys.LargestVolumeGb}, or first deploy with 0");

    /// <summary>
    /// The warning for a standby whose standbyOf has changed; null: standbyOf is unchanged. The change is not refused, because it also
    /// corrects a wrong address, and is the only way for a promoted standby to leave a lost bucket.
    /// </summary>
    internal static string? MovedStandby(Settings settings, IReadOnlyList<ExistingVolume> made)
    {
        if (settings.Standby is not { } standby)
        {
            return null;
        }

        var places = made.Select(volume => volume.Tags.GetValueOrDefault(PlaceTag)).OfType<string>();
        if (places.FirstOrDefault(place => place != TagValue(standby.Place)) is not { } former)
        {
            return null;
        }

        var wanted = standby.Place == StandbySource.UnknownPlace ? "(known after the run)" : $"'{standby.Place}'";
        return $"standbyOf {wanted}: this cluster has used {former}, which has its backups and says which cluster may write. This run "
            + "moves its backups and its machines' rights, but copies nothing, and the machines keep their key: unless you want that, "
            + $"set standbyOf to {former}; to follow another primary, create another stack";
    }

    /// <summary>AWS allows 256 characters in the value of a tag.</summary>
    private static string TagValue(string text) => text[..Math.Min(text.Length, 256)];

    /// <summary>The configuration key and value that identify the machines' network.</summary>
    private static (string Key, string Value) NetworkOf(Settings settings) => settings.Existing switch
    {
        { SubnetIds.Count: > 0, VpcId: { } vpc } => ("subnetIds", vpc),
        { VpcId: { } vpc } => ("network", $"{settings.Network} in {vpc}"),
        _ => ("network", settings.Network.ToString()),
    };

    private static IEnumerable<string> CheckStandby(Settings settings, IReadOnlyList<ExistingVolume> data)
    {
        var wasFoundedAsStandby = data.Any(volume => volume.Tags.ContainsKey(StandbyTag));
        if (wasFoundedAsStandby && settings.Standby is null)
        {
            yield return "standbyOf is missing: this cluster was founded as a standby, and that bucket says which cluster may write, "
                + "also after a promotion: set standbyOf and standbyKey again";
        }
        else if (data.Count > 0 && !wasFoundedAsStandby && settings.Standby is not null)
        {
            yield return "standbyOf: only a new stack can be founded as a standby: remove the key, and create another stack; "
                + "on a former primary, run `mysqlha standby rejoin`";
        }
    }

    private static IEnumerable<string> CheckKmsKey(Settings settings, IReadOnlyList<ExistingVolume> planned) => planned
        .Where(volume => settings.Existing.KmsKeyId is { } key ? volume.Key.Length > 0 && volume.Key != key
            : volume.Tags.ContainsKey(KeyTag))
        .Take(1).Select(volume =>
            $"kmsKeyId '{settings.Existing.KmsKeyId}': the data of {volume.Node} ({volume.Id}) is encrypted with {volume.Key}, and a "
            + "volume keeps its key: set kmsKeyId to it; for another key create a second stack");

    /// <param name="value">The configured value.</param>
    private static IEnumerable<string> CheckUnchanged(IReadOnlyList<ExistingVolume> data, string tag, string value, string key, string why)
    {
        string Short(string text) => key == "group" && text.StartsWith("mysql.", StringComparison.Ordinal) ? text["mysql.".Length..] : text;
        return data.Where(volume => volume.Tags.TryGetValue(tag, out var made) && made != value).Take(1).Select(volume =>
            $"{key} '{Short(value)}': the cluster of this stack was created with {Short(volume.Tags[tag])} ({volume.Id}), and {why}: "
            + $"use {Short(volume.Tags[tag])}, or create another stack, or run `pulumi destroy` first if there is no data yet");
    }

    private static IEnumerable<string> CheckZones(Settings settings, IReadOnlyList<ExistingVolume> planned) => planned
        .Where(volume => volume.Zone.Length > 0 && !settings.Zones.Contains(volume.Zone))
        .GroupBy(volume => volume.Zone)
        .Select(zone =>
        {
            var nodes = string.Join(" and ", zone.Select(volume => volume.Node));
            var volumes = string.Join(" and ", zone.Select(volume => volume.Id));
            return $"zones [{string.Join(", ", settings.Zones)}]: the data of {nodes} is in {zone.Key} ({volumes}), and a volume cannot "
                + $"leave its zone: keep {zone.Key} in the list; you can add more zones. To stop using {zone.Key}, delete the "
                + $"machine and then the volume of {nodes} in AWS, one node at a time: the node is recreated in another zone,"
                + " with a copy of the others' data";
        });

    private static IEnumerable<string> CheckSizes(Settings settings, IReadOnlyList<ExistingVolume> planned)
    {
        var largest = planned.MaxBy(volume => volume.Gb);
        if (largest is not null && largest.Gb > settings.DataGb && settings.Monitoring?.MaxGb is null)
        {
            yield return $"dataGb '{settings.DataGb}': {largest.Name} ({largest.Id}) has {largest.Gb} GiB, and an EBS volume "
                + $"can grow, not shrink: use a whole number from {largest.Gb} to {StackKeys.LargestVolumeGb}";
        }

        var root = planned.Select(v => int.TryParse(v.Tags.GetValueOrDefault(RootTag), CultureInfo.InvariantCulture, out var gb) ? gb : 0)
            .DefaultIfEmpty().Max();
        if (root > settings.RootGb)
        {
            yield return $"rootGb '{settings.RootGb}': the machines' disks have {root} GiB, and can grow, not shrink: "
                + $"use a whole number from {root} to {StackKeys.RootGb.Most}";
        }
    }

    private static IEnumerable<string> CheckSingleNode(Settings settings, IReadOnlyList<ExistingVolume> others)
    {
        if (settings.Nodes == 1 && others.Count > 0)
        {
            var volumes = others.Select(volume => $"{volume.Name} ({volume.Id})");
            yield return $"nodes '1': this stack has {string.Join(" and ", volumes)}, and a cluster does not shrink to one node: "
                + "use a whole number from 3 to 9, or create another stack with 1";
        }
    }
}
