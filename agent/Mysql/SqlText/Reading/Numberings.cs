using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.SqlText;

/// <summary>What <see cref="Numberings"/> knows at one place of a log.</summary>
/// <param name="Keyless">Null: the server's tables were not listed yet, so any may lack a key.</param>
/// <param name="Recent">The last statements after which a replay may have other ids than the cluster, oldest first.</param>
public sealed record NumberingState(
    ImmutableArray<KeylessTable>? Keyless,
    ImmutableArray<UnprovedTable> Unproved,
    ImmutableArray<HeldTable> Held,
    ImmutableArray<GtidSet> Recent,
    bool IgnoresCase = false)
{
    public static readonly NumberingState Unknown = new(null, [], [], []);
}

/// <summary>
/// R29: follows one server's log, and tells which of its tables may have other ids than clients were told. A table becomes unproved when
/// the server replays a statement that numbers its rows, if they were written without a key. It stays so under any name, until it is
/// proved, emptied or dropped. Where the log leaves a doubt, the table counts as unproved.
/// </summary>
public sealed class Numberings(NumberingState saved)
{
    /// <summary>The archive asks for each within seconds.</summary>
    private const int MostRecent = 1000;

    private readonly Dictionary<TableName, KeylessTable> _keyless = (saved.Keyless ?? []).ToDictionary(one => one.Table);
    private readonly Dictionary<TableName, UnprovedTable> _unproved = saved.Unproved.ToDictionary(one => one.Table);
    private readonly Dictionary<TableName, HeldTable> _held = saved.Held.ToDictionary(one => one.Table);
    private readonly List<GtidSet> _recent = [.. saved.Recent];
    private bool _isListed = saved.Keyless is not null;
    private bool _ignoresCase = saved.IgnoresCase;

    /// <summary>The tables that were defined, and those that were written, since a listing began; null: none is under way.</summary>
    private (HashSet<TableName> Defined, HashSet<TableName> Written)? _sinceListing;

    /// <summary>Grows with each change.</summary>
    public long Version { get; private set; }

    /// <summary>A listing would make <see cref="Keyless"/> more exact.</summary>
    public bool WantsListing { get; set; } = true;

    public IReadOnlyCollection<KeylessTable> Keyless => _keyless.Values;

    public IReadOnlyCollection<UnprovedTable> Unproved => _unproved.Values;

    public IReadOnlyCollection<HeldTable> Held => _held.Values;

    public IReadOnlyList<GtidSet> Recent => _recent;

    /// <summary>False: <see cref="Written"/> would change nothing.</summary>
    public bool WatchesRows => _keyless.Count > 0 || _sinceListing is not null;

    public NumberingState State => new(_isListed ? [.. Keyless] : null, [.. Unproved], [.. Held], [.. _recent], _ignoresCase);

    public void Written(TableName table)
    {
        _ = _sinceListing?.Written.Add(table);
        if (_keyless.TryGetValue(table, out var keyless) && !keyless.IsFilled)
        {
            _keyless[table] = keyless with { IsFilled = true };
            Version++;
        }
    }

    /// <summary>Rows were written, and the log does not tell where.</summary>
    public void WrittenAnywhere() => _keyless.Keys.ToList().ForEach(Written);

    /// <param name="isOwn">Clients have seen this server's result.</param>
    public void Add(LoggedStatement statement, GtidSet transaction, bool isOwn)
    {
        if (statement.DropsSchema)
        {
            var schema = Normal(statement.Target).Schema;
            _keyless.Keys.Union(_unproved.Keys).Union(_held.Keys).Where(table => table.Schema == schema).ToList().ForEach(Forget);
        }
        else if (statement.Ddl is { } ddl)
        {
            _sinceListing?.Defined.UnionWith(ddl.Tables.Select(Known));
            Define(ddl, transaction, isOwn);
            foreach (var (from, to) in ddl.Renames)
            {
                Rename(Known(from), Normal(to), transaction, isOwn);
            }
        }
        else
        {
            return;
        }

        Version++;
    }

    /// <summary>The table was found equal to the leader's. That does not count if a statement has changed its entry since.</summary>
    public void Proved(UnprovedTable table)
    {
        if (_unproved.GetValueOrDefault(table.Table) == table)
        {
            _ = _unproved.Remove(table.Table);
            Version++;
        }
    }

    /// <summary>Call this before the server's tables are listed.</summary>
    public void BeginListing()
    {
        _sinceListing = ([], []);
        WantsListing = false;
    }

