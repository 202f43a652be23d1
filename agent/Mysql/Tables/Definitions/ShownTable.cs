using System.Text;
using MySqlHa.SqlText;

namespace MySqlHa.Tables;

/// <summary>The parts of a CREATE TABLE as a server prints it.</summary>
public sealed class ShownTable
{
    private readonly byte[] _text;
    private readonly SqlTokens _t;
    private readonly List<(int From, int To)> _items;

    public ShownTable(string create)
    {
        _text = Encoding.UTF8.GetBytes(create);
        _t = new SqlTokens(_text, default);
        _items = [.. _t.Items(_t.Find("(") + 1, _t.Closing(_t.Find("(")))];
    }

    public SqlTokens Tokens => _t;

    /// <summary>The positions of each column's name, and of its constant default; 0: it has none.</summary>
    public IEnumerable<(int Name, int Default)> ColumnPlaces =>
        from item in _items
        where IsColumn(item)
        let value = _t.Find("DEFAULT", item.From, depth: 1) + 1
        select (item.From, value < item.To && _t[value] is not ("NULL" or "(") ? value : 0);

    public bool HasForeignKeys => _items.Exists(item => _t[item.From + 2] == "FOREIGN");

    /// <summary>The names and kinds of all columns that are not virtual.</summary>
    public IEnumerable<(string Name, string Kind)> StoredColumns =>
        from item in _items
        where IsColumn(item) && !Has(item, "VIRTUAL")
        select (_t.Name(item.From), _t.Lower(item.From + 1));

    /// <summary>Whether stored values depend on the time zone of the session that writes a row.</summary>
    public bool StoresByZone => ByZone().Exists(item => Has(item, "STORED"));

    /// <summary>The same for an index. No query can read all its values, so it cannot be compared.</summary>
    public bool IndexesByZone => ZonedIndexes().Count > 0;

    /// <summary>The positions of the labels of an ENUM or SET.</summary>
    public List<(int From, int To)> Labels(int name) =>
        _t[name + 1] is "ENUM" or "SET" ? [.. _t.Items(name + 3, _t.Closing(name + 2))] : [];

    /// <summary>The names, types and constant defaults, which all versions of MySQL print alike.</summary>
    public string Columns() => string.Join(' ', ColumnPlaces.SelectMany(column =>
    {
        var hasDisplayWidth = _t[column.Name + 1] is [.., 'I', 'N', 'T'] or "YEAR";
        var end = _t[column.Name + 2] == "(" ? _t.Closing(column.Name + 2) + 1 : column.Name + 2;
        var nameAndType = Within((column.Name, hasDisplayWidth ? column.Name + 2 : end));
        var unsigned = Within((end, _t.Skip(end, "UNSIGNED")));
        var value = Within((column.Default, _t.Skip(column.Default + 1, "'")));
        return nameAndType.Concat(unsigned).Concat(value).Select(_t.Raw);
    }));

    /// <summary>The words without the counter, and without what a server may print for only one of two equal tables.</summary>
    public IEnumerable<string> Words()
    {
        for (var at = 0; at < _t.Count;)
        {
            var skipped = (_t[at], _t[at + 1]) switch
            {
                ("AUTO_INCREMENT", "=") or ("CHARACTER", "SET") => 3,
                ("DEFAULT", "NULL") => 2,
                ("COLLATE", _) when _t.Depth(at) == 1 => 2,
                _ when _t.IsIntroduced(at + 1)
                    && (_t[at] is "_UTF8MB3" or "_UTF8MB4" || Ascii.IsValid(_t.Bytes(at + 1))) => 1,
                _ => 0,
            };
            if (skipped == 0)
            {
                yield return _t[at] == "`" ? _t.Name(at) : Encoding.UTF8.GetString(_t.Bytes(at));
            }

            at += Math.Max(1, skipped);
        }
    }

