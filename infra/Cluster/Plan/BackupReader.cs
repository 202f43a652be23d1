using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace MySqlHa.Infra.Plan;

/// <summary>
/// Reads the backup destination. The agent validates schedule, retention and rate on each machine before they take effect.
/// </summary>
internal static partial class BackupReader
{
    private const string New = "new";
    private const string None = "none";
    private const string Places = "new (a bucket that the stack creates), none, or an existing bucket, like s3://my-backups/mysql";
    private const string Scratch = "scratchGb";
    private const string Speed = "scratchSpeed";
    private const string Lock = "lock";
    private const int LeastScratchGb = 10;
    private const string Allowed =
        "use a mapping with the keys to, every, keep, keep-weekly, keep-monthly, lock, rate, scratchGb, scratchSpeed, region, endpoint"
        + " or credentials";

    private static readonly string[] Known =
        ["to", "every", "keep", "keep-weekly", "keep-monthly", Lock, "rate", Scratch, Speed, .. OfBucket];
    private static readonly JsonSerializerOptions Plain = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Keys that apply only to an existing bucket.</summary>
    private static string[] OfBucket => ["region", "endpoint", "credentials"];

    /// <summary>Adds the backup configuration to the settings.</summary>
    public static Settings Read(ValueReader read, Settings settings)
    {
        var map = read.Has(StackKeys.Backup) ? read.Mapping(StackKeys.Backup, Allowed) : null;
        var values = map is { } given ? ValuesOf(read, given) : new SortedDictionary<string, string>(StringComparer.Ordinal);
        settings = settings with { ScratchSpeed = SpeedOf(read, values) };
        if (values.Count == 0 && !read.Has(StackKeys.BackupRegion) && settings.Standby is null)
        {
            return settings with { BackupByDefault = Of(settings.Region, values, null, null) };
        }

        var scratch = ScratchOf(read, values);
        var lockDays = LockDaysOf(read, values, settings);
        var bucketKeys = OfBucket.Where(values.ContainsKey).ToList();
        AddRegion(read, values);
        if (settings.Standby is { } standby)
        {
            if (values.GetValueOrDefault("to", standby.Place) != standby.Place)
            {
                read.Refuse(
                    $"{StackKeys.Backup}.to",
                    "differs from standbyOf",
                    "a standby keeps its backups beside the primary's: remove backup.to");
            }

            return settings with { Backup = Of(settings.Region, values, standby.Place, scratch) };
        }

        switch (values.GetValueOrDefault("to", New))
        {
            case None:
                return settings;
            case New:
                foreach (var key in bucketKeys)
                {
                    read.Refuse(
                        $"{StackKeys.Backup}.{key}",
                        "needs an existing bucket",
                        "set backup.to to that bucket's address, or remove this key");
                }

                return settings with { Backup = Of(settings.Region, values, null, scratch) with { LockDays = lockDays } };
            case var to:
                Check(read, to, values, settings.Existing.InstanceProfile);
                return settings with { Backup = Of(settings.Region, values, to, scratch) };
        }
    }

    private static void AddRegion(ValueReader read, SortedDictionary<string, string> values)
    {
        if (read.Optional(StackKeys.BackupRegion, SettingsReader.RegionPattern(), "a region like eu-west-1") is not { } region)
        {
            return;
        }

        if (values.GetValueOrDefault("region", region) != region)
        {
            read.Refuse(StackKeys.BackupRegion, $"'{region}'", "backup.region names another region: remove one of them");
        }

        values["region"] = region;
    }

    /// <summary>
    /// The oldest copy that the retention needs is as old as both times together. Its lock then lasts as long as an old version would.
    /// </summary>
    private static int? LockDaysOf(ValueReader read, SortedDictionary<string, string> values, Settings settings)
    {
        const string Key = $"backup.{Lock}";
        if (!values.Remove(Lock, out var text) || text == "false")
        {
            return null;
        }

        if (text != "true")
        {
            read.Refuse(Key, $"'{text}'", "use true or false");
        }
        else if (settings.Standby is not null || values.GetValueOrDefault("to", New) is not (New or None))
        {
            read.Refuse(Key, "applies only to the stack's own bucket", "remove it, and switch on Object Lock where the bucket is managed");
        }

        return DaysOf("keep", "7d", most: 400) + DaysOf("every", "1d", most: 30) + Backup.RecoverableDays;

        // The agent checks these too, but only after the bucket has got a lock that nobody can shorten.
        int DaysOf(string key, string standard, int most)
        {
            var given = values.GetValueOrDefault(key, standard);
            var match = DurationPattern().Match(given);
            var perDay = match.Groups["unit"].Value == "h" ? 24 : 1;
            var days = match.Success ? (int.Parse(match.Groups["count"].Value, CultureInfo.InvariantCulture) + perDay - 1) / perDay : 0;
            if (days < 1 || days > most)
            {
                read.Refuse($"{StackKeys.Backup}.{key}", $"'{given}'", $"with {Key}, use whole hours or days up to {most}d");
            }

            return days;
        }
    }

