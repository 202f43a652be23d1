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
    public string Expression => !LacksSome && Values.Count == Unread.Values.Count
        ? AllInherited
        : ExpressionFor(Values.Keys);

    private bool LacksSome { get; init; }

    public static string Literal(string text) =>
        CellWriter.Compact(new Cell.Bytes(Encoding.UTF8.GetBytes(text), "utf8mb4"));

    public SessionSettings With(string name, string value)
    {
        if (Values.GetValueOrDefault(name) == value)
        {
            return this;
        }

        var values = Values.SetItem(name, value);
        return name switch
        {
            "wait_timeout" when long.TryParse(value, out var seconds) =>
                this with { Values = values, WaitTimeout = seconds },
            "completion_type" => this with { Values = values, Chains = value != "NO_CHAIN" },
            "sql_mode" => this with { Values = values, Dialect = Dialect.WithMode(value) },
            "character_set_client" =>
                this with { Values = values, Dialect = Dialect with { CharacterSet = value } },
            _ => this with { Values = values },
        };
    }

    public SessionSettings Without(IEnumerable<string> names) =>
        this with { Values = Values.RemoveRange(names), LacksSome = true };

    public SessionSettings WithSelected(string selected)
    {
        var values = selected.Split('\0');
        if (values.Length != Values.Count)
        {
            throw new SessionClosedException(CloseReasons.SystemVariable);
        }

        var settings = this;
        foreach (var (name, value) in Values.Keys.Zip(values))
        {
            settings = settings.With(name, value);
        }

        return settings;
    }

    /// <summary>The assignments that give these settings to a session that has others.</summary>
    /// <param name="only">Null: all variables.</param>
    public List<string> AssignmentsFrom(SessionSettings other, IReadOnlySet<string>? only = null)
    {
        var assignments = new List<string>();
        foreach (var (name, value) in Values)
        {
            var isWanted = only is null || only.Contains(name);
            if (isWanted && Change(name, other.Values.GetValueOrDefault(name), value) is { } change)
            {
                assignments.Add(Assignment(name, change));
            }
        }

        return assignments;
    }

    private static string ExpressionFor(IEnumerable<string> names)
    {
        var values = names.Select(
            name => SystemVariables.Nullable.Contains(name) ? $"IFNULL(@@{name}, X'')" : $"@@{name}");
        return $"CONCAT_WS(CAST(X'00' AS BINARY), {string.Join(',', values)})";
    }

    /// <summary>The value to assign; null: both mean the same.</summary>
    private static string? Change(string name, string? from, string to)
    {
        var followsSchema = name == SystemVariables.SchemaCollation && to.Length == 0;
        var isSynonym = (from, to) is ("1", "ON") or ("ON", "1") or ("0", "OFF") or ("OFF", "0");
        if (followsSchema || from == to || isSynonym)
        {
            return null;
        }

        if (name is "optimizer_switch" or "optimizer_trace_features" && from is not null)
        {
            // Another version of MySQL has other flags.
            var present = from.Split(',');
            var knownFlags = present.Select(FlagName);
            var changed = to.Split(',').Except(present).IntersectBy(knownFlags, FlagName).ToList();
            return changed.Count > 0 ? string.Join(',', changed) : null;
        }

        return to;

        static string FlagName(string flag) => flag.Split('=')[0];
    }

    /// <summary>Without the scope, the isolation level and READ ONLY would hold for one transaction.</summary>
    private static string Assignment(string name, string value)
    {
        var namesCharacterSet = name == SystemVariables.Collation && !value.Contains('_');
        if (namesCharacterSet)
        {
            return $"@@SESSION.character_set_connection = {Literal(value)}";
        }

        if (value.Length == 0 && SystemVariables.Nullable.Contains(name))
        {
            return $"@@SESSION.{name} = NULL";
        }

        var literal = IsNumber(value) ? value : Literal(value);
        return $"@@SESSION.{name} = {literal}";
    }

    private static bool IsNumber(string value)
    {
        var digits = value.StartsWith('-') ? value[1..] : value;
        return value.Length > 0 && digits.All(c => char.IsAsciiDigit(c) || c == '.');
    }
}
