using System.Collections.Immutable;
using MySqlHa.Tests.Simulator;

namespace MySqlHa.Tests.Servers.Beliefs;

/// <summary>A change of a setting on a running server.</summary>
/// <param name="Value">Null: the default.</param>
/// <param name="Kept">Whether the value also applies after a restart.</param>
internal sealed record SettingChange(string Name, string? Value, bool Kept)
{
    public const string Live = "net_retry_count";
    public const string AtStart = "ft_max_word_len";
    public const string LiveDefault = "10";
    public const string AtStartDefault = "84";

    public static readonly IReadOnlyList<SettingChange> All =
    [
        new(Live, "21", Kept: true),
        new(Live, "22", Kept: false),
        new(Live, null, Kept: true),
        new(Live, SimMysqld.NotHere, Kept: false),
        new(AtStart, "23", Kept: true),
        new(AtStart, null, Kept: true),
    ];

    public static string Answer(bool atStartOnly, bool refused) => atStartOnly ? "at the next start" : refused ? "refused" : "set";

    public ImmutableSortedDictionary<string, string> ForNextStart(ImmutableSortedDictionary<string, string> before) =>
        !Kept ? before : Value is null ? before.Remove(Name) : before.SetItem(Name, Value);
}
