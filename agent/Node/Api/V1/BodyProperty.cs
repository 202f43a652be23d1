using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using MySqlHa.Model;

namespace MySqlHa.Api;

/// <summary>A property that a request body may have: the check, the allowed values in words, and the JSON schema.</summary>
/// <param name="Needed">
/// Whether it is required, because a default value would give the request a meaning that the client did not state.
/// </param>
internal sealed record BodyProperty(string Name, Func<JsonElement, bool> Fits, string Allowed, string Schema, bool Needed = false)
{
    private const int MaxSettings = 100;

    public static BodyProperty Flag(string name) => new(
        name, e => e.ValueKind is JsonValueKind.True or JsonValueKind.False, "true or false", """{"type":"boolean"}""");

    public static BodyProperty SeenEpoch { get; } = new(
        "seenEpoch", IsEpoch, "an epoch's number, or 0 for whichever is current", """{"type":"integer","minimum":0}""");

    public static BodyProperty At { get; } = new(
        "at", e => IsNull(e) || (IsText(e) && e.TryGetDateTimeOffset(out _) && HasOffset(e.GetString()!)),
        "a time with its offset, like 2026-03-01T14:00:00+01:00 or 2026-03-01T13:00:00Z",
        """{"type":["string","null"],"format":"date-time"}""");

    public static BodyProperty InMilliseconds { get; } = new(
        "inMilliseconds", e => IsNull(e) || (IsNumber(e) && e.TryGetInt64(out _)), "a whole number of milliseconds",
        """{"type":["integer","null"]}""");

    /// <summary>The properties of a <see cref="LinkRequest"/>.</summary>
    public static BodyProperty[] Link { get; } =
    [
        new("action", e => IsText(e) && e.GetString() is "check" or "start" or "recopy" or "switch" or "back" or "skip" or "end",
            "check, start, recopy, switch, back, skip or end",
            """{"type":"string","enum":["check","start","recopy","switch","back","skip","end"]}""", Needed: true),
        Optional("from", text => LinkLogin.Read(text) is not null, LinkLogin.Allowed),
        Optional("password", _ => true, "a text"),
        Optional("ca", text => text.Length <= LinkRequest.LongestCa, "certificates as PEM, at most 12,000 characters"),
        Optional("transaction", text => text.Length <= 300 && !text.Any(char.IsControl), "the link's stoppedAt"),
        Flag("force"),
    ];

    /// <summary>The properties of a <see cref="StandbyRequest"/>.</summary>
    public static BodyProperty[] Standby { get; } =
    [
        new("action", e => IsText(e) && e.GetString() is "promote" or "rejoin" or "recopy" or "forget", "promote, rejoin, recopy or forget",
            """{"type":"string","enum":["promote","rejoin","recopy","forget"]}""", Needed: true),
        Flag("acceptDataLoss"),
        Flag("force"),
        Optional("cluster", ClusterIdPrefix.IsValid, ClusterIdPrefix.Allowed),
    ];

    /// <summary>The properties of an <see cref="UpgradeRequest"/>.</summary>
    public static BodyProperty[] Upgrade { get; } =
    [
        new("action", e => IsText(e) && e.GetString() is "check" or "start" or "finish" or "back", "check, start, finish or back",
            """{"type":"string","enum":["check","start","finish","back"]}""", Needed: true),
        Optional("mysqld", UpgradeRequest.IsPath, UpgradeRequest.Paths),
        Flag("noRehearsal"),
        Flag("interruptWrites"),
    ];

    private static BodyProperty Optional(string name, Func<string, bool> fits, string allowed) =>
        new(name, e => IsNull(e) || (IsText(e) && fits(e.GetString()!)), allowed, """{"type":["string","null"]}""");

    public static BodyProperty Count { get; } = new(
        "count", e => IsNumber(e) && e.TryGetInt32(out _), "3, 5 or 7", """{"type":"integer","enum":[3,5,7]}""", Needed: true);

    /// <summary>The new leader, by its id only.</summary>
    public static BodyProperty To { get; } = new(
        "to", e => IsNull(e) || IsNode(e), "the 32 hex digits of a node, or null for the best follower", """{"type":["string","null"]}""");

    /// <summary>The new leader, by any name that people use for a member.</summary>
    public static BodyProperty ToMember { get; } = new(
        "to", e => IsNull(e) || (IsText(e) && e.GetString()!.Length is > 0 and <= 200),
        "a member's number, name, address or id, or null for the best follower",
        """{"type":["string","null"],"minLength":1,"maxLength":200}""");

