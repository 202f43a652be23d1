using System.Collections.Immutable;
using System.Text;
using MySqlHa.SqlText;

namespace MySqlHa.Sessions;

/// <summary>The system variables of a session. Sessions share the memory of equal values.</summary>
/// <param name="Values">
/// They are set in this order, in which each comes after those that change it. As collation_connection, the name of a character set stands
/// for its default collation. An empty collation_database is that of the schema.
/// </param>
internal sealed record SessionSettings(ImmutableSortedDictionary<string, string> Values)
{
    public static readonly SessionSettings Unread =
        new(SystemVariables.Inherited.ToImmutableSortedDictionary(name => name, _ => "", StringComparer.Ordinal));

    private static readonly string AllInherited = ExpressionFor(Unread.Values.Keys);

    public SqlDialect Dialect { get; private init; }

    public long WaitTimeout { get; private init; } = int.MaxValue;

    /// <summary>Because of completion_type, COMMIT and ROLLBACK do more than end a transaction.</summary>
    public bool Chains { get; private init; }

    /// <summary>Selects all values, for <see cref="WithSelected"/>.</summary>
    public string Expression => !LacksSome && Values.Count == Unread.Values.Count ? AllInherited : ExpressionFor(Values.Keys);

    private bool LacksSome { get; init; }

    public static string Literal(string text) => CellWriter.Compact(new Cell.Bytes(Encoding.UTF8.GetBytes(text), "utf8mb4"));

    public SessionSettings With(string name, string value) => Values.GetValueOrDefault(name) == value ? this : this with
    {
        Values = Values.SetItem(name, value),
        WaitTimeout = name == "wait_timeout" && long.TryParse(value, out var seconds) ? seconds : WaitTimeout,
        Chains = name == "completion_type" ? value != "NO_CHAIN" : Chains,
        Dialect = name switch
        {
            "sql_mode" => Dialect.WithMode(value),
            "character_set_client" => Dialect with { CharacterSet = value },
            _ => Dialect,
        },
    };

    public SessionSettings Without(IEnumerable<string> names) => this with { Values = Values.RemoveRange(names), LacksSome = true };

    public SessionSettings WithSelected(string selected)
    {
        var values = selected.Split('\0');
        return values.Length == Values.Count
            ? Values.Keys.Zip(values).Aggregate(this, (settings, read) => settings.With(read.First, read.Second))
            : throw new SessionClosedException(CloseReasons.SystemVariable);
    }

    /// <summary>The assignments that give these settings to a session that has others.</summary>
    /// <param name="only">Null: all variables.</param>
    public List<string> AssignmentsFrom(SessionSettings other, IReadOnlySet<string>? only = null)
    {
        var assignments = new List<string>();
        foreach (var (name, value) in Values)
        {
            if (only?.Contains(name) != false && Change(name, other.Values.GetValueOrDefault(name), value) is { } change)
            {
                assignments.Add(Assignment(name, change));
            }
        }

        return assignments;
    }

    private static string ExpressionFor(IEnumerable<string> names)
    {
        var values = names.Select(name => SystemVariables.Nullable.Contains(name) ? $"IFNULL(@@{name}, X'')" : $"@@{name}");
        return $"CONCAT_WS(CAST(X'00' AS BINARY), {string.Join(',', values)})";
    }

    /// <summary>The value to assign; null: both mean the same.</summary>
    private static string? Change(string name, string? from, string to)
    {
        var followsSchema = name == SystemVariables.SchemaCollation && to.Length == 0;
        if (followsSchema || from == to || (from, to) is ("1", "ON") or ("ON", "1") or ("0", "OFF") or ("OFF", "0"))
        {
            return null;
        }

        if (name is "optimizer_switch" or "optimizer_trace_features" && from is not null)
        {
            // Another version of MySQL has other flags.
            var present = from.Split(',');
            var changed = to.Split(',').Except(present).IntersectBy(present.Select(FlagName), FlagName).ToList();
            return changed.Count > 0 ? string.Join(',', changed) : null;
        }

        return to;

        static string FlagName(string flag) => flag.Split('=')[0];
    }

    /// <summary>Without the scope, the isolation level and READ ONLY would hold for one transaction.</summary>
    private static string Assignment(string name, string value) => value switch
    {
        _ when name == SystemVariables.Collation && !value.Contains('_') => $"@@SESSION.character_set_connection = {Literal(value)}",
        "" when SystemVariables.Nullable.Contains(name) => $"@@SESSION.{name} = NULL",
        not "" when value[(value[0] == '-' ? 1 : 0)..].All(c => char.IsAsciiDigit(c) || c == '.') => $"@@SESSION.{name} = {value}",
        _ => $"@@SESSION.{name} = {Literal(value)}",
    };
}