    /// <summary>Call this after the log was read again, because the listing may show statements that were unread.</summary>
    /// <param name="aside">The tables that are set aside.</param>
    public void EndListing(IEnumerable<KeylessTable> keyless, IEnumerable<TableName> aside, bool ignoresCase)
    {
        var (defined, written) = _sinceListing ?? ([], []);
        _ignoresCase = ignoresCase;
        var listed = keyless.Select(one => one with { Table = Normal(one.Table) }).Where(one => !defined.Contains(one.Table))
            .Select(one => one with { IsFilled = _keyless.GetValueOrDefault(one.Table)?.IsFilled ?? one.IsFilled })
            .ToList();
        _keyless.Keys.Except(defined).ToList().ForEach(table => _keyless.Remove(table));
        listed.ForEach(one => _keyless[one.Table] = one with { IsFilled = one.IsFilled || written.Contains(one.Table) });
        foreach (var table in aside.Select(Normal).Except(defined).Except(_held.Keys))
        {
            _ = _unproved.TryAdd(table, new UnprovedTable(table));
        }

        WantsListing |= defined.Count > 0;
        _sinceListing = null;
        _isListed = true;
        Version++;
    }

    private void Define(TableStatement ddl, GtidSet transaction, bool isOwn)
    {
        var table = Known(ddl.Table);
        switch (ddl.Verb)
        {
            case "DROP TABLE":
                ddl.Tables.Select(Known).ToList().ForEach(Forget);
                break;
            case "TRUNCATE TABLE":
                _ = _unproved.Remove(table);
                break;
            case "CREATE TABLE" when ddl.Like is { } model:
                AddKeyless(table, isKeyless: !_isListed || _keyless.ContainsKey(Known(model)), isCertain: true);
                break;
            case "CREATE TABLE":
                AddKeyless(table, isKeyless: !ddl.Keys.AddsPrimary, isCertain: true);
                break;
            case "ALTER TABLE" or "DROP INDEX":
                Alter(table, ddl, transaction, isOwn);
                break;
            default:
                WantsListing |= _keyless.ContainsKey(table);
                break;
        }
    }

    private void Alter(TableName table, TableStatement ddl, GtidSet transaction, bool isOwn)
    {
        var keys = ddl.Keys;
        var before = _keyless.GetValueOrDefault(table);
        var mayBeUnordered = before is null ? !_isListed : before.IsFilled && (before.IsCertain || keys.AddsAny);
        if (ddl.NumbersRows && mayBeUnordered && !keys.DropsPrimary)
        {
            Numbered(table, transaction, isOwn);
        }

        if (keys.AddsPrimary)
        {
            _ = _keyless.Remove(table);
            return;
        }

        // A table that loses its key is rebuilt in the order of that key, which is the same everywhere.
        AddKeyless(table, isKeyless: keys.MayDrop, isCertain: keys.DropsPrimary);
        WantsListing |= before is not null;
        if (ddl.NewNames.IsEmpty && ddl.Tables.Length > 1)
        {
            ddl.Tables.Select(Known).ToList().ForEach(Written); // EXCHANGE PARTITION
        }
    }

    /// <summary>A table that is known keeps its entry, because CREATE TABLE IF NOT EXISTS is logged even if it does nothing.</summary>
    private void AddKeyless(TableName table, bool isKeyless, bool isCertain)
    {
        if (isKeyless)
        {
            _ = _keyless.TryAdd(table, new KeylessTable(table, IsFilled: false, isCertain));
            WantsListing = true;
        }
    }

    private void Numbered(TableName table, GtidSet transaction, bool isOwn)
    {
        _recent.Add(transaction);
        _recent.RemoveRange(0, Math.Max(0, _recent.Count - MostRecent));
        if (!isOwn)
        {
            _unproved[table] = new UnprovedTable(table, transaction);
        }
    }

    private void Rename(TableName from, TableName to, GtidSet transaction, bool isOwn)
    {
        var keyless = _keyless.GetValueOrDefault(from);
        var unproved = _unproved.GetValueOrDefault(from);
        var former = _held.GetValueOrDefault(from)?.Former ?? from;
        Forget(from);
        if (keyless is not null)
        {
            _keyless[to] = keyless with { Table = to };
        }

        if (UnprovedTable.IsAsideName(from) && !UnprovedTable.IsAsideName(to))
        {
            // The ids of the server that puts the table back count from now on.
            Numbered(to, transaction, isOwn);
        }
        else if (unproved is not null)
        {
            _unproved[to] = unproved with { Table = to };
        }
        else if (UnprovedTable.IsAsideName(to) && !UnprovedTable.IsAsideName(former))
        {
            _held[to] = new HeldTable(to, former);
        }
    }

    private void Forget(TableName table)
    {
        _ = _keyless.Remove(table);
        _ = _unproved.Remove(table);
        _ = _held.Remove(table);
    }

    /// <summary>A name that could not be decoded stands for a known table that it may mean.</summary>
    private TableName Known(TableName written) => $"{written}".Contains(SqlDialect.Undecoded)
        ? _unproved.Keys.Concat(_keyless.Keys).FirstOrDefault(table => TableStatement.MayBe(written, table)) ?? written
        : Normal(written);

    private TableName Normal(TableName table) =>
        _ignoresCase ? new TableName(table.Schema.ToLowerInvariant(), table.Name.ToLowerInvariant()) : table;
}
