using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace MySqlHa.Tests.Contracts.Released;

/// <summary>
/// Describes a public interface as one fact per line: <c>mysqlha status --json = no value</c>. The subject before the sign is unique.
/// </summary>
internal static partial class Facts
{
    private const string Is = " = ";

    /// <summary>Marks a property that had no value in the release. Any current value is compatible with it.</summary>
    private const string Nothing = "null";

    public static string Of(string subject, object? value) => $"{subject}{Is}{value}";

    /// <summary>Returns the old facts that were removed or changed. New facts are compatible.</summary>
    public static IEnumerable<(string Fact, string Wrong)> Lost(IEnumerable<string> then, IEnumerable<string> now)
    {
        var known = new Dictionary<string, string>();
        foreach (var (subject, value) in now.Select(Split))
        {
            known[subject] = value;
        }

        foreach (var fact in then)
        {
            var (subject, value) = Split(fact);
            if (!known.TryGetValue(subject, out var found))
            {
                yield return (fact, "is gone");
            }
            else if (value != found && value != Nothing)
            {
                yield return (fact, $"is '{found}' now");
            }
        }
    }

    /// <summary>
    /// Lists the type of every nested value: <c>.members[].id = string</c>. Keyword-like strings are listed by value, because programs
    /// compare them. All elements of a list share one path.
    /// </summary>
    public static IEnumerable<string> Shape(string subject, JsonNode? node)
    {
        var kinds = new Dictionary<string, string>();
        foreach (var (place, value) in JsonDrift.Walk(node, new HashSet<string>()))
        {
            var kind = value?.GetValueKind() switch
            {
                null => Nothing,
                JsonValueKind.True or JsonValueKind.False => "boolean",
                JsonValueKind.String when Word().IsMatch(value!.GetValue<string>()) => value.ToJsonString(),
                var other => other.ToString()!.ToLowerInvariant(),
            };
            if (kind != Nothing || !kinds.ContainsKey(place))
            {
                kinds[place] = kind;
            }
        }

        return kinds.Select(k => Of($"{subject} .{k.Key}", k.Value));
    }

    /// <summary>Lists every nested value.</summary>
    public static IEnumerable<string> Values(string subject, JsonNode? node) => node switch
    {
        JsonObject all => all.SelectMany(p => Values($"{subject}.{p.Key}", p.Value)),
        JsonArray all => all.SelectMany((e, i) => Values($"{subject}[{i}]", e)).DefaultIfEmpty(Of(subject, "[]")),
        _ => [Of(subject, node?.ToJsonString() ?? "none")],
    };

    [GeneratedRegex(@"\A[a-z]+([_-][a-z]+)*\z")]
    private static partial Regex Word();

    private static (string Subject, string Value) Split(string fact)
    {
        var at = fact.LastIndexOf(Is, StringComparison.Ordinal);
        return (fact[..at], fact[(at + Is.Length)..]);
    }
}