    /// <summary>Removes the next AUTO_INCREMENT value from <see cref="Tokens"/>.</summary>
    public void RemoveCounter()
    {
        foreach (var at in Within((_items[^1].To, _t.Count)).Where(at => _t[at] == "AUTO_INCREMENT" && _t[at + 1] == "="))
        {
            _t.Remove(at, at + 3);
        }
    }

    /// <summary>Removes the foreign keys to other schemas from <see cref="Tokens"/>, and returns their clauses.</summary>
    /// <param name="except">Keys to these schemas stay.</param>
    public List<string> RemoveOutsideKeys(params IReadOnlyList<string> except) => Remove(
    [
        .. from item in _items
           where _t[item.From + 2] == "FOREIGN"
           let parent = _t.Find("REFERENCES", item.From) + 1
           where _t[parent + 1] == "." && !except.Contains(_t.Name(parent))
           select item,
    ]);

    /// <summary>The same for the indexes that depend on the time zone.</summary>
    public List<string> RemoveIndexesByZone() => Remove(ZonedIndexes());

    /// <summary>Removes tablespaces and folders from <see cref="Tokens"/>, so that the table gets a file of its own.</summary>
    public void RemoveStorage()
    {
        var options = Within((_items[^1].To, _t.Count));
        foreach (var at in options.Where(at => _t[at] == "TABLESPACE" || _t[at + 1] == "DIRECTORY"))
        {
            _t.Remove(at, _t.Skip(at + 1, "DIRECTORY", "=") + 1);
        }
    }

    private static IEnumerable<int> Within((int From, int To) item) =>
        Enumerable.Range(item.From, Math.Max(0, item.To - item.From));

    private List<string> Remove(List<(int From, int To)> items)
    {
        items.ForEach(item => _t.Remove(item.From - 1, item.To));
        return items.ConvertAll(item => Encoding.UTF8.GetString(_text[_t.StartOf(item.From).._t.StartOf(item.To)]).TrimEnd());
    }

    private List<(int From, int To)> ZonedIndexes()
    {
        var computed = ByZone();
        var unstored = computed.Where(item => Has(item, "VIRTUAL")).Select(item => _t.Lower(item.From)).ToHashSet();
        var indexes = _items.Where(item => _t[item.From] is "KEY" or "UNIQUE");
        return [.. indexes.Where(index => computed.Contains(index) || Operands(index).Any(at => IsOneOf(at, unstored)))];
    }

    private bool IsColumn((int From, int To) item) => _t[item.From] == "`";

    private bool Has((int From, int To) item, string word) =>
        Within(item).Any(at => _t[at] == word);

    private bool IsOneOf(int at, HashSet<string> columns) =>
        _t[at] == "`" && columns.Contains(_t.Lower(at));

    private IEnumerable<int> Operands((int From, int To) item, int depth = 2) =>
        Within(item).Where(at => _t.Depth(at) >= depth);

    /// <summary>The generated columns and functional indexes that convert between a moment and a local time.</summary>
    private List<(int From, int To)> ByZone()
    {
        var moments = _items.Where(item => IsColumn(item) && _t[item.From + 1] == "TIMESTAMP")
            .Select(i => _t.Lower(i.From))
            .ToHashSet();
        var found = new List<(int From, int To)>();
        var derived = new HashSet<string>();
        var candidates = _items.Where(
            item => Has(item, "GENERATED") || _t[item.From] is "KEY" or "UNIQUE");
        foreach (var item in candidates)
        {
            if (IsOneOf(item.From, moments) || Operands(item, IsColumn(item) ? 2 : 3).Any(Converts))
            {
                found.Add(item);
                if (IsColumn(item))
                {
                    _ = derived.Add(_t.Lower(item.From));
                }
            }
        }

        return found;

        bool Converts(int at) => _t[at] switch
        {
            "FROM_UNIXTIME" => true,
            "UNIX_TIMESTAMP" => !IsOneOf(at + 2, moments),
            _ when IsOneOf(at, derived) => true,
            _ => IsOneOf(at, moments) && _t[at - 2] != "UNIX_TIMESTAMP" && _t[at + 1] != "IS",
        };
    }
}
