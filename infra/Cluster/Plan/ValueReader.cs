using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace MySqlHa.Infra.Plan;

/// <summary>Reads values and collects validation errors. An invalid value is replaced by its default.</summary>
/// <param name="secret">Keys whose values are never shown.</param>
internal sealed class ValueReader(IReadOnlyDictionary<string, string> values, IReadOnlySet<string> secret)
{
    private static readonly JsonDocumentOptions AsTyped = new() { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip };

    private readonly List<string> _problems = [];

    /// <summary>One sentence each: key, value, what to do.</summary>
    public IReadOnlyList<string> Problems => _problems;

    public bool Has(string key) => values.ContainsKey(key);

    public string? Raw(string key) => values.GetValueOrDefault(key);

    /// <param name="value">The value in single quotes, or a description of the problem.</param>
    public void Refuse(string key, string value, string allowed) =>
        _problems.Add($"{key} {(value.StartsWith('\'') && IsSecret(key) ? "(not shown)" : value)}: {allowed}");

    public void CheckKeys(IReadOnlyList<string> known)
    {
        foreach (var key in values.Keys.Except(known).Order(StringComparer.Ordinal))
        {
            _problems.Add($"{key}: there is no such key; use one of {string.Join(", ", known)}");
        }
    }

    public string Required(string key, string? value, Regex pattern, string allowed)
    {
        if (value is null)
        {
            _problems.Add($"{key} is missing: set it to {allowed} (`pulumi config set {key} …`)");
            return "";
        }

        return Matching(key, value, pattern, allowed) ?? "";
    }

    /// <summary>The value, or else the key's default, or else the empty string.</summary>
    public string Text(TextKey key, Regex pattern, string allowed) => Optional(key, pattern, allowed) ?? key.Default ?? "";

    public string? Optional(StackKey key, Regex pattern, string allowed) =>
        Raw(key) is { } text ? Matching(key, text, pattern, allowed) : null;

    public string Word(WordKey key) =>
        Named(key, text => key.Words.Contains(text) ? text : null, $"{string.Join(", ", key.Words[..^1])} or {key.Words[^1]}", key.Default);

    public bool Switch(SwitchKey key) =>
        Named(key, text => text is "true" or "false" ? text : null, "true or false", key.Default ? "true" : "false") == "true";

    public T Named<T>(StackKey key, Func<string, T?> parse, string allowed, T standard)
        where T : class
    {
        if (Raw(key) is not { } text)
        {
            return standard;
        }

        if (parse(text) is { } value)
        {
            return value;
        }

        Refuse(key, $"'{text}'", $"use {allowed}");
        return standard;
    }

    public int Number(NumberKey key)
    {
        var (least, most, standard) = (key.Least, key.Most, key.Default);
        if (Raw(key) is not { } text)
        {
            return standard;
        }

        if (int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number >= least && number <= most)
        {
            return number;
        }

        Refuse(key, $"'{text}'", $"use a whole number from {least} to {most}");
        return standard;
    }

    public IReadOnlyList<string> List(ListKey key, string allowed)
    {
        if (Raw(key) is not { } text)
        {
            return key.Default;
        }

        if (Json(text) is { ValueKind: JsonValueKind.Array } array && array.EnumerateArray().All(e => e.ValueKind == JsonValueKind.String))
        {
            return [.. array.EnumerateArray().Select(e => e.GetString()!)];
        }

        Refuse(key, $"'{text}'", $"use {allowed}");
        return key.Default;
    }

    public IReadOnlyDictionary<string, string> MysqlSettings(MapKey key)
    {
        var settings = new SortedDictionary<string, string>(StringComparer.Ordinal);
        if (!Has(key))
        {
            return settings;
        }

        if (Mapping(key, "use a mapping of mysqld settings to their values") is not { } map)
        {
            return settings;
        }

        foreach (var property in map.EnumerateObject())
        {
            var name = $"{key}.{property.Name}";
            var value = property.Value.ValueKind switch
            {
                JsonValueKind.String => property.Value.GetString()!,
                JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False => property.Value.GetRawText(),
                _ => null,
            };
            if (!SettingNames.IsName(property.Name))
            {
                Refuse(name, "is not a setting name", "use letters, digits, _ and -, like max_connections");
            }
            else if (SettingNames.IsOwned(property.Name))
            {
                if (!SettingNames.Holds(property.Name, value ?? ""))
                {
                    Refuse(
                        name,
                        "can be set only by the agent",
                        "use only settings that do not affect replication, durability, ports or files");
                }
            }
            else if (value is null || value.Any(char.IsControl))
            {
                Refuse(name, $"'{property.Value.GetRawText()}'", "use one line of text, a number, true or false");
            }
            else if (SettingNames.Unsafe(property.Name, value) is { } safe)
            {
                Refuse(name, $"'{value}' skips disk syncs that commits depend on", $"use {safe}");
            }
            else if (!settings.TryAdd(SettingNames.Normal(property.Name), value))
            {
                Refuse(name, "is set twice, with - and with _", "remove one of them");
            }
        }

        return settings;
    }

    /// <summary>Records an error and returns null if the value is not a mapping.</summary>
    public JsonElement? Mapping(StackKey key, string allowed)
    {
        if (Json(Raw(key) ?? "") is { ValueKind: JsonValueKind.Object } map)
        {
            return map;
        }

        Refuse(key, $"'{Raw(key)}'", allowed);
        return null;
    }

    private string? Matching(string key, string text, Regex pattern, string allowed)
    {
        if (pattern.IsMatch(text))
        {
            return text;
        }

        Refuse(key, $"'{text}'", $"use {allowed}");
        return null;
    }

    /// <summary>The agent configuration always counts as secret, because it may contain keys of webhooks and collectors.</summary>
    private bool IsSecret(string key) => key.Split('.', '[')[0] is var whole && (whole == StackKeys.Agent || secret.Contains(whole));

    internal static JsonElement? Json(string text)
    {
        try
        {
            return JsonElement.Parse(text, AsTyped);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
