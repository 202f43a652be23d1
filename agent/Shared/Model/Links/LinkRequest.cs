using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;

namespace MySqlHa.Model;

[JsonConverter(typeof(CamelCaseEnum<LinkAction>))]
public enum LinkAction
{
    Check,
    Start,
    Recopy,
    Switch,
    Back,
    Skip,
    End,
}

/// <summary>A request about the link, which the leader's agent carries out.</summary>
/// <param name="From">See <see cref="LinkLogin"/>.</param>
/// <param name="Ca">The certificates that verify the source, as PEM.</param>
/// <param name="Force">Switch without a way back, go back without a clean comparison, or end before the switch.</param>
/// <param name="Transaction">The transaction to skip, as <see cref="LinkProgress.StoppedAt"/> names it.</param>
public sealed record LinkRequest(
    long SeenEpoch, LinkAction Action, string? From = null, string? Password = null, string? Ca = null, bool Force = false,
    string? Transaction = null) : ServerRequest(SeenEpoch)
{
    public const int LongestCa = 12_000;

    /// <summary>For a switch: the settings that may differ from the source's, although they decide results.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ImmutableArray<string>? AcceptDifferences { get; init; }

    /// <summary>Leaves the password out.</summary>
    public override string ToString() => $"link {Action.ToString().ToLowerInvariant()} {From ?? Transaction}".TrimEnd()
        + (Force ? ", forced" : "") + (AcceptDifferences is { } names ? $", accepting other values of {string.Join(", ", names)}" : "");
}

/// <summary>An administrator's account on the source, and its address.</summary>
public sealed partial record LinkLogin(string User, string Host, int Port)
{
    public const string Allowed = "USER@HOST or USER@HOST:PORT without a password, like admin@shop.example.com:3306";

    /// <summary>Null: the text is not <see cref="Allowed"/>.</summary>
    public static LinkLogin? Read(string? text) => Pattern().Match(text ?? "") is { Success: true, Groups: var parts }
        && (parts["port"].Success ? int.Parse(parts["port"].Value, CultureInfo.InvariantCulture) : 3306) is > 0 and <= 65535 and var port
            ? new LinkLogin(parts["user"].Value, parts["host"].Value, port)
            : null;

    [GeneratedRegex(@"\A(?<user>[^:\s\p{C}]{1,32})@(?:(?<host>[A-Za-z0-9._-]{1,253})|\[(?<host>[0-9A-Fa-f:.]{2,45})\])"
        + @"(?::(?<port>[0-9]{1,5}))?\z")]
    private static partial Regex Pattern();
}