    public static BodyProperty Node { get; } = new(
        "node", IsNode, "the 32 hex digits of a node", """{"type":"string"}""", Needed: true);

    public static BodyProperty Host { get; } = new(
        "host", e => IsText(e) && IPAddress.TryParse(e.GetString(), out _), "an IP address", """{"type":"string"}""", Needed: true);

    public static BodyProperty Port { get; } = new(
        "port", e => IsNumber(e) && e.TryGetInt32(out var port) && port is >= 1 and <= 65535, "1 to 65535",
        """{"type":"integer","minimum":1,"maximum":65535}""", Needed: true);

    /// <summary>An IP address, with the port of the ring if it is not the default one.</summary>
    public static BodyProperty Address { get; } = new(
        "address", e => IsText(e) && TryRing(e.GetString()!, out _), "an IP address, or one with a port, like 10.0.0.14 or 10.0.0.14:9638",
        """{"type":"string","minLength":2,"maxLength":60}""", Needed: true);

    public static BodyProperty Votes { get; } = Flag("votes") with { Needed = true };

    public static BodyProperty VotesOrNot { get; } = new(
        "votes", e => IsNull(e) || e.ValueKind is JsonValueKind.True or JsonValueKind.False,
        "true, false, or null to let the cluster decide",
        """{"type":["boolean","null"]}""");

    /// <summary>Parses an address; without a port in the text it gets port 9638.</summary>
    public static bool TryRing(string text, [NotNullWhen(true)] out IPEndPoint? place)
    {
        var good = IPEndPoint.TryParse(text, out place) && text.Length <= 60 && (text.Contains('.') || text.Contains(':'));
        if (good && place!.Port == 0)
        {
            place.Port = new NodeAddress("").RingPort;
        }

        return good;
    }

    public static BodyProperty ForMilliseconds { get; } = new(
        "forMilliseconds", e => IsNumber(e) && e.TryGetInt64(out _), "a whole number of milliseconds", """{"type":"integer"}""",
        Needed: true);

    /// <summary>How long the switchover may wait for clients of the leader.</summary>
    public static BodyProperty WaitMilliseconds { get; } = new(
        "waitMilliseconds", e => IsNull(e) || (IsNumber(e) && e.TryGetInt64(out var time) && time is >= 0 and <= 3_600_000),
        "a number of milliseconds up to an hour, or null", """{"type":["integer","null"],"minimum":0,"maximum":3600000}""");

    /// <summary>How a change of leader treats busy clients.</summary>
    public static BodyProperty[] Grace { get; } = [WaitMilliseconds, Flag("force"), Flag("writersOnly")];

    /// <summary>The properties of a <see cref="RebootRequest"/>.</summary>
    public static BodyProperty[] Reboot { get; } =
    [
        Flag("all"), Flag("dryRun"), Flag("interruptWrites"), WaitMilliseconds, Flag("force"),
        new("timeoutMilliseconds", e => IsNull(e) || (IsNumber(e) && e.TryGetInt64(out var time) && RebootRequest.IsTimeout(time)),
            "milliseconds from a minute to an hour, or null", """{"type":["integer","null"],"minimum":60000,"maximum":3600000}"""),
    ];

    public static BodyProperty Reason { get; } = new(
        "reason", e => IsNull(e) || (IsText(e) && IsLine(e.GetString()!)), "one line of at most 200 characters",
        """{"type":["string","null"],"maxLength":200}""");

    public static BodyProperty Set { get; } = new(
        "set", IsSettings,
        "an object of at most 100 settings of mysqld and their values, as texts of at most 500 characters: {\"max_connections\":\"500\"}",
        """{"type":["object","null"],"additionalProperties":{"type":"string","maxLength":500},"maxProperties":100}""");

    public static BodyProperty Unset { get; } = new(
        "unset",
        e => IsNull(e) || (e.ValueKind == JsonValueKind.Array && e.GetArrayLength() <= MaxSettings && e.EnumerateArray().All(IsText)),
        "a list of at most 100 names of settings", """{"type":["array","null"],"items":{"type":"string"},"maxItems":100}""");

    public static BodyProperty IfVersion { get; } = new(
        "ifVersion", e => IsNull(e) || IsEpoch(e), "a version of the configuration, or null for any version",
        """{"type":["integer","null"],"minimum":0}""");

