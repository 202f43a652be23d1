using System.Text;

namespace MySqlHa.SqlText;

/// <summary>Turns changes of rows into statements of a limited length. It joins consecutive inserts into one table.</summary>
/// <param name="namesZone">The session's time zone is not UTC.</param>
public sealed class RowWriter(bool namesZone = false)
{
    private const int Length = 1 << 19;
    private readonly CellWriter _cells = new() { Preparation = [], NamesZone = namesZone };
    private readonly StringBuilder _insert = new();
    private string _head = "";
    private int _rows;

    /// <summary>The complete statements, and how many rows each has to meet.</summary>
    public Queue<(string Sql, int Rows)> Ready { get; } = [];

    /// <param name="head">The statement up to VALUES.</param>
    public void Insert(string head, IEnumerable<Cell> row)
    {
        var values = _cells.Row(row);
        if (head != _head || _cells.Preparation!.Count > 0 || _insert.Length + values.Length > Length)
        {
            Flush();
        }

        _ = _insert.Append(_rows == 0 ? head : ",").Append('\n').Append(values);
        _head = head;
        _rows++;
    }

    /// <summary>Adds a statement that changes rows.</summary>
    public void Change(Func<CellWriter, string> write, int rows = 1)
    {
        var statement = write(_cells);
        Flush();
        Ready.Enqueue((statement, rows));
    }

    /// <summary>Completes the open insert. Only then may its variables get the next row's values.</summary>
    public void Flush()
    {
        if (_rows > 0)
        {
            Ready.Enqueue((_insert.ToString(), _rows));
        }

        _ = _insert.Clear();
        _rows = 0;
        _cells.Preparation!.ForEach(statement => Ready.Enqueue((statement, 0)));
        _cells.Preparation.Clear();
    }
}
