namespace MySqlHa.SqlText;

/// <summary>What a statement about a table does to its keys, and to its AUTO_INCREMENT column.</summary>
/// <param name="first">The position after the table's name, or after the verb if the name comes last.</param>
public sealed class KeyChanges(SqlTokens t, int first)
{
    private IEnumerable<int> Rest => Enumerable.Range(0, t.Count).Skip(first);

    /// <summary>It makes a column AUTO_INCREMENT, or repeats that attribute.</summary>
    public bool GivesNumbers => Rest.Any(at => IsSerial(at) || IsAutoIncrement(at));

    /// <summary>The table has a key afterwards by which InnoDB orders its rows.</summary>
    public bool AddsPrimary => Rest.Any(at => (t[at] == "PRIMARY" && t[at - 1] != "DROP") || IsSerial(at));

    public bool AddsAny => AddsPrimary || Rest.Any(at => t[at] is "UNIQUE" or "KEY" or "INDEX" && t[at - 1] is not ("DROP" or "FOREIGN"));

    public bool DropsPrimary => Rest.Any(at => t[at] == "DROP" && t[at + 1] == "PRIMARY");

    /// <summary>It drops an index or a column.</summary>
    public bool MayDrop => t[0] == "DROP"
        || Rest.Any(at => t[at] == "DROP" && t[at + 1] is not ("DEFAULT" or "FOREIGN" or "CHECK" or "PARTITION"));

    private bool IsSerial(int at) => t[at] == "SERIAL" && !IsName(at);

    private bool IsAutoIncrement(int at) =>
        t[at] == "AUTO_INCREMENT" && t[at + 1] is not ("=" or [>= '0' and <= '9', ..]) && !IsName(at);

    /// <summary>Neither word is reserved, so a column, index or table may have it as its name.</summary>
    private bool IsName(int at)
    {
        var followsVerb = t[at - 1] is "ADD" or "COLUMN" or "CHANGE" or "DROP" or "ALTER" or "RENAME"
            || (t[at - 1] is "MODIFY" or "AFTER" && t[at - 2] is not ("ADD" or "COLUMN"));
        var isNewName = (t[at - 2] == "CHANGE" && t[at - 1] != "COLUMN") || (t[at - 3], t[at - 2]) == ("CHANGE", "COLUMN");
        var namesIndex = t[at - 1] is "INDEX" or "KEY" or "UNIQUE" && (t[at + 1] == "(" || t[at - 2] is "DROP" or "RENAME");
        return followsVerb || isNewName || namesIndex || t[at - 1] is "(" or "," or "." or "TO" or "REFERENCES" or "CONSTRAINT";
    }
}
