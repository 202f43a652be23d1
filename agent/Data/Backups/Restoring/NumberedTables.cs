using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>
/// Collects the tables whose rows a replay numbers; see <see cref="NumberedRows"/>. A plan knows only some of them: it reads few
/// objects, and the head of each names only its last such statement.
/// </summary>
/// <param name="replayed">Other transactions of an object are not applied.</param>
internal sealed class NumberedTables(GtidSet replayed)
{
    private const int MostNamed = 20;
    private readonly SortedSet<string> _tables = new(StringComparer.Ordinal);

    public void Add(LogObject log)
    {
        var applied = LogEvents.Numberings(log).Where(one => replayed.Contains(one.Transaction));
        _tables.UnionWith(applied.Select(one => one.Table));
    }

    /// <summary>Empty: no rows were numbered.</summary>
    public string[] Notes()
    {
        if (_tables.Count == 0)
        {
            return [];
        }

        var named = string.Join(", ", _tables.Take(MostNamed));
        var more = _tables.Count > MostNamed ? $" and {_tables.Count - MostNamed} more" : "";
        var note = $"the restore has numbered the rows of these tables: {named}{more}."
            + " They may have other numbers than in the cluster; check them,"
            + " or restore a moment after a later base copy";
        return [note];
    }
}
