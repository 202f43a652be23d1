using System.Text.RegularExpressions;

namespace MySqlHa.Linking;

/// <summary>
/// Turns the source's rights on patterns into rights on single schemas, which is all that the cluster knows. MySQL has two rules:
/// <list type="bullet">
/// <item>Without an active role, one row of mysql.db counts: the first that matches by host and schema, also if it belongs to another
/// account of that name, or to none. Rows whose first wildcard is at the same place have no fixed order.</item>
/// <item>With one, the rows of the account and its roles count that have the same text: the name without any wildcard, or else the first
/// pattern in the alphabet. Early versions add all patterns up.</item>
/// </list>
/// A right is kept only if the account has it in every session. The others are named.
/// </summary>
internal sealed partial class SchemaRights
{
    private const int RankOfLiteral = 128;

    private readonly Dictionary<string, SourceAccount> _accounts;
    private readonly Dictionary<string, ILookup<string, Grant>> _rows;
    private readonly Dictionary<string, List<string>> _matches = [];
    private readonly Dictionary<string, Dictionary<string, Share>> _shares = [];
    private readonly List<string> _schemas;
    private readonly bool _hasPatterns;

    /// <param name="anonymous">The rows of mysql.db without a user.</param>
    public SchemaRights(
        List<SourceAccount> accounts, IEnumerable<string> schemas, List<(string Host, string Pattern)> anonymous, bool hasPatterns)
    {
        _hasPatterns = hasPatterns;
        _accounts = accounts.ToDictionary(account => account.Name);

        // A right on a name that no schema has yet is kept too.
        var named = accounts.SelectMany(RowsOf).Select(row => Parts(row.Schema!)).Where(parts => !hasPatterns || !parts.Contains("%"));
        _schemas = [.. schemas.Union(named.Select(parts => string.Concat(parts.Select(part => part[^1]))))];
        _rows = accounts.ToDictionary(
            account => account.Name,
            account => RowsOf(account)
                .SelectMany(row => Matching(row.Schema!).Select(schema => (Schema: schema, Row: row)))
                .ToLookup(match => match.Schema, match => match.Row));

        var roles = accounts.SelectMany(account => account.Roles).Select(role => role.Name).ToHashSet();
        var namesakes = accounts.ToLookup(account => account.User);
        foreach (var account in accounts)
        {
            var rivals = namesakes[account.User].Where(other => other != account && HaveNoOrder(account.Host, other.Host)).ToList();
            _shares[account.Name] = _rows[account.Name].ToDictionary(
                rows => rows.Key, rows => ShareOf(account, rows, rivals, isRole: roles.Contains(account.Name)));
            HideBehindAnonymous(account, anonymous);
        }

        accounts.ForEach(HideBehindRoles);
        foreach (var sameName in namesakes)
        {
            // An account without a row would get that of another host.
            foreach (var (schema, _) in sameName.SelectMany(one => _shares[one.Name]).Where(share => share.Value.Kept.Count == 0).ToList())
            {
                sameName.ToList().ForEach(account => Limit(account.Name, schema, []));
            }
        }
    }

    public IEnumerable<Right> Kept(SourceAccount account) =>
        _shares[account.Name].SelectMany(share => share.Value.Kept.Select(privilege => new Right(privilege, share.Key)));

    public IEnumerable<Right> Lost(SourceAccount account) => _shares[account.Name].SelectMany(
        share => share.Value.Possible.Except(share.Value.Kept).Select(privilege => new Right(privilege, share.Key)));

    /// <summary>The account's patterns that would have matched schemas of the future.</summary>
    public IEnumerable<string> Patterns(SourceAccount account) =>
        RowsOf(account).Select(row => row.Schema!).Where(pattern => _hasPatterns && Parts(pattern).Contains("%"));

    /// <summary>As MySQL sorts hosts and schemas: the later the first wildcard, the earlier the row.</summary>
    public static int Rank(string pattern)
    {
        var wildcard = PatternPart().Matches(pattern).FirstOrDefault(part => part.Value is "%" or "_");
        return pattern is "" or "%" ? pattern.Length : wildcard is null ? RankOfLiteral : wildcard.Index + 2;
    }

    private static IEnumerable<Grant> RowsOf(SourceAccount account) =>
        account.Grants.Where(grant => grant is { IsOnSchema: true, Revokes: false });

    private static HashSet<string> Sum(IEnumerable<Grant> rows) => [.. rows.SelectMany(row => row.All).Select(right => right.Privilege)];

