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
    private const string Key = "backup";
    private const string New = "new";
    private const string None = "none";
    private const string Places = "new (a bucket that the stack creates), none, or an existing bucket, like s3://my-backups/mysql";
    private const string Scratch = "scratchGb";
    private const int LeastScratchGb = 10;
    private const string Allowed =
        "use a mapping with the keys to, every, keep, keep-weekly, keep-monthly, rate, scratchGb, region, endpoint or credentials";

    private static readonly string[] Known = ["to", "every", "keep", "keep-weekly", "keep-monthly", "rate", Scratch, .. OfBucket];
    private static readonly JsonSerializerOptions Plain = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Keys that apply only to an existing bucket.</summary>
    private static string[] OfBucket => ["region", "endpoint", "credentials"];

    /// <summary>Adds the backup configuration to the settings.</summary>
    public static Settings Read(ValueReader read, Settings settings)
    {
        var own = Own(settings.Region, new Dictionary<string, string>());
        if (!read.Has(Key) || read.Mapping(Key, Allowed) is not { } map || !map.EnumerateObject().Any())
        {
            return settings with { BackupByDefault = own };
        }

        var values = ValuesOf(read, map);
        var scratch = ScratchOf(read, values);
        switch (values.GetValueOrDefault("to", New))
        {
            case None:
                return settings;
            case New:
                foreach (var key in OfBucket.Where(values.ContainsKey))
                {
                    read.Refuse($"{Key}.{key}", "needs an existing bucket", "set backup.to to that bucket's address, or remove this key");
                }

                return settings with { Backup = Own(settings.Region, values) with { ScratchGb = scratch } };
            case var to:
                Check(read, to, values, settings.Existing.InstanceProfile);
                var line = Line(settings.Region, values, to);
                return settings with { Backup = new Backup(line, to, ServiceOf(values)) { ScratchGb = scratch } };
        }
    }

    /// <summary>The agents get the folder in place of the size, so that a larger volume restarts none of them.</summary>
    private static int? ScratchOf(ValueReader read, SortedDictionary<string, string> values)
    {
        if (!values.Remove(Scratch, out var text))
        {
            return null;
        }

        if (!int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var size)
            || size is < LeastScratchGb or > SettingsReader.MaxDataGb)
        {
            read.Refuse($"{Key}.{Scratch}", $"'{text}'", $"use a whole number from {LeastScratchGb} to {SettingsReader.MaxDataGb}");
        }

        values["scratch"] = Paths.Scratch;
        return size;
    }

    private static void Check(ValueReader read, string to, IReadOnlyDictionary<string, string> values, string? instanceProfile)
    {
        if (!BucketPattern().IsMatch(to))
        {
            read.Refuse($"{Key}.to", $"'{to}'", $"use {Places}");
        }
        else if (instanceProfile is null && !values.ContainsKey("credentials"))
        {
            read.Refuse(
                $"{Key}.to", $"'{to}' without instanceProfile",
                "set instanceProfile to a profile with access to the bucket (docs/aws.md, Backups), or set backup.to to new");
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
                _ => null,
            };
            if (!Known.Contains(property.Name))
            {
                read.Refuse($"{Key}.{property.Name}", "is unknown", Allowed);
            }
            else if (value is null || value.Any(char.IsControl))
            {
                read.Refuse($"{Key}.{property.Name}", $"'{property.Value.GetRawText()}'", "use one line of text or a number");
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

    private static Backup Own(string region, IReadOnlyDictionary<string, string> values) =>
        new(Line(region, values, Backup.OwnBucket), To: null, ServiceOf(values));

    private static string Line(string region, IReadOnlyDictionary<string, string> values, string to)
    {
        var all = new SortedDictionary<string, string>(StringComparer.Ordinal) { ["key"] = Paths.BackupKey, ["region"] = region };
        foreach (var (key, value) in values)
        {
            all[key] = value;
        }

        all["to"] = to;
        return $"{Key}: {YamlLine.Of(JsonSerializer.Serialize(all, Plain))}";
    }

    [GeneratedRegex(@"\As3://[a-z0-9][a-z0-9.-]{1,61}[a-z0-9](/[A-Za-z0-9._/-]*)?\z")]
    internal static partial Regex BucketPattern();
}
