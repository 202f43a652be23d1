using System.Collections.Immutable;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.SqlText;
using MySqlHa.Tables;

namespace MySqlHa.Linking;

/// <summary>
/// Collects the statements of the writable side that the other side runs by itself, and that may have another result there. Thread-safe.
/// </summary>
/// <param name="start">A place in the writable side's log, from before the first comparison.</param>
internal sealed class ReplayedStatements(LinkPosition start)
{
    /// <summary>Bounds the memory. With more names, everything is compared.</summary>
    private const int MostNames = 1000;

    private readonly Lock _gate = new();
    private readonly LogCursor _log = new(start);
    private Doubts _open = new();

    /// <summary>Counts the statements.</summary>
    public long Count { get; private set; }

    /// <summary>The number of the last statement that wrote rows.</summary>
    public long LastWrite { get; private set; }

    public async Task AdvanceAsync(TableReader writable)
    {
        var end = await SourceLog.EndAsync(writable);
        try
        {
            await _log.AdvanceAsync(writable, end, found => See(SourceLog.StatementIn(found)));
        }
        catch (RefusedException)
        {
            Add(doubts => doubts.All = true); // the log was purged
            _log.SkipTo(end);
        }
    }

    /// <summary>Returns what has to be compared, and forgets it.</summary>
    public (Doubts Doubts, long Count) Take()
    {
        lock (_gate)
        {
            var taken = _open;
            _open = new Doubts();
            return (taken, Count);
        }
    }

    private void See(LoggedStatement? statement)
    {
        if (statement is null || statement.Tokens[0] is "DROP" or "TRUNCATE" or "OPTIMIZE")
        {
            return;
        }

        // A switch itself disables and enables events.
        var t = statement.Tokens;
        var switchesEvent = t[0] == "ALTER" && t.Has("EVENT") && !t.Has("DO");
        if (statement.Ddl is { } ddl)
        {
            Add(doubts => doubts.Names.UnionWith(doubts.All ? [] : ddl.Tables));
        }
        else if (statement.Kind is StatementKind.Code or StatementKind.Schema && !switchesEvent)
        {
            Add(doubts => doubts.Code = true);
        }
        else if (statement.Kind == StatementKind.Rows)
        {
            // Its result may depend on settings of its session that the log lacks, also in a trigger or function.
            Add(doubts => doubts.All = true);
            LastWrite = Count;
        }
    }

    private void Add(Action<Doubts> change)
    {
        lock (_gate)
        {
            change(_open);
            _open.All |= _open.Names.Count > MostNames;
            Count++;
        }
    }

    public sealed class Doubts
    {
        public bool All { get; set; }

        /// <summary>All objects that are no tables.</summary>
        public bool Code { get; set; }

        public HashSet<TableName> Names { get; } = [];

        public IEnumerable<SchemaObject> Among(ImmutableArray<SchemaObject> objects)
        {
            var known = objects.Select(what => what.FullName());
            var named = Names.SelectMany(name => SourceLog.TablesMatching(name, known)).ToHashSet();
            return objects.Where(
                what => All || named.Contains(what.FullName()) || (Code && what.Kind != "table"));
        }
    }
}
