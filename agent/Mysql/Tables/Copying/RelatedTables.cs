using MySqlHa.Model;

namespace MySqlHa.Tables;

/// <summary>The tables that foreign keys bring into the repair of a table at which an applier has stopped.</summary>
public sealed class RelatedTables(IReadOnlyList<ForeignKey> keys)
{
    private readonly ILookup<TableName, ForeignKey> _byParent = keys.ToLookup(key => key.Parent);

    /// <summary>
    /// These tables, and all that their cascades can change. The binary log lacks the rows of a cascade, so they go wrong silently while
    /// the parent is left out of replication. Every other foreign key stops the applier, which then names its table.
    /// </summary>
    public HashSet<TableName> WithCascades(IEnumerable<TableName> tables)
    {
        var reached = tables.ToHashSet();
        var open = new Stack<TableName>(reached);
        while (open.TryPop(out var parent))
        {
            foreach (var key in _byParent[parent].Where(key => key.Cascades))
            {
                var isNew = reached.Add(key.Child);
                if (isNew)
                {
                    open.Push(key.Child);
                }
            }
        }

        return reached;
    }

    /// <summary>Other tables whose rows may have caused this error of the applier at this table.</summary>
    public IEnumerable<TableName> Suspects(TableName table, int errorNumber)
    {
        var lacksParent = errorNumber is 1216 or 1452;
        if (lacksParent)
        {
            return keys.Where(key => key.Child == table).Select(key => key.Parent);
        }

        var hasChild = errorNumber is 1217 or 1451;
        return hasChild ? WithCascades([table]).SelectMany(parent => _byParent[parent]).Select(key => key.Child) : [];
    }
}