    private static bool IsPlainName(Grant row) => !row.Schema!.AsSpan().ContainsAny('%', '_');

    private static string OrderWithRoles(Grant row) => IsPlainName(row) ? "" : row.Schema!;

    private static Grant FirstWithRoles(IEnumerable<Grant> rows) => rows.MinBy(OrderWithRoles, StringComparer.Ordinal)!;

    private static bool HaveNoOrder(string host, string other) =>
        Rank(host) is > 1 and < RankOfLiteral and var rank && rank == Rank(other) && host[..(rank - 2)] == other[..(rank - 2)];

    private List<string> Parts(string pattern) =>
        _hasPatterns ? [.. PatternPart().Matches(pattern).Select(part => part.Value)] : [.. pattern.Select(letter => $"\\{letter}")];

    private Share ShareOf(SourceAccount account, IGrouping<string, Grant> rows, List<SourceAccount> rivals, bool isRole)
    {
        var withRoles = Sum(rows.Any(IsPlainName) ? rows.Where(IsPlainName) : rows);
        var certainWithRoles = Sum([FirstWithRoles(rows)]);
        if (isRole && account.IsLocked)
        {
            return new Share(certainWithRoles, withRoles);
        }

        var best = rows.Max(row => Rank(row.Schema!));
        var first = rows.Concat(rivals.SelectMany(rival => _rows[rival.Name][rows.Key])).Where(row => Rank(row.Schema!) >= best).ToList();
        var possible = Sum(first);
        var kept = possible.Where(privilege => first.TrueForAll(row => Sum([row]).Contains(privilege))).ToHashSet();
        if (isRole || account.Roles.Count > 0)
        {
            kept.IntersectWith(certainWithRoles);
            possible.UnionWith(withRoles);
        }

        return new Share(kept, possible);
    }

    private void HideBehindAnonymous(SourceAccount account, List<(string Host, string Pattern)> anonymous)
    {
        foreach (var (host, pattern) in anonymous)
        {
            foreach (var schema in Matching(pattern).Where(_rows[account.Name].Contains))
            {
                var comesFirst = host == account.Host
                    ? _rows[account.Name][schema].All(row => Rank(pattern) > Rank(row.Schema!))
                    : Rank(host) >= Rank(account.Host);
                Limit(account.Name, schema, comesFirst ? [] : _shares[account.Name][schema].Possible);
            }
        }
    }

    private void HideBehindRoles(SourceAccount account)
    {
        List<string> together = [account.Name];
        for (var at = 0; at < together.Count; at++)
        {
            together.AddRange([.. _accounts[together[at]].Roles.Select(role => role.Name).Where(_accounts.ContainsKey).Except(together)]);
        }

        var firsts = together.SelectMany(name => _rows[name].Select(rows => (Name: name, Schema: rows.Key, Row: FirstWithRoles(rows))));
        foreach (var rivals in firsts.GroupBy(first => first.Schema))
        {
            foreach (var (hidden, before) in rivals.SelectMany(one => rivals.Select(other => (one, other.Row))))
            {
                if (string.CompareOrdinal(OrderWithRoles(before), OrderWithRoles(hidden.Row)) < 0)
                {
                    Limit(hidden.Name, hidden.Schema, Sum([before]));
                }
            }
        }
    }

    private void Limit(string account, string schema, IEnumerable<string> privileges) =>
        _shares[account].GetValueOrDefault(schema)?.Kept.IntersectWith(privileges);

    private List<string> Matching(string pattern)
    {
        var parts = Parts(pattern);
        if (!parts.Exists(part => part is "%" or "_"))
        {
            return [string.Concat(parts.Select(part => part[^1]))];
        }

        if (!_matches.TryGetValue(pattern, out var matching))
        {
            var expression = string.Concat(parts.Select(part => part switch { "%" => ".*", "_" => ".", _ => Regex.Escape(part[^1..]) }));
            var like = new Regex($@"\A{expression}\z", RegexOptions.Singleline, TimeSpan.FromSeconds(1));
            _matches[pattern] = matching = _schemas.FindAll(like.IsMatch);
        }

        return matching;
    }

    [GeneratedRegex(@"\\?.", RegexOptions.Singleline)]
    private static partial Regex PatternPart();

    /// <param name="Possible">What the account has in some session on the source.</param>
    private sealed record Share(HashSet<string> Kept, HashSet<string> Possible);
}
