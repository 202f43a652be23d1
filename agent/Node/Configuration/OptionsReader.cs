using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using MySqlHa.Model;

namespace MySqlHa.Configuration;

internal delegate bool ParseText<T>(string text, [MaybeNullWhen(false)] out T value);

/// <summary>Reads the values of one mapping by key, and collects all errors instead of stopping at the first one.</summary>
/// <param name="prefix">The start of all keys in messages: empty, or for example <c>ports.</c></param>
internal sealed class OptionsReader(IReadOnlyDictionary<string, RawValue> values, List<ConfigurationProblem> problems, string prefix = "")
{
    public bool Has(string key) => values.ContainsKey(key);

    public bool IsMapping(string key) => values.TryGetValue(key, out var raw) && raw is RawMap;

    public bool IsList(string key) => values.TryGetValue(key, out var raw) && raw is RawList;

    public bool IsEmptyList(string key) => values.TryGetValue(key, out var raw) && raw is RawList { Items.IsEmpty: true };

    /// <summary>Returns the value, or the fallback if the key is missing or its value is invalid (which adds a problem).</summary>
    public T Optional<T>(string key, ParseText<T> parse, string allowed, T fallback) =>
        values.TryGetValue(key, out var raw) && Parse(prefix + key, raw, parse, allowed, out var value) ? value : fallback;

    /// <summary>Returns one line of text, which may be empty (''); null: it is missing or invalid.</summary>
    public string? Line(string key) => values.GetValueOrDefault(key) is RawText { Text.Length: 0, IsNothing: false }
        ? "" : Optional<string?>(key, ValueText.TryLine, "one line of text", null);

    /// <summary>Returns the value; a missing key adds a problem.</summary>
    public T Required<T>(string key, ParseText<T> parse, string allowed, T fallback)
    {
        if (!Has(key))
        {
            problems.Add(new ConfigurationProblem(prefix + key, "", "is missing", allowed));
        }

        return Optional(key, parse, allowed, fallback);
    }

    /// <summary>
    /// Returns an absolute path. Relative paths are resolved from the file's directory, or for flags from the working directory. Null: the
    /// key is missing, or its value is invalid.
    /// </summary>
    public string? Path(string key, string allowed) =>
        values.TryGetValue(key, out var raw) && Parse<string>(prefix + key, raw, IsPath, allowed, out var path)
            ? System.IO.Path.GetFullPath(path, ((RawText)raw).Directory)
            : null;

    public ImmutableArray<T> List<T>(string key, ParseText<T> parse, string allowed)
    {
        if (!values.TryGetValue(key, out var raw))
        {
            return [];
        }

        if (raw is not RawList list)
        {
            problems.Add(new ConfigurationProblem(prefix + key, raw.Shown, "is not a list", $"a list, each: {allowed}", raw.Where));
            return [];
        }

        var items = ImmutableArray.CreateBuilder<T>();
        for (var i = 0; i < list.Items.Length; i++)
        {
            if (Parse($"{prefix}{key}[{i}]", list.Items[i], parse, allowed, out var item))
            {
                items.Add(item);
            }
        }

        return items.ToImmutable();
    }

    /// <summary>
    /// Returns a reader for the mapping at a key; null: the key is missing, or its value is not a mapping. If <paramref name="known"/> is
    /// null, any key is allowed.
    /// </summary>
    public OptionsReader? Map(string key, string[]? known, string allowed)
    {
        if (!values.TryGetValue(key, out var raw))
        {
            return null;
        }

        if (raw is RawMap map)
        {
            return new OptionsReader(Checked(map, known, problems, $"{prefix}{key}."), problems, $"{prefix}{key}.");
        }

        problems.Add(new ConfigurationProblem(prefix + key, raw.Shown, "is not a mapping", allowed, raw.Where));
        return null;
    }

    /// <summary>
    /// Returns a reader for each mapping in a list; empty: the key is missing, or its value is not a list. Messages do not show invalid
    /// values.
    /// </summary>
    public IReadOnlyList<OptionsReader> HiddenMaps(string key, string[] known, string allowed)
    {
        if (!values.TryGetValue(key, out var raw))
        {
            return [];
        }

        if (raw is not RawList list)
        {
            problems.Add(new ConfigurationProblem(prefix + key, "", "is not a list", $"a list, each: {allowed}", raw.Where));
            return [];
        }

        var readers = new List<OptionsReader>();
        foreach (var (item, where) in list.Items.Select((item, i) => (item, $"{prefix}{key}[{i}]")))
        {
            if (item is RawMap map)
            {
                readers.Add(new OptionsReader(Checked(map, known, problems, $"{where}."), problems, $"{where}."));
            }
            else
            {
                problems.Add(new ConfigurationProblem(where, "", "is not a mapping", allowed, item.Where));
            }
        }

        return readers;
    }

    /// <summary>Like <see cref="Required"/>, for values that may be secrets: messages do not show an invalid one.</summary>
    public T RequiredHidden<T>(string key, ParseText<T> parse, string allowed, T fallback)
    {
        if (values.GetValueOrDefault(key) is RawText { Text: var text } && text.Length > 0 && parse(text, out var value))
        {
            return value;
        }

        var wrong = Has(key) ? "is not allowed" : "is missing";
        problems.Add(new ConfigurationProblem(prefix + key, "", wrong, allowed, values.GetValueOrDefault(key)?.Where ?? ""));
        return fallback;
    }

    public IEnumerable<string> Keys => values.Keys;

    public void Refuse(string key, string wrong, string allowed)
    {
        var raw = values.GetValueOrDefault(key);
        problems.Add(new ConfigurationProblem(prefix + key, raw?.Shown ?? "", wrong, allowed, raw?.Where ?? ""));
    }

    /// <summary>Returns the entries by key. Unknown keys add problems, which suggest the most similar known key.</summary>
    public static Dictionary<string, RawValue> Checked(RawMap map, string[]? known, List<ConfigurationProblem> problems, string prefix = "")
    {
        var values = new Dictionary<string, RawValue>(StringComparer.Ordinal);
        foreach (var (key, value) in map.Entries)
        {
            if (known is not null && !known.Contains(key, StringComparer.Ordinal))
            {
                var meant = NearestWord.Of(key, known) is { } word ? $", did you mean '{prefix}{word}'?" : "";
                problems.Add(
                    new ConfigurationProblem(prefix + key, "", $"is not a known key{meant}", string.Join(", ", known), value.Where));
            }
            else
            {
                values[key] = value;
            }
        }

        return values;
    }

    /// <summary>Refuses a secret that was written in place of the path of its file.</summary>
    private static bool IsPath(string text, [MaybeNullWhen(false)] out string value)
    {
        value = text;
        return text.Length > 0 && !SecretText.IsSecret(text) && !text.Any(char.IsControl);
    }

    private bool Parse<T>(string key, RawValue raw, ParseText<T> parse, string allowed, [MaybeNullWhen(false)] out T value)
    {
        if (raw is RawText { Text: var text } && text.Length > 0 && parse(text, out value))
        {
            return true;
        }

        value = default;
        var wrong = raw switch
        {
            RawText { Text.Length: 0 } => "has no value",
            RawText { Text: var wanted } when SecretText.IsSecret(wanted) => "looks like a secret",
            RawText => "is not allowed",
            RawList => "is a list, not a single value",
            RawMap => "is a mapping, not a single value",
        };
        problems.Add(new ConfigurationProblem(key, raw.Shown, wrong, allowed, raw.Where));
        return false;
    }
}
