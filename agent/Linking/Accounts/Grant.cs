using System.Text.RegularExpressions;
using MySqlHa.Replication;

namespace MySqlHa.Linking;

/// <summary>A line of SHOW GRANTS that grants or revokes privileges.</summary>
/// <param name="Kind">Empty, or PROCEDURE or FUNCTION with a space.</param>
/// <param name="Schema">Null: all.</param>
/// <param name="Object">A quoted name, or *.</param>
internal sealed partial record Grant(bool Revokes, string List, string Kind, string? Schema, string Object, bool IsGrantable)
{
    private const string Name = "(?:`[^`]*`)+";

    public string[] Privileges => List.Split(',', StringSplitOptions.TrimEntries);

    /// <summary>What no application's account may have in the cluster.</summary>
    public IEnumerable<string> Dropped => Schema is null ? Privileges.Except(Rights.OfApplications).Except(["USAGE"])
        : Revokes || UserSchemas.Include(Schema) || OnlyMonitors ? [] : [$"{List} on {Schema}"];

    private bool OnlyMonitors => Schema is "performance_schema" or "sys" && Privileges.All(p => p is "SELECT" or "EXECUTE");

    /// <summary>Null: the line grants roles or PROXY.</summary>
    public static Grant? Read(string line) => Line().Match(line) is { Success: true, Groups: var parts }
        ? new Grant(
            parts["verb"].Value == "REVOKE", parts["list"].Value, parts["kind"].Value,
            parts["schema"].Value is ['`', .. var name, '`'] ? name.Replace("``", "`", StringComparison.Ordinal) : null,
            parts["object"].Value, line.EndsWith(" WITH GRANT OPTION", StringComparison.Ordinal))
        : null;

    /// <summary>The statements that give an account of the cluster as much of this as it may have.</summary>
    /// <param name="schemas">The cluster takes names literally, so a pattern is expanded to these. Null: the source has no
    /// patterns.</param>
    public IEnumerable<string> For(string user, IEnumerable<string>? schemas)
    {
        var option = IsGrantable ? " WITH GRANT OPTION" : "";
        if (Schema is null)
        {
            return Privileges.Intersect(Rights.OfApplications).ToList() is { Count: > 0 } kept
                ? [$"GRANT {string.Join(", ", kept)} ON *.* TO {user}{option}", .. Rights.Restrictions(user, kept)]
                : [];
        }

        return (Object == "*" && schemas is not null ? Matching(Schema, schemas) : [Schema])
            .Where(schema => UserSchemas.Include(schema) || (OnlyMonitors && !Revokes))
            .Select(schema => Revokes ? $"REVOKE {List} ON {Sql.Name(schema)}.* FROM {user}"
                : $"GRANT {List} ON {Kind}{Sql.Name(schema)}.{Object} TO {user}{option}");
    }

    private static IEnumerable<string> Matching(string pattern, IEnumerable<string> schemas)
    {
        var parts = PatternPart().Matches(pattern).Select(m => m.Value).ToList();
        var like = new Regex(
            $@"\A{string.Concat(parts.Select(p => p switch { "%" => ".*", "_" => ".", _ => Regex.Escape(p[^1..]) }))}\z",
            RegexOptions.Singleline, TimeSpan.FromSeconds(1));
        return schemas.Where(s => like.IsMatch(s)).Union(parts.Contains("%") ? [] : [string.Concat(parts.Select(p => p[^1]))]);
    }

    [GeneratedRegex(@"\A(?<verb>GRANT|REVOKE) (?<list>[A-Z](?:[^`]|`[^`]*`)*?) ON (?<kind>PROCEDURE |FUNCTION )?"
        + $@"(?<schema>\*|{Name})\.(?<object>\*|{Name}) (?:TO|FROM) ")]
    private static partial Regex Line();

    [GeneratedRegex(@"\\?.", RegexOptions.Singleline)]
    private static partial Regex PatternPart();
}
