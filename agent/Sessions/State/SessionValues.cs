using System.Collections.Immutable;

namespace MySqlHa.Sessions;

/// <summary>User variables and LAST_INSERT_ID(). No server reports them, so they are read before a planned change of leader.</summary>
internal sealed class SessionValues
{
    private const int MostBytes = 1 << 20;
    private const byte Double = 5, Integer = 8, Decimal = 246;
    private ImmutableArray<string> _assignments = [];
    private string _insertId = "0";
    private bool _insertIdChanged;

    public ImmutableHashSet<string> Names { get; private set; } = [];

    /// <summary>A statement has run since the variables were read.</summary>
    public bool VariablesChanged { get; private set; }

    /// <summary>The variables are too many or too long, or a name has special characters.</summary>
    public bool CannotMove { get; private set; }

    /// <summary>A crash has taken LAST_INSERT_ID(). The new server says 0 until the next insert.</summary>
    public bool InsertIdIsLost { get; set; }

    public bool NeedReading => !CannotMove && (VariablesChanged || _insertIdChanged);

    public IEnumerable<string> Assignments => _assignments.Add($"@@last_insert_id = {_insertId}");

    public void Add(IEnumerable<string> names)
    {
        foreach (var name in names.Where(n => !CannotMove && !Names.Contains(n)))
        {
            (Names, VariablesChanged) = (Names.Add(name), true);
            CannotMove = Names.Count > SqlFacts.MostNames || name.Any(c => c is < ' ' or > '~' or '`' or '\'' or '"' or '\\');
        }
    }

    public void StatementRan() => VariablesChanged = !Names.IsEmpty;

    public void InsertIdChanged() => _insertIdChanged = true;

    public void ServerLost()
    {
        if (_insertIdChanged)
        {
            (InsertIdIsLost, _insertIdChanged, _insertId) = (true, false, "0");
        }
    }

    public async Task ReadAsync(ServerLink link)
    {
        var names = Names.Select(name => $"@`{name}`").ToList();
        var longest = MostBytes / Math.Max(1, names.Count);
        var columns = names.Select(
            n => $", IF(LENGTH({n}) <= 32, {n}, NULL), LEFT(CAST({n} AS BINARY), {longest + 1}), CAST(COLLATION({n}) AS BINARY)");
        var result = await link.Add($"SELECT CAST(LAST_INSERT_ID() AS BINARY){string.Concat(columns)} LIMIT 1").RunAsync();
        _assignments = [.. names.Select((name, i) => $"{name} = {Literal(result, 1 + (3 * i))}")];
        CannotMove = result.Rows[0].Any(cell => cell?.Length > longest);
        (_insertId, _insertIdChanged, VariablesChanged) = (result.Text(0), false, false);
    }

    /// <param name="at">
    /// The first of three columns: type, value and collation. Only the first has all digits of a double, perhaps in a wide character set.
    /// </param>
    private static string Literal(Result result, int at)
    {
        var (bytes, collation) = (result.Rows[0][at + 1], result.Text(at + 2));
        var number = bytes is null ? "NULL" : result.Text(at + 1);
        return result.Columns[at] switch
        {
            (Integer, var unsigned) => $"CAST({number} AS {(unsigned ? "UNSIGNED" : "SIGNED")})",
            _ when bytes is null => "NULL",
            (Double, _) => $"CAST('{result.Text(at).Replace("\0", "", StringComparison.Ordinal)}' AS DOUBLE)",
            (Decimal, _) => number.Contains('.', StringComparison.Ordinal) ? number : $"CAST({number} AS DECIMAL(65))",
            _ => $"_{collation.Split('_')[0]} X'{Convert.ToHexString(bytes)}' COLLATE `{collation}`",
        };
    }
}
