using System.Text.Json;
using System.Text.Json.Serialization;
using MySqlHa.Model;

namespace MySqlHa.Auditing;

/// <summary>The kinds of records, as they are stored and shown.</summary>
public static class AuditKinds
{
    public const string Login = "login";
    public const string FailedLogin = "failed-login";
    public const string Definition = "definition";
    public const string Account = "account";

    public const string Call = "call";

    /// <summary>Any other statement that names a chosen table.</summary>
    public const string Statement = "statement";

    public const string Request = "request";

    /// <summary>A text that imitates entries of the general log, or whose end depends on settings of its session.</summary>
    public const string Unclear = "unclear";

    public const string Gap = "gap";

    public static IReadOnlyList<string> All { get; } = [Login, FailedLogin, Definition, Account, Call, Statement, Request, Unclear, Gap];
}

/// <summary>One thing that a client or an operator did, or a time of which records are missing.</summary>
/// <param name="Kind">One of <see cref="AuditKinds"/>.</param>
/// <param name="Account">The user's name, or that of an operator's token. Empty: none is known.</param>
/// <param name="Client">The client's own address.</param>
/// <param name="Text">A statement without its values, or a sentence.</param>
public sealed record AuditRecord(DateTimeOffset At, string Node, string Kind, string Account, string Client, string Text)
{
    /// <summary>The address of the proxy, which the server saw in place of the client's.</summary>
    public string? Proxy { get; init; }

    /// <summary>The default schema that the session had asked for.</summary>
    public string? Schema { get; init; }

    /// <summary>The chosen tables that the statement names, with commas between them. The text may be cut before their names.</summary>
    public string? Tables { get; init; }

    /// <summary>Equal records within two seconds are one, with the time of the first.</summary>
    public long Count { get; set; } = 1;

    /// <summary>The end of a gap.</summary>
    public DateTimeOffset? Until { get; init; }

    /// <summary>See <see cref="AuditView.Number"/>.</summary>
    public long? Request { get; init; }

    internal static AuditRecord Gap(string node, DateTimeOffset from, DateTimeOffset until, string why) =>
        new(from, node, AuditKinds.Gap, "", "", why) { Until = until };
}

/// <summary>A node's records of a time without a break. Times are Unix milliseconds, and the next batch begins at this one's end.</summary>
/// <param name="Members">The names of the cluster's members, so that a reader notices one that records nothing.</param>
internal sealed record AuditBatch(string Node, long From, long Until, IReadOnlyList<string> Members, IReadOnlyList<AuditRecord> Records);

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(List<AuditBatch>))]
[JsonSerializable(typeof(RecorderState))]
[JsonSerializable(typeof(List<ProxiedClient>))]
internal sealed partial class AuditJson : JsonSerializerContext;
