using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using MySqlHa.Model;

namespace MySqlHa.Api;

/// <summary>A property that a request body may have: the check, the allowed values in words, and the JSON schema.</summary>
/// <param name="Needed">
/// Whether it is required, because a default value would give the request a meaning that the client did not state.
/// </param>
internal sealed record BodyProperty(
    string Name, Func<JsonElement, bool> Fits, string Allowed, string Schema, bool Needed = false)
{
    private const int MaxSettings = 100;

    public static BodyProperty SeenEpoch { get; } = new(
        "seenEpoch",
        IsEpoch,
        "an epoch's number, or 0 for whichever is current",
        """{"type":"integer","minimum":0}""");

    public static BodyProperty At { get; } = new(
        "at",
        OrNull(IsTime),
        "a time with its offset, like 2026-03-01T14:00:00+01:00 or 2026-03-01T13:00:00Z",
        """{"type":["string","null"],"format":"date-time"}""");

    /// <summary>The ends of a span of the past.</summary>
    public static BodyProperty[] Span { get; } = [At with { Name = "since" }, At with { Name = "until" }];

    public static BodyProperty InMilliseconds { get; } = new(
        "inMilliseconds",
        OrNull(Whole(_ => true)),
        "a whole number of milliseconds",
        """{"type":["integer","null"]}""");

    /// <summary>The properties of a <see cref="LinkRequest"/>.</summary>
    public static BodyProperty[] Link { get; } =
    [
        Action("check", "start", "recopy", "switch", "back", "skip", "end"),
        Optional("from", text => LinkLogin.Read(text) is not null, LinkLogin.Allowed)
            with { MayBeSecret = true },
        Optional("password", _ => true, "a text") with { MayBeSecret = true },
        Optional(
            "ca",
            text => text.Length <= LinkRequest.LongestCa,
            "certificates as PEM, at most 12,000 characters") with { MayBeSecret = true },
        Flag("sourceUnverified"),
        Optional("transaction", text => IsLine(text, longest: 300), "the link's stoppedAt"),
        Flag("force"),
        SettingNames("acceptDifferences"),
    ];

    /// <summary>The properties of a <see cref="StandbyRequest"/>.</summary>
    public static BodyProperty[] Standby { get; } =
    [
        Action("promote", "rejoin", "recopy", "forget"),
        Flag("acceptDataLoss"),
        Flag("force"),
        Optional("cluster", ClusterIdPrefix.IsValid, ClusterIdPrefix.Allowed),
    ];

    /// <summary>The properties of an <see cref="UpgradeRequest"/>.</summary>
    public static BodyProperty[] Upgrade { get; } =
    [
        Action("check", "start", "finish", "back"),
        Optional("mysqld", UpgradeRequest.IsPath, UpgradeRequest.Paths),
        Flag("noRehearsal"),
        Flag("interruptWrites"),
    ];

    public static BodyProperty Count { get; } = new(
        "count",
        Whole(count => count is >= int.MinValue and <= int.MaxValue),
        "3, 5 or 7",
        """{"type":"integer","enum":[3,5,7]}""",
        Needed: true);

    /// <summary>The new leader, by its id only.</summary>
    public static BodyProperty To { get; } = new(
        "to",
        OrNull(Text(IsNode)),
        "the 32 hex digits of a node, or null for the best follower",
        """{"type":["string","null"]}""");

    /// <summary>The new leader, by any name that people use for a member.</summary>
    public static BodyProperty ToMember { get; } = new(
        "to",
        OrNull(Text(name => name.Length is > 0 and <= 200)),
        "a member's number, name, address or id, or null for the best follower",
        """{"type":["string","null"],"minLength":1,"maxLength":200}""");

    public static BodyProperty Node { get; } = new(
        "node", Text(IsNode), "the 32 hex digits of a node", """{"type":"string"}""", Needed: true);

    public static BodyProperty Host { get; } = new(
        "host",
        Text(host => IPAddress.TryParse(host, out _)),
        "an IP address",
        """{"type":"string"}""",
        Needed: true);

    public static BodyProperty Port { get; } = new(
        "port",
        Whole(port => port is >= 1 and <= 65535),
        "1 to 65535",
        """{"type":"integer","minimum":1,"maximum":65535}""",
        Needed: true);

    /// <summary>An IP address, with the port of the ring if it is not the default one.</summary>
    public static BodyProperty Address { get; } = new(
        "address",
        Text(address => EndPointIn(address) is not null),
        "an IP address, or one with a port, like 10.0.0.14 or 10.0.0.14:9638",
        """{"type":"string","minLength":2,"maxLength":60}""",
        Needed: true);

    public static BodyProperty Votes { get; } = Flag("votes") with { Needed = true };

    public static BodyProperty VotesOrNot { get; } = new(
        "votes",
        OrNull(IsFlag),
        "true, false, or null to let the cluster decide",
        """{"type":["boolean","null"]}""");

    public static BodyProperty ForMilliseconds { get; } = new(
        "forMilliseconds",
        Whole(_ => true),
        "a whole number of milliseconds",
        """{"type":"integer"}""",
        Needed: true);

    /// <summary>How long the switchover may wait for clients of the leader.</summary>
    public static BodyProperty WaitMilliseconds { get; } = new(
        "waitMilliseconds",
        OrNull(Whole(time => time is >= 0 and <= 3_600_000)),
        "a number of milliseconds up to an hour, or null",
        """{"type":["integer","null"],"minimum":0,"maximum":3600000}""");

    /// <summary>How a change of leader treats busy clients.</summary>
    public static BodyProperty[] Grace { get; } = [WaitMilliseconds, Flag("force"), Flag("writersOnly")];

    /// <summary>The properties of a <see cref="RebootRequest"/>.</summary>
    public static BodyProperty[] Reboot { get; } =
    [
        Flag("all"), Flag("dryRun"), Flag("interruptWrites"), WaitMilliseconds, Flag("force"),
        new(
            "timeoutMilliseconds",
            OrNull(Whole(time => RebootRequest.IsTimeout(time))),
            "milliseconds from a minute to an hour, or null",
            """{"type":["integer","null"],"minimum":60000,"maximum":3600000}"""),
    ];

    public static BodyProperty Reason { get; } = new(
        "reason",
        OrNull(Text(reason => IsLine(reason, longest: 200))),
        "one line of at most 200 characters",
        """{"type":["string","null"],"maxLength":200}""");

    public static BodyProperty Set { get; } = new(
        "set",
        OrNull(IsSettings),
        "an object of at most 100 settings of mysqld and their values, "
        + "as texts of at most 500 characters: {\"max_connections\":\"500\"}",
        """{"type":["object","null"],"additionalProperties":{"type":"string","maxLength":500},"maxProperties":100}""");

    public static BodyProperty Unset { get; } = SettingNames("unset");

    public static BodyProperty IfVersion { get; } = new(
        "ifVersion",
        OrNull(IsEpoch),
        "a version of the configuration, or null for any version",
        """{"type":["integer","null"],"minimum":0}""");

    /// <summary>The name of a tool's MySQL account.</summary>
    public static BodyProperty User { get; } = new(
        "name",
        Text(name => UserRules.AgainstName(name) is null),
        "1 to 32 characters, not root, and not beginning with mysqlha or mysql.",
        """{"type":"string","minLength":1,"maxLength":32}""",
        Needed: true);

    public static BodyProperty For { get; } = OneOf("for", [.. UserRules.Purposes]) with { Needed = true };

    public static BodyProperty Database { get; } = new(
        "schema",
        OrNull(Text(schema => UserRules.AgainstSchema(schema, UserRules.Exporter) is null)),
        "one of your schemas, or null for none",
        """{"type":["string","null"],"minLength":1,"maxLength":64}""");

    public static BodyProperty MaxConnections { get; } = new(
        "maxConnections",
        OrNull(Whole(most => most is >= 1 and <= UserRules.MostConnections)),
        $"1 to {UserRules.MostConnections} for each node, or null for no limit",
        $$"""{"type":["integer","null"],"minimum":1,"maximum":{{UserRules.MostConnections}}}""");

    public static BodyProperty Stamp { get; } =
        Optional("stamp", stamp => IsLine(stamp, 64), "the session's stamp in the answer of queries, or null for any session");

    public static BodyProperty By { get; } = OneOf("by", [.. ServerLoad.Orders]);

    public static BodyProperty Most { get; } = new(
        "most",
        Whole(most => most is >= 1 and <= ServerLoad.MaxStatements),
        $"1 to {ServerLoad.MaxStatements}",
        $$"""{"type":"integer","minimum":1,"maximum":{{ServerLoad.MaxStatements}}}""");

    public static BodyProperty Session { get; } = new(
        "session",
        Whole(id => id > 0),
        "the number of a session, as shown by SHOW PROCESSLIST",
        """{"type":"integer","minimum":1}""",
        Needed: true);

    /// <summary>The properties of a <see cref="BackupRequest"/>.</summary>
    public static BodyProperty[] Backup { get; } =
    [
        Optional("name", CopyNames.IsValid, CopyNames.Allowed),
        new(
            "keepDays",
            OrNull(Whole(days => days is >= 1 and <= CopyNames.MostDays)),
            $"1 to {CopyNames.MostDays}, or null to keep a named copy until it is deleted",
            $$"""{"type":["integer","null"],"minimum":1,"maximum":{{CopyNames.MostDays}}}"""),
    ];

    /// <summary>Proves that the sender has the backup key.</summary>
    public static BodyProperty KeyAnswer { get; } = new(
        "answer",
        Text(digest => digest.Length == 64 && digest.All(char.IsAsciiHexDigitLower)),
        "the SHA-256 of the question decrypted with the backup key, in 64 hex digits",
        """{"type":"string","pattern":"^[0-9a-f]{64}$"}""",
        Needed: true)
    { MayBeSecret = true };

    public static BodyProperty Comparison { get; } = new(
        "comparison",
        OrNull(IsEpoch),
        "the id in an earlier answer, or null for a new comparison",
        """{"type":["integer","null"],"minimum":0}""");

    /// <summary>A refusal does not quote the value: it is a secret, or a user may paste a password or a private key into it.</summary>
    public bool MayBeSecret { get; init; }

    public JsonNode SchemaNode => JsonNode.Parse(Schema)!;

    public static BodyProperty Flag(string name) =>
        new(name, IsFlag, "true or false", """{"type":"boolean"}""");

    public static BodyProperty ObjectName(string name) => new(
        name,
        OrNull(Text(text => text.Length is > 0 and <= 64)),
        "a name of 1 to 64 characters, or null for all",
        """{"type":["string","null"],"minLength":1,"maxLength":64}""");

    /// <summary>Parses an address; without a port in the text it gets port 9638. Null: it is no address.</summary>
    public static IPEndPoint? EndPointIn(string text)
    {
        var looksLikeAddress = text.Length <= 60 && (text.Contains('.') || text.Contains(':'));
        if (!looksLikeAddress || !IPEndPoint.TryParse(text, out var place))
        {
            return null;
        }

        if (place.Port == 0)
        {
            place.Port = new NodeAddress("").RingPort;
        }

        return place;
    }

    public static bool IsNull(JsonElement element) => element.ValueKind == JsonValueKind.Null;

    public static bool IsText(JsonElement element) => element.ValueKind == JsonValueKind.String;

    /// <summary>The check for a whole number that fits.</summary>
    public static Func<JsonElement, bool> Whole(Func<long, bool> fits) =>
        element => WholeIn(element) is { } number && fits(number);

    private static Func<JsonElement, bool> Text(Func<string, bool> fits) =>
        element => IsText(element) && fits(element.GetString()!);

    private static Func<JsonElement, bool> OrNull(Func<JsonElement, bool> fits) =>
        element => IsNull(element) || fits(element);

    private static BodyProperty Optional(string name, Func<string, bool> fits, string allowed) =>
        new(name, OrNull(Text(fits)), allowed, """{"type":["string","null"]}""");

    private static BodyProperty OneOf(string name, string[] words)
    {
        var quoted = string.Join(',', words.Select(word => $"\"{word}\""));
        var schema = $$"""{"type":"string","enum":[{{quoted}}]}""";
        return new(name, Text(text => words.Contains(text)), string.Join(", ", words), schema);
    }

    private static BodyProperty Action(params string[] words) => OneOf("action", words) with
    {
        Allowed = $"{string.Join(", ", words[..^1])} or {words[^1]}",
        Needed = true,
    };

    private static bool IsSettings(JsonElement element)
    {
        if (element.ValueKind != JsonValueKind.Object)
        {
            return false;
        }

        var settings = element.EnumerateObject().ToList();
        if (settings.Count > MaxSettings || !settings.All(IsSetting))
        {
            return false;
        }

        return settings.DistinctBy(setting => setting.Name).Count() == settings.Count;
    }

    private static bool IsSetting(JsonProperty setting) =>
        IsText(setting.Value)
        && setting.Name.Length is > 0 and <= 64
        && setting.Value.GetString()!.Length <= 500;

    private static BodyProperty SettingNames(string name) => new(
        name,
        OrNull(IsSettingNames),
        "a list of at most 100 names of settings",
        """{"type":["array","null"],"items":{"type":"string"},"maxItems":100}""");

    private static bool IsSettingNames(JsonElement element) =>
        element.ValueKind == JsonValueKind.Array
        && element.GetArrayLength() <= MaxSettings
        && element.EnumerateArray().All(IsText);

    private static bool IsTime(JsonElement element) =>
        IsText(element) && element.TryGetDateTimeOffset(out _) && HasOffset(element.GetString()!);

    /// <summary>Whether the time has an offset. Without one it would be taken as local time of the node that gets the request.</summary>
    private static bool HasOffset(string time)
    {
        var endOfDate = time.IndexOf('T', StringComparison.Ordinal);
        return endOfDate >= 0 && time.LastIndexOfAny(['Z', '+', '-']) > endOfDate;
    }

    private static bool IsLine(string text, int longest) =>
        text.Length <= longest && !text.Any(char.IsControl);

    private static bool IsFlag(JsonElement element) =>
        element.ValueKind is JsonValueKind.True or JsonValueKind.False;

    private static bool IsNode(string text) => NodeId.TryParse(text, out _);

    private static bool IsEpoch(JsonElement element) => WholeIn(element) >= 0;

    private static long? WholeIn(JsonElement element)
    {
        var isNumber = element.ValueKind == JsonValueKind.Number;
        return isNumber && element.TryGetInt64(out var number) ? number : null;
    }
}