    private static int? ScratchOf(ValueReader read, SortedDictionary<string, string> values)
    {
        if (!values.Remove(Scratch, out var text))
        {
            return null;
        }

        if (!int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var size)
            || size is (> 0 and < LeastScratchGb) or > StackKeys.LargestVolumeGb)
        {
            read.Refuse(
                $"{StackKeys.Backup}.{Scratch}",
                $"'{text}'",
                $"use a whole number from {LeastScratchGb} to {StackKeys.LargestVolumeGb}, or 0 for none");
        }

        return size;
    }

    private static ScratchSpeed SpeedOf(ValueReader read, SortedDictionary<string, string> values)
    {
        _ = values.Remove(Speed, out var text);
        if (text is not (null or "base" or "data"))
        {
            read.Refuse($"{StackKeys.Backup}.{Speed}", $"'{text}'", "use data for the iops and throughput of the data volumes, or base");
        }

        return text switch
        {
            "data" => ScratchSpeed.Data,
            "base" => ScratchSpeed.Base,
            _ => ScratchSpeed.Unchanged,
        };
    }

    private static void Check(ValueReader read, string to, IReadOnlyDictionary<string, string> values, string? instanceProfile)
    {
        if (!BucketPattern().IsMatch(to))
        {
            read.Refuse($"{StackKeys.Backup}.to", $"'{to}'", $"use {Places}");
        }
        else if (instanceProfile is null && !values.ContainsKey("credentials"))
        {
            read.Refuse(
                $"{StackKeys.Backup}.to", $"'{to}' without instanceProfile",
                "set instanceProfile to a profile with access to the bucket (docs/aws/backups.md), or set backup.to to new");
        }
    }

    private static SortedDictionary<string, string> ValuesOf(ValueReader read, JsonElement map)
    {
        var values = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var property in map.EnumerateObject())
        {
            var value = property.Value.ValueKind switch
            {
                JsonValueKind.String => property.Value.GetString()!,
                JsonValueKind.Number => property.Value.GetRawText(),
                JsonValueKind.True or JsonValueKind.False when property.Name == Lock => property.Value.GetRawText(),
                _ => null,
            };
            if (!Known.Contains(property.Name))
            {
                read.Refuse($"{StackKeys.Backup}.{property.Name}", "is unknown", Allowed);
            }
            else if (value is null || value.Any(char.IsControl))
            {
                read.Refuse($"{StackKeys.Backup}.{property.Name}", $"'{property.Value.GetRawText()}'", "use one line of text or a number");
            }
            else
            {
                values[property.Name] = value;
            }
        }

        return values;
    }

    private static Dictionary<string, string> ServiceOf(IReadOnlyDictionary<string, string> values) =>
        OfBucket.Where(values.ContainsKey).ToDictionary(key => key, key => values[key]);

    /// <summary>The agents get the scratch folder in place of the volume's size, so that a larger volume restarts no agent.</summary>
    /// <param name="scratch">Null: the stack's default.</param>
    private static Backup Of(string region, IReadOnlyDictionary<string, string> values, string? to, int? scratch)
    {
        var plain = new Backup(Line(region, values, to ?? Backup.OwnBucket), to, ServiceOf(values));
        var line = Line(region, new Dictionary<string, string>(values) { ["scratch"] = Paths.Scratch }, to ?? Backup.OwnBucket);
        return scratch is null ? plain with { LineWithScratch = line } : scratch > 0 ? plain with { Line = line, ScratchGb = scratch }
            : plain;
    }

    private static string Line(string region, IReadOnlyDictionary<string, string> values, string to)
    {
        var all = new SortedDictionary<string, string>(StringComparer.Ordinal) { ["key"] = Paths.BackupKey, ["region"] = region };
        foreach (var (key, value) in values)
        {
            all[key] = value;
        }

        all["to"] = to;
        return $"backup: {YamlLine.Of(JsonSerializer.Serialize(all, Plain))}";
    }

    [GeneratedRegex(@"\A(?<count>[0-9]{1,6})(?<unit>[hd])\z")]
    private static partial Regex DurationPattern();

    [GeneratedRegex(@"\As3://[a-z0-9][a-z0-9.-]{1,61}[a-z0-9](/[A-Za-z0-9._/-]*)?\z")]
    internal static partial Regex BucketPattern();
}
