using System.Text.Json.Nodes;

namespace MySqlHa.Machines.Engine;

/// <summary>
/// Applies diff options to property paths like <c>tags.Name</c>; <c>triggers[*]</c> and <c>triggers</c> are the same.
/// </summary>
internal static class Difference
{
    /// <summary>Restores the old values at ignored paths, and drops values that are new there.</summary>
    public static JsonObject WithIgnored(JsonObject wanted, JsonObject old, IEnumerable<string> paths)
    {
        var inputs = wanted.DeepClone().AsObject();
        foreach (var path in paths)
        {
            Reset(inputs, old, Steps(path));
        }

        return inputs;
    }

    /// <summary>Whether the changed top-level inputs differ at this path; <c>*</c> matches any change.</summary>
    public static bool At(string path, IReadOnlyList<string> changed, JsonObject old, JsonObject wanted)
    {
        var steps = Steps(path);
        return path == "*" || (changed.Contains(steps[0]) && !JsonNode.DeepEquals(Find(old, steps), Find(wanted, steps)));
    }

    /// <summary>Whether a path is this top-level input, or something in it.</summary>
    public static bool Names(string path, string input) => Steps(path)[0] == input;

    private static string[] Steps(string path) => path.Split('[')[0].Split('.');

    private static JsonNode? Find(JsonNode? node, string[] steps) =>
        steps.Aggregate(node, (at, step) => (at as JsonObject)?[step]);

    private static void Reset(JsonObject inputs, JsonObject old, string[] steps)
    {
        if (steps.Length > 1 && inputs[steps[0]] is JsonObject inner && old[steps[0]] is JsonObject before)
        {
            Reset(inner, before, steps[1..]);
        }
        else if (old.ContainsKey(steps[0]))
        {
            inputs[steps[0]] = old[steps[0]]?.DeepClone();
        }
        else
        {
            _ = inputs.Remove(steps[0]);
        }
    }
}