    /// <summary>The name of a tool's MySQL account.</summary>
    public static BodyProperty User { get; } = new(
        "name", e => IsText(e) && UserRules.AgainstName(e.GetString()!) is null,
        "1 to 32 characters, not root, and not beginning with mysqlha or mysql.", """{"type":"string","minLength":1,"maxLength":32}""",
        Needed: true);

    public static BodyProperty For { get; } = new(
        "for", e => IsText(e) && UserRules.Purposes.Contains(e.GetString()!), string.Join(", ", UserRules.Purposes),
        $$"""{"type":"string","enum":["{{string.Join("\",\"", UserRules.Purposes)}}"]}""", Needed: true);

    public static BodyProperty Database { get; } = new(
        "schema", e => IsNull(e) || (IsText(e) && UserRules.AgainstSchema(e.GetString()!, UserRules.Exporter) is null),
        "one of your schemas, or null for none", """{"type":["string","null"],"minLength":1,"maxLength":64}""");

    public static BodyProperty By { get; } = new(
        "by", e => IsText(e) && ServerLoad.Orders.Contains(e.GetString()!), string.Join(", ", ServerLoad.Orders),
        $$"""{"type":"string","enum":["{{string.Join("\",\"", ServerLoad.Orders)}}"]}""");

    public static BodyProperty Most { get; } = new(
        "most", e => IsNumber(e) && e.TryGetInt32(out var most) && most is >= 1 and <= ServerLoad.MaxStatements,
        $"1 to {ServerLoad.MaxStatements}", $$"""{"type":"integer","minimum":1,"maximum":{{ServerLoad.MaxStatements}}}""");

    public static BodyProperty Session { get; } = new(
        "session", e => IsNumber(e) && e.TryGetInt64(out var id) && id > 0, "the number of a session, as shown by SHOW PROCESSLIST",
        """{"type":"integer","minimum":1}""", Needed: true);

    /// <summary>Proves that the sender has the backup key.</summary>
    public static BodyProperty KeyAnswer { get; } = new(
        "answer", e => IsText(e) && e.GetString() is { Length: 64 } text && text.All(char.IsAsciiHexDigitLower),
        "the SHA-256 of the question decrypted with the backup key, in 64 hex digits", """{"type":"string","pattern":"^[0-9a-f]{64}$"}""",
        Needed: true);

    public static BodyProperty ObjectName(string name) => new(
        name, e => IsNull(e) || (IsText(e) && e.GetString()!.Length is > 0 and <= 64), "a name of 1 to 64 characters, or null for all",
        """{"type":["string","null"],"minLength":1,"maxLength":64}""");

    public static BodyProperty Comparison { get; } = new(
        "comparison", e => IsNull(e) || IsEpoch(e), "the id in an earlier answer, or null for a new comparison",
        """{"type":["integer","null"],"minimum":0}""");

    public JsonNode SchemaNode => JsonNode.Parse(Schema)!;

    public static bool IsNull(JsonElement element) => element.ValueKind == JsonValueKind.Null;

    public static bool IsText(JsonElement element) => element.ValueKind == JsonValueKind.String;

    private static bool IsSettings(JsonElement element) => IsNull(element) || (element.ValueKind == JsonValueKind.Object
        && element.EnumerateObject().ToList() is { Count: <= MaxSettings } all
        && all.All(s => IsText(s.Value) && s.Name.Length is > 0 and <= 64 && s.Value.GetString()!.Length <= 500)
        && all.Select(s => s.Name).Distinct().Count() == all.Count);

    /// <summary>Whether the time has an offset. Without one it would be taken as local time of the node that gets the request.</summary>
    private static bool HasOffset(string time) => time.LastIndexOfAny(['Z', '+', '-']) > time.IndexOf('T', StringComparison.Ordinal)
        && time.Contains('T', StringComparison.Ordinal);

    private static bool IsLine(string text) => text.Length <= 200 && !text.Any(char.IsControl);

    private static bool IsNumber(JsonElement element) => element.ValueKind == JsonValueKind.Number;

    private static bool IsNode(JsonElement element) => IsText(element) && NodeId.TryParse(element.GetString(), out _);

    private static bool IsEpoch(JsonElement element) => IsNumber(element) && element.TryGetInt64(out var epoch) && epoch >= 0;
}
