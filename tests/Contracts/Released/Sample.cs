using System.Text.Json.Nodes;

namespace MySqlHa.Tests.Contracts.Released;

/// <summary>A message or record that a release wrote.</summary>
/// <param name="Name">A readable name of its kind.</param>
/// <param name="Closed">Paths of objects in which the release's reader refuses new properties or treats them as data.</param>
internal sealed record Sample(string Name, byte[] Bytes, IReadOnlySet<string> Closed)
{
    private const string Refused = "which the release refused itself";
    private const string Indent = "    ";
    private const string ClosedIs = Indent + "nothing may be added to: ";

    public string Kind => Name.Split(',')[0];

    /// <summary>False if the release could write this sample but not read it, so that nothing depends on it.</summary>
    public bool WasReadable => !Name.EndsWith(Refused, StringComparison.Ordinal);

    /// <summary>Creates a sample, and probes in which objects the current reader ignores unknown properties.</summary>
    public static Sample Of(string name, byte[] bytes, Format format)
    {
        var (head, json) = JsonDrift.Split(bytes);
        var closed = new HashSet<string>();
        byte[] again;
        try
        {
            again = format.Write(format.Read(bytes));
        }
        catch (FormatException)
        {
            return new Sample($"{name}, {Refused}", bytes, closed);
        }

        var objects = JsonDrift.Walk(json, closed).Where(o => o.Node is JsonObject);
        foreach (var (place, node) in objects)
        {
            if (!closed.Contains(place) && !IgnoresUnknownIn((JsonObject)node!))
            {
                _ = closed.Add(place);
            }
        }

        return new Sample(name, bytes, closed);

        bool IgnoresUnknownIn(JsonObject one)
        {
            const string later = "addedLater";
            one[later] = new JsonObject { ["a"] = new JsonArray(1, "b") };
            byte[] more = [.. head, .. System.Text.Encoding.UTF8.GetBytes(json!.ToJsonString())];
            _ = one.Remove(later);
            try
            {
                return format.Write(format.Read(more)).AsSpan().SequenceEqual(again);
            }
            catch (Exception e) when (e is FormatException or System.Text.Json.JsonException)
            {
                return false;
            }
        }
    }

    public static string ToText(IEnumerable<Sample> samples) => string.Concat(samples.Select(s =>
        $"{s.Name}\n{Indent}{ReadableBytes.ToText(s.Bytes)}\n"
        + (s.Closed.Count == 0 ? "" : $"{ClosedIs}{string.Join(", ", s.Closed.Order(StringComparer.Ordinal))}\n")));

    public static IEnumerable<Sample> Parse(IReadOnlyList<string> lines)
    {
        for (var at = 0; at < lines.Count; at += 2)
        {
            var (name, bytes) = (lines[at], ReadableBytes.ToBytes(lines[at + 1][Indent.Length..]));
            var more = at + 2 < lines.Count ? lines[at + 2] : "";
            var closed = more.StartsWith(ClosedIs, StringComparison.Ordinal) ? more[ClosedIs.Length..] : null;
            yield return new Sample(name, bytes, new HashSet<string>(closed?.Split(", ") ?? []));
            at += closed is null ? 0 : 1;
        }
    }
}
