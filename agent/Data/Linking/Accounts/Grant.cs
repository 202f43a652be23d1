using System.Text.RegularExpressions;
using MySqlHa.Administration;
using MySqlHa.Connections;

namespace MySqlHa.Linking;

/// <summary>A line of SHOW GRANTS that grants or revokes privileges.</summary>
/// <param name="Kind">Empty, or PROCEDURE or FUNCTION with a space.</param>
/// <param name="Schema">Null: all.</param>
/// <param name="Object">A quoted name, or *.</param>
internal sealed partial record Grant(
    bool Revokes, string List, string Kind, string? Schema, string Object, bool IsGrantable)
{
    private const string Name = "(?:`[^`]*`)+";

    public string[] Privileges => List.Split(',', StringSplitOptions.TrimEntries);

    /// <summary>What no application's account may have in the cluster.</summary>
    public IEnumerable<string> Dropped
    {
        get
        {
            if (Schema is null)
            {
                return Privileges.Except(Rights.OfApplications).Except(["USAGE"]);
            }

            var isAllowed = Revokes || UserSchemas.Include(Schema) || OnlyMonitors;
            return isAllowed ? [] : [$"{List} on {Schema}"];
        }
    }

    private bool OnlyMonitors =>
        Schema is "performance_schema" or "sys" && Privileges.All(p => p is "SELECT" or "EXECUTE");

    /// <summary>Null: the line grants roles or PROXY.</summary>
    public static Grant? Read(string line)
    {
        if (Line().Match(line) is not { Success: true, Groups: var parts })
        {
            return null;
        }

        var schema = parts["schema"].Value is ['`', .. var name, '`']
            ? name.Replace("``", "`", StringComparison.Ordinal)
            : null;
        return new Grant(
            Revokes: parts["verb"].Value == "REVOKE",
            List: parts["list"].Value,
            Kind: parts["kind"].Value,
            Schema: schema,
            Object: parts["object"].Value,
            IsGrantable: line.EndsWith(" WITH GRANT OPTION", StringComparison.Ordinal));
    }

    /// <summary>The statements that give an account of the cluster as much of this as it may have.</summary>
    /// <param name="schemas">The cluster takes names literally, so a pattern is expanded to these. Null: the source has no
    /// patterns.</param>
    public IEnumerable<string> For(string user, IEnumerable<string>? schemas)
    {
        var option = IsGrantable ? " WITH GRANT OPTION" : "";
        if (Schema is null)
        {
            var kept = Privileges.Intersect(Rights.OfApplications).ToList();
            var grant = $"GRANT {string.Join(", ", kept)} ON *.* TO {user}{option}";
            return kept.Count > 0 ? [grant, .. Rights.Restrictions(user, kept)] : [];
        }

        var named = Object == "*" && schemas is not null ? Matching(Schema, schemas) : [Schema];
        var allowed = named.Where(
            schema => UserSchemas.Include(schema) || (OnlyMonitors && !Revokes));
        return allowed.Select(schema => Revokes
            ? $"REVOKE {List} ON {Sql.Name(schema)}.* FROM {user}"
            : $"GRANT {List} ON {Kind}{Sql.Name(schema)}.{Object} TO {user}{option}");
    }

    private static IEnumerable<string> Matching(string pattern, IEnumerable<string> schemas)
    {
        var parts = PatternPart().Matches(pattern).Select(m => m.Value).ToList();
        var expression = string.Concat(parts.Select(part => part switch
        {
            "%" => ".*",
            "_" => ".",
            _ => Regex.Escape(part[^1..]),
        }));
        var like = new Regex(
            $@"\A{expression}\z", RegexOptions.Singleline, TimeSpan.FromSeconds(1));
        var matching = schemas.Where(schema => like.IsMatch(schema));
        var literal = string.Concat(parts.Select(part => part[^1]));
        return matching.Union(parts.Contains("%") ? [] : [literal]);
    }

    [GeneratedRegex(@"\A(?<verb>GRANT|REVOKE) (?<list>[A-Z](?:[^`]|`[^`]*`)*?) ON (?<kind>PROCEDURE |FUNCTION )?"
        + $@"(?<schema>\*|{Name})\.(?<object>\*|{Name}) (?:TO|FROM) ")]
    private static partial Regex Line();

    [GeneratedRegex(@"\\?.", RegexOptions.Singleline)]
    private static partial Regex PatternPart();
}
