using System.Text.RegularExpressions;
using MySqlHa.Administration;
using MySqlHa.Connections;

namespace MySqlHa.Linking;

/// <summary>One privilege on one object.</summary>
/// <param name="Kind">Empty, or PROCEDURE or FUNCTION with a space.</param>
/// <param name="Schema">Null: all.</param>
/// <param name="Object">Null: all.</param>
internal sealed record Right(string Privilege, string? Schema, string? Object = null, string Kind = "", string? Column = null)
{
    public const string GrantOption = "GRANT OPTION";

    /// <summary>MySQL's dynamic privileges have a grant option each. The others share one.</summary>
    public bool IsDynamic => Privilege.Contains('_', StringComparison.Ordinal);

    public string Listed => Column is null ? Privilege : $"{Privilege} ({Sql.Name(Column)})";

    /// <summary>Rights in words for people, one item for each object.</summary>
    public static IEnumerable<string> Describe(IEnumerable<Right> rights) => rights.Distinct()
        .GroupBy(right => (right.Schema, right.Object, Alone: right.Schema is null ? right.Privilege : ""))
        .Select(same => string.Join('/', same.Select(right => right.Listed).Order(StringComparer.Ordinal)) + same.Key switch
        {
            (null, _, _) => "",
            (var schema, null, _) => $" on {schema}",
            var (schema, name, _) => $" on {schema}.{name}",
        });
}

/// <summary>A line of SHOW GRANTS that grants or revokes privileges.</summary>
/// <param name="Rights">They are on the same object, and do not include the grant option.</param>
/// <param name="On">That object, with the privilege GRANT OPTION.</param>
internal sealed partial record Grant(bool Revokes, List<Right> Rights, Right On, bool IsGrantable)
{
    private const string Name = "(?:`[^`]*`)+";

    private static readonly string[] AllOnTables =
        ["SELECT", "INSERT", "UPDATE", "DELETE", "CREATE", "DROP", "REFERENCES", "INDEX", "ALTER", "CREATE VIEW", "SHOW VIEW", "TRIGGER"];

    public string? Schema => On.Schema;

    public IEnumerable<string> Privileges => Rights.Select(right => right.Privilege);

    public bool IsOnSchema => On is { Schema: not null, Object: null };

    /// <summary>With the grant option, unless that belongs to dynamic privileges.</summary>
    public IEnumerable<Right> All => IsGrantable && !Rights.Exists(right => right.IsDynamic) ? [.. Rights, On] : Rights;

    /// <summary>Null: the line grants roles or PROXY.</summary>
    public static Grant? Read(string line)
    {
        if (Line().Match(line) is not { Success: true, Groups: var parts })
        {
            return null;
        }

        var on = new Right(Right.GrantOption, Unquoted(parts["schema"].Value), Unquoted(parts["object"].Value), parts["kind"].Value);
        var rights = Item().Matches(parts["list"].Value).SelectMany(item => RightsOf(item, on)).ToList();
        var hasOption = rights.Remove(on) || line.EndsWith(" WITH GRANT OPTION", StringComparison.Ordinal);
        return new Grant(Revokes: parts["verb"].Value == "REVOKE", rights, on, hasOption);
    }

    /// <summary>The accounts, as <see cref="AccountStatements.Account"/> names them, that a line grants as roles.</summary>
    public static IEnumerable<string> Roles(string line)
    {
        var parts = RoleLine().Match(line).Groups;
        return parts["user"].Captures.Zip(
            parts["host"].Captures, (user, host) => AccountStatements.Account(Unquoted(user.Value)!, Unquoted(host.Value)!));
    }

    /// <summary>Rights on one object. Null: there are none.</summary>
    public static Grant? Of(IReadOnlyCollection<Right> rights)
    {
        var on = rights.Count == 0 ? null : rights.First() with { Privilege = Right.GrantOption, Column = null };
        return on is null ? null : new Grant(Revokes: false, [.. rights.Where(right => right != on)], on, rights.Contains(on));
    }

    public string ToSql(string user)
    {
        var listed = Rights.Select(right => right.Listed).Concat(Revokes && IsGrantable ? [Right.GrantOption] : []);
        var what = $"{string.Join(", ", listed.DefaultIfEmpty("USAGE"))} ON {On.Kind}{Quoted(On.Schema)}.{Quoted(On.Object)}";
        return Revokes ? $"REVOKE {what} FROM {user}" : $"GRANT {what} TO {user}{(IsGrantable ? " WITH GRANT OPTION" : "")}";
    }

    private static IEnumerable<Right> RightsOf(Match item, Right on)
    {
        var privilege = item.Groups["privilege"].Value;
        var privileges = privilege switch
        {
            "USAGE" => [],
            "ALL PRIVILEGES" => on.Object is null ? Administration.Rights.OnData : AllOnTables,
            _ => [privilege],
        };
        var columns = item.Groups["column"].Captures.Select(column => Unquoted(column.Value) ?? column.Value).DefaultIfEmpty();
        return privileges.SelectMany(one => columns.Select(column => on with { Privilege = one, Column = column }));
    }

    private static string Quoted(string? name) => name is null ? "*" : Sql.Name(name);

    private static string? Unquoted(string text) =>
        text is ['`', .. var name, '`'] ? name.Replace("``", "`", StringComparison.Ordinal) : null;

    [GeneratedRegex(@"\A(?<verb>GRANT|REVOKE) (?<list>[A-Z](?:[^`]|`[^`]*`)*?) ON (?<kind>PROCEDURE |FUNCTION )?"
        + $@"(?<schema>\*|{Name})\.(?<object>\*|{Name}) (?:TO|FROM) ")]
    private static partial Regex Line();

    /// <summary>Early versions of MySQL 8.0 do not quote columns.</summary>
    [GeneratedRegex($@"(?<privilege>[A-Z][A-Z_ ]*[A-Z])(?: \((?:(?<column>(?>{Name}|[^`,)]+))(?:, )?)+\))?")]
    private static partial Regex Item();

    [GeneratedRegex($@"\AGRANT (?:(?<user>(?>{Name}))@(?<host>(?>{Name})),?)+ TO ")]
    private static partial Regex RoleLine();
}
