using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using MySqlHa.ApiClient;
using MySqlHa.Configuration;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>The folder of one member in the archive of <see cref="ReportCommand"/>.</summary>
internal sealed class ReportedNode(MemberView member)
{
    /// <summary>A node in trouble is slow, and reads up to 256 MiB of logs.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    public string Name { get; } = PlainText.OneLine(member.Name);

    public List<ReportFile> Files { get; } = [];

    public List<string> Missing { get; } = [];

    /// <param name="since">A valid duration.</param>
    public static async Task<ReportedNode> ReadAsync(
        ClusterClient cluster, MemberView member, string since, DateTimeOffset now, CancellationToken cancellation)
    {
        var node = new ReportedNode(member);
        using var client = cluster.OnlyAt(new PeerAddress(member.Address.Host, member.Address.HttpPort), Patience);
        if (!await TakeAsync("everything", "v1/cluster", text => node.AddDocument("cluster.json", JsonNode.Parse(text))))
        {
            return node;
        }

        var period = Times.OrZero(since);
        var range = period.TotalHours switch { <= 1 => "hour", <= 24 => "day", _ => "week" };
        _ = await TakeAsync("events", "v1/events", text => node.AddDocument("events.json", Since(now - period, text)));
        _ = await TakeAsync("requests", "v1/audit", text => node.AddDocument("requests.json", Since(now - period, text)));
        _ = await TakeAsync("trends", $"v1/trends?range={range}", text => node.AddDocument("trends.json", JsonNode.Parse(text)));
        _ = await TakeAsync("settings and logs", $"v1/report?since={since}", node.AddFiles);
        return node;

        async Task<bool> TakeAsync(string what, string path, Action<string> take)
        {
            try
            {
                take(await client.ReadAsync(path, cancellation));
                return true;
            }
            catch (Exception e) when (e is ClientException or JsonException)
            {
                node.Missing.Add($"{what} of {node.Name}: {Shareable.Line(e.Message)}");
                return false;
            }
        }
    }

    private static JsonArray Since(DateTimeOffset from, string text)
    {
        var list = JsonNode.Parse(text) as JsonArray ?? throw new JsonException("the answer is no list");
        _ = list.RemoveAll(item => DateTimeOffset.TryParse($"{(item as JsonObject)?["at"]}", CultureInfo.InvariantCulture, out var at)
            && at < from);
        return list;
    }

    private static JsonNode? Cleaned(JsonNode? node, string name) => node switch
    {
        JsonObject all => new JsonObject(all.Select(one => KeyValuePair.Create(one.Key, Cleaned(one.Value, one.Key)))),
        JsonArray all => new JsonArray([.. all.Select(one => Cleaned(one, name))]),
        JsonValue value when value.TryGetValue(out string? text) => Shareable.Value(name, text),
        _ => node?.DeepClone(),
    };

    private void AddDocument(string name, JsonNode? document) => Add(name, CommandOutput.TextOf(Cleaned(document, "")!) + "\n");

    private void AddFiles(string text)
    {
        if (JsonSerializer.Deserialize(text, ViewJson.Default.NodeReport) is not { Files.IsDefault: false } report
            || report.Files.Any(file => file is not { Name: not null, Text: not null }))
        {
            throw new JsonException("the answer is no report");
        }

        foreach (var file in report.Files)
        {
            Add(file.Name, file.Text);
            if (file.Missing is { } why)
            {
                Missing.Add(PlainText.OneLine($"{file.Name} of {Name}: {why}"));
            }
        }
    }

    /// <summary>Names come from the network, and must not lead out of the folder when the archive is unpacked.</summary>
    private void Add(string name, string text) =>
        Files.Add(new ReportFile($"{member.Number}-{Uri.EscapeDataString(Name)}/{Uri.EscapeDataString(name)}", text));
}
