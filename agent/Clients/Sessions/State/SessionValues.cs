using System.Collections.Immutable;
using System.Text;
using MySqlHa.Packets;
using MySqlHa.SqlText;

namespace MySqlHa.Sessions;

/// <summary>User variables and LAST_INSERT_ID(). No server reports them, so they are read before a planned change of leader.</summary>
internal sealed class SessionValues
{
    /// <summary>For all variables of a session, in equal shares. They are read while clients are held, and kept in memory.</summary>
    private const int MostBytes = 1 << 20;

    /// <summary>The protocol's MYSQL_TYPE_DOUBLE, MYSQL_TYPE_LONGLONG and MYSQL_TYPE_NEWDECIMAL.</summary>
    private const byte Double = 5, Integer = 8, Decimal = 246;

    /// <summary>The column that shows the type also has the value up to this length, which is enough for a double.</summary>
    private const int LongestNumber = 32;

    private const int ColumnsOfVariable = 3;

    private ImmutableArray<string> _assignments = [];
    private bool _areUnreadable;
    private bool _areTooLong;

    public ImmutableHashSet<string> Names { get; private set; } = [];

    /// <summary>A statement has run since the variables were read.</summary>
    public bool VariablesChanged { get; private set; }

    /// <summary>The variables are too many or too long, or a name has special characters.</summary>
    public bool CannotMove => _areUnreadable || (_areTooLong && !VariablesChanged);

    /// <summary>A crash has taken LAST_INSERT_ID(). The new server says 0 until the next insert.</summary>
    public bool InsertIdIsLost { get; private set; }

    /// <summary>A statement may have set LAST_INSERT_ID() since it was read.</summary>
    public bool InsertIdChanged { get; set; }

    public string InsertId { get; private set; } = "0";

    public IEnumerable<string> Assignments => _assignments.Add($"@@last_insert_id = {InsertId}");

    private int Longest => MostBytes / Names.Count;

    public void Add(IEnumerable<string> names)
    {
        foreach (var name in names)
        {
            if (_areUnreadable || Names.Contains(name))
            {
                continue;
            }

            Names = Names.Add(name);
            VariablesChanged = true;
            _areUnreadable = Names.Count > SqlFacts.MostNames || name.Any(IsSpecial);
        }
    }

    public void StatementRan() => VariablesChanged = !Names.IsEmpty;

    public void SaveInsertId(string id)
    {
        InsertId = id;
        InsertIdChanged = false;
        InsertIdIsLost &= id == "0";
    }

    public void InsertIdGenerated() => InsertIdIsLost = false;

    public void ServerLost()
    {
        if (InsertIdChanged)
        {
            SaveInsertId("0");
            InsertIdIsLost = true;
        }
    }

    /// <summary>Adds the query for <see cref="Save"/> and <see cref="AreIn"/>.</summary>
    public void AddQuery(BackendConnection link)
    {
        var columns = Names.Select(name => $"@`{name}`").Select(
            n => $"IF(LENGTH({n}) <= {LongestNumber}, {n}, NULL), LEFT(CAST({n} AS BINARY), {Longest + 1}),"
                + $" CAST(COLLATION({n}) AS BINARY)");
        var query = $"SELECT {string.Join(", ", columns)} LIMIT 1";
        link.Add(CommandCode.Query, Encoding.UTF8.GetBytes(query));
    }

    public void Save(Result result)
    {
        _assignments = [.. AssignmentsIn(result)];
        _areTooLong = result.Rows[0].Any(cell => cell?.Length > Longest);
        VariablesChanged = false;
    }

    public bool AreIn(Result result) => _assignments.SequenceEqual(AssignmentsIn(result));

    private static bool IsSpecial(char c) => c is < ' ' or > '~' or '`' or '\'' or '"' or '\\';

    /// <summary>A result can have 81 digits, and a cast keeps only 65. No integer type has more than 20 and a sign.</summary>
    private static bool IsDecimalLiteral(string number) => number.Contains('.', StringComparison.Ordinal) || number.Length > 21;

    private IEnumerable<string> AssignmentsIn(Result result) =>
        Names.Select((name, i) => Assignment(name, result, at: ColumnsOfVariable * i));

    private static string Assignment(string name, Result result, int at)
    {
        var isNull = result.Rows[0][at + 1] is null;
        var assignment = $"@`{name}` = {Literal(result, at)}";

        // A variable keeps its type and collation when it becomes NULL.
        return isNull ? $"{assignment}, @`{name}` = NULL" : assignment;
    }

    /// <param name="at">
    /// The first of three columns: type, value and collation. Only the first has all digits of a double.
    /// </param>
    private static string Literal(Result result, int at)
    {
        var bytes = result.Rows[0][at + 1];
        var collation = result.Text(at + 2);
        var number = new Cell.Bare(Digits(at + 1));
        var value = result.Columns[at] switch
        {
            (Integer, var unsigned) => new Cell.Cast(number, unsigned ? "UNSIGNED" : "SIGNED"),
            (Double, _) => Cell.Double(Digits(at)),
            (Decimal, _) when IsDecimalLiteral(number.Text) => number,
            (Decimal, _) => new Cell.Cast(number, "DECIMAL(65)"),
            _ => new Cell.Bytes(bytes ?? [], collation.Split('_')[0]),
        };
        return CellWriter.Compact(value) + (value is Cell.Bytes ? $" COLLATE `{collation}`" : "");

        // The session's character set may be a wide one.
        string Digits(int column) =>
            bytes is null ? "0" : result.Text(column).Replace("\0", "", StringComparison.Ordinal);
    }
}
