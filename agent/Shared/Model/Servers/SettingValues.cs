using System.Collections.Immutable;

namespace MySqlHa.Model;

/// <summary>Settings by name, in the same order on every machine.</summary>
public static class SettingValues
{
    public static readonly ImmutableSortedDictionary<string, string> Empty =
        ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);

    public static ImmutableSortedDictionary<string, string> Ordered(
        ImmutableSortedDictionary<string, string> values) =>
        values.WithComparers(StringComparer.Ordinal);

    /// <summary>Lists the first few changes, and how many more there are.</summary>
    public static string Describe(
        IEnumerable<KeyValuePair<string, string>> set, IEnumerable<string> unset)
    {
        const int MaxShown = 8;
        var all = set.Select(s => $"{s.Key}={s.Value}")
            .Concat(unset.Select(u => $"{u} unset"))
            .ToList();
        var text = string.Join(", ", all.Take(MaxShown));
        return all.Count > MaxShown ? $"{text} and {all.Count - MaxShown} more" : text;
    }

    /// <summary>Says how settings come into force that mysqld reads only when it starts.</summary>
    public static string RestartAdvice(IReadOnlyList<string> names, bool isSingleNode) =>
        $"{string.Join(", ", names)}: mysqld applies that at its next start (" + (
            isSingleNode ? "'mysqlha restart-mysqld 1 --interrupt-writes')"
            : names is [SettingsRecord.ZoneKey] ? "the servers restart in turn by themselves)"
            : "'mysqlha restart-mysqld --rolling')");

    public static bool Same(
        ImmutableSortedDictionary<string, string> one,
        ImmutableSortedDictionary<string, string> other) =>
        ReferenceEquals(one, other)
        || (one.Count == other.Count && one.All(o => other.GetValueOrDefault(o.Key) == o.Value));
}
