using System.Text.Json;
using MySqlHa.Configuration;

namespace MySqlHa.Tests.Contracts.Documents;

/// <summary>Discovers the keys of agent.yaml from the reader's errors for an unknown key and for an invalid value.</summary>
internal static class ConfigurationTable
{
    private const string Unknown = "no-such-key";

    // The keys that a mapping requires; with these present, its other keys can be omitted.
    private static readonly Dictionary<string, string> RequiredKeys = new()
    {
        ["hooks"] = "directory: /h", ["telemetry"] = "otlp: 'http://127.0.0.1:4318'", ["timing"] = "lease: 1s",
        ["backup"] = "to: /b, key: /k", ["audit"] = "tables: []",
        ["webhooks[]"] = "url: 'http://127.0.0.1', events: '*'",
    };

    /// <summary>
    /// <c>group</c>, <c>ports.ring</c>, <c>webhooks[].url</c>, … with the allowed values.
    /// </summary>
    public static IReadOnlyList<(string Key, string Allowed)> Keys { get; } = [.. Find()];

    /// <summary>Compares the described default of a key with the reader's. Returns the problem, or null.</summary>
    public static string? CheckDefault(ConfigurationKey described)
    {
        var (key, stated, _, _) = described;
        var parent = described.Parent;
        var own = described.Name;
        if (stated.Length == 0)
        {
            return $"ConfigurationKeys: {key} has no default: write Required, a value in backticks, or words";
        }

        if (stated == ConfigurationKeys.Required)
        {
            var without = Problems(parent.Length == 0 ? "" : In(parent, ""), leaveOut: parent.Length == 0 ? key : "");
            return without.Any(p => p.Wrong == "is missing" && Plain(p.Key) == key) ? null : $"ConfigurationKeys: {key} is not required";
        }

        if (stated is not ['`', .., '`'])
        {
            return null;
        }

        var beside = RequiredKeys.GetValueOrDefault(parent, "");
        var others = string.Join(", ", beside.Split(", ").Where(b => b.Length > 0 && !b.StartsWith(own + ":", StringComparison.Ordinal)));
        var given = $"{own}: {stated.Trim('`')}";
        var (with, plain) = parent.Length == 0
            ? (Read(given), Read(""))
            : (Read(In(parent, others.Length == 0 ? given : $"{others}, {given}")), Read(others.Length == 0 ? "" : In(parent, others)));
        return with == plain ? null : $"ConfigurationKeys: without {key} it is not as with {stated}: {with} instead of {plain}";
    }

    /// <summary>Whether the configuration refuses this mysqld setting.</summary>
    public static bool IsRefused(string setting) => Problems($"settings: {{{setting}: 2}}").Count > 0;

    private static IEnumerable<(string, string)> Find()
    {
        foreach (var key in KnownIn($"{Unknown}: 1", Unknown))
        {
            yield return (key, Allowed($"{key}: ''", key));
            foreach (var own in KnownIn(In(key, $"{Unknown}: 1"), $"{key}.{Unknown}"))
            {
                yield return ($"{key}.{own}", Allowed(In(key, $"{own}: ''"), $"{key}.{own}"));
            }

            foreach (var own in KnownIn(In($"{key}[]", $"{Unknown}: 1"), $"{key}[].{Unknown}"))
            {
                yield return ($"{key}[].{own}", Allowed(In($"{key}[]", $"{own}: ''"), $"{key}[].{own}"));
            }
        }
    }

    private static string[] KnownIn(string yaml, string key) =>
        Problems(yaml).FirstOrDefault(p => Plain(p.Key) == key && p.Wrong.StartsWith("is not a known key", StringComparison.Ordinal))
            ?.Allowed.Split(", ") ?? [];

    private static string Allowed(string yaml, string key) =>
        Problems(yaml, leaveOut: key).First(p => Plain(p.Key) == key).Allowed;

    private static string Plain(string key) => key.Replace("[0]", "[]", StringComparison.Ordinal);

    private static string In(string parent, string keys) => parent switch
    {
        [.. var list, '[', ']'] => $"{list}: [{{{keys}}}]",
        "audit" => $"audit: {{{keys}}}\n{In("backup", RequiredKeys["backup"])}",
        _ => $"{parent}: {{{keys}}}",
    };

    private static IReadOnlyList<ConfigurationProblem> Problems(string yaml, string leaveOut = "")
    {
        try
        {
            _ = AgentOptionsFile.Read(Minimal(yaml, leaveOut), "/x/agent.yaml", new Dictionary<string, IReadOnlyList<string>>());
            return [];
        }
        catch (ConfigurationException e)
        {
            return e.Problems;
        }
    }

    private static string Read(string yaml)
    {
        try
        {
            return JsonSerializer.Serialize(
                AgentOptionsFile.Read(Minimal(yaml, ""), "/x/agent.yaml", new Dictionary<string, IReadOnlyList<string>>()));
        }
        catch (ConfigurationException e)
        {
            return string.Join("; ", e.Problems);
        }
    }

    /// <summary>The minimal configuration plus the given text.</summary>
    private static string Minimal(string more, string leaveOut)
    {
        string[] minimal = ["listen: 127.0.61.1", "data: /d", "ring-key: /k", "peers: [127.0.61.2]"];
        var keys = new[] { leaveOut, more.Split(':')[0] };
        return string.Join('\n', minimal.Where(l => !keys.Contains(l.Split(':')[0])).Append(more));
    }
}
