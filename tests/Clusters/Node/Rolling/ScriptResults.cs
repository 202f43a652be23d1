using System.Text.Json;
using Xunit;

namespace MySqlHa.Tests.Clusters.Rolling;

/// <summary>What a script has seen of one version: values that must be equal in another one, and the fields of all JSON.</summary>
internal sealed class ScriptResults
{
    /// <summary>Fields that depend only on the cluster's condition, wherever they occur. Other values change with time.</summary>
    private static readonly string[] Meaningful =
    [
        ".outcome", ".reason.code", ".status", ".role", ".health", ".liveness", ".mysqld", ".voter", ".acker", ".writable",
        ".standing", ".leaderWritable", ".epochOpen", ".acksNeeded", ".paused", ".failoverPossible", ".promisesNeeded", ".promisesPossible",
        ".election", ".election_status", ".alive", ".user", ".users[].name", ".for", ".long_query_time", ".place", ".leader.name",
    ];

    /// <summary>Lists that grow while the cluster runs, and durations. Only their fields are compared.</summary>
    private static readonly string[] Changing = [".audit[]", ".history[]", "/v1/history: ", ".load.", ".phases."];

    /// <summary>
    /// Fields that every version leaves out at times, as in the first minute of an agent. Only their types are compared here.
    /// tests/Contracts/Released compares their names.
    /// </summary>
    private static readonly string[] Occasional =
    [
        "status --json: .backups", ".backups.archivedUntil", ".backups.copied", ".backups.stored", ".backups.proof", ".backups.wanted",
        ".backups.doing", ".backups.notes", ".checks", ".loadsCache", ".syncMilliseconds", ".usage", ".timeZones",
        ".backupWork", ".backupWork.copyDueSince", ".job", ".job.busy",
    ];

    private readonly Dictionary<string, string> _values = [];
    private readonly Dictionary<string, (string Parent, JsonValueKind Kind)> _fields = [];

    public void Add(string subject, object value) => _values.Add(subject, $"{value}");

    public void AddJson(string subject, string text)
    {
        Assert.True(text.TrimStart() is ['{' or '[', ..], $"{subject}: no JSON: {text}");
        Walk("", $"{subject}: ", JsonSerializer.Deserialize<JsonElement>(text));
    }

    /// <summary>New fields are no difference. Null fits any type, and an empty list any elements.</summary>
    public IEnumerable<string> DifferencesTo(ScriptResults now)
    {
        foreach (var (subject, value) in _values.Where(old => now._values.GetValueOrDefault(old.Key) != old.Value))
        {
            yield return $"{subject}: {value}, now {now._values.GetValueOrDefault(subject, "gone")}";
        }

        foreach (var (path, (parent, kind)) in _fields)
        {
            var present = now.KindOf(path);
            var isGone = present == JsonValueKind.Undefined && now.KindOf(parent) == JsonValueKind.Object;
            var areBothKnown = kind != JsonValueKind.Null && present is not (JsonValueKind.Undefined or JsonValueKind.Null);
            var mayBeLeftOut = Occasional.Any(name => path.EndsWith(name, StringComparison.Ordinal));
            if ((isGone && !mayBeLeftOut) || (areBothKnown && present != kind))
            {
                yield return $"{path}: {kind}, now {present}";
            }
        }
    }

    public override string ToString() => string.Join('\n', _values.Select(v => $"{v.Key}: {v.Value}").Append($"{_fields.Count} fields"));

    private JsonValueKind KindOf(string path) => _fields.GetValueOrDefault(path).Kind;

    private void Walk(string parent, string path, JsonElement value)
    {
        if (KindOf(path) is JsonValueKind.Undefined or JsonValueKind.Null)
        {
            _fields[path] = (parent, value.ValueKind == JsonValueKind.False ? JsonValueKind.True : value.ValueKind);
        }

        switch (value.ValueKind)
        {
            case JsonValueKind.Object when path.EndsWith(".counters", StringComparison.Ordinal):
                break; // its names are those of the events since the agent's start
            case JsonValueKind.Object:
                value.EnumerateObject().ToList().ForEach(field => Walk(path, $"{path}.{field.Name}", field.Value));
                break;
            case JsonValueKind.Array:
                value.EnumerateArray().ToList().ForEach(element => Walk(path, $"{path}[]", element));
                break;
            case var _ when Meaningful.Any(name => path.EndsWith(name, StringComparison.Ordinal)) && !Changing.Any(path.Contains):
                _values[path] = $"{_values.GetValueOrDefault(path)} {value}".TrimStart();
                break;
        }
    }
}
