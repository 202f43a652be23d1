using System.Collections.Immutable;
using MySqlHa.Administration;
using MySqlHa.Model;
using MySqlHa.SqlText;

namespace MySqlHa.Verification;

/// <summary>An altered table that not all followers have compared.</summary>
/// <param name="FilesBefore">If the table still has these files, no row was changed; null: it has to be compared.</param>
internal sealed record QueuedTable(AlteredTable Altered, string? FilesBefore = null);

/// <summary>
/// Decides which tables the followers have to compare after DDL, and which of them the leader's report lists. A table is
/// <list type="bullet">
/// <item>undecided while its statement can have changed rows only by a rebuild. It is dropped if it has kept its files;</item>
/// <item>open otherwise, until every other member has compared it.</item>
/// </list>
/// Each new statement gives the table a new id, so that no comparison from before it counts.
/// </summary>
internal sealed class AlteredQueue
{
    /// <summary>For each follower. The list is in every report.</summary>
    public const int MaxListed = 64;

    /// <summary>With more, followers compare all tables.</summary>
    public const int MaxQueued = 100_000;

    private static readonly TableName AnyTable = new("", "");

    private static readonly TableName ForeignKeys = new("", "foreign keys");

    private readonly Dictionary<TableName, QueuedTable> _tables = [];

    /// <param name="lastId">New ids follow it. A follower must not have confirmed them for an earlier leader.</param>
    public AlteredQueue(IEnumerable<QueuedTable> saved, long lastId)
    {
        LastId = lastId;
        foreach (var queued in saved)
        {
            Put(queued);
            LastId = Math.Max(LastId, queued.Altered.Id);
        }
    }

    public long LastId { get; private set; }

    /// <summary>Grows with each change.</summary>
    public long Version { get; private set; }

    public IReadOnlyCollection<QueuedTable> Tables => _tables.Values;

    /// <param name="before">Was read before the statement was logged.</param>
    public void Add(TableStatement statement, TableFiles before)
    {
        var needsRebuild = statement is { ComputesRows: true, ComputesRowsInPlace: false, NewNames.IsEmpty: true };
        var tables = statement.ComputesRows ? statement.Tables : RenamedBy(statement);
        foreach (var table in tables.Where(t => UserSchemas.Include(t.Schema)))
        {
            // The files have to outlast all statements since the last comparison.
            var files = _tables.TryGetValue(table, out var earlier) ? earlier.FilesBefore : before.Of(table);
            Append(table, needsRebuild ? files : null);
        }

        var isNameUnknown = tables.Any(table => $"{table}".Contains(SqlDialect.Undecoded));
        if (isNameUnknown || _tables.Count > MaxQueued)
        {
            Clear();
            Append(null, null);
        }
    }

    /// <summary>Lets the followers compare the tables whose foreign keys are not the leader's.</summary>
    public void AddForeignKeys()
    {
        LastId++;
        Put(new QueuedTable(new AlteredTable(LastId) { OnlyForeignKeys = true }));
    }

    /// <summary>Drops the undecided tables that have kept their files. The others have to be compared.</summary>
    /// <param name="after">Was read after the statements up to <paramref name="lastId"/> were committed.</param>
    public void Decide(TableFiles after, long lastId)
    {
        foreach (var (table, queued) in _tables.Where(t => t.Value.Altered.Undecided && t.Value.Altered.Id <= lastId).ToList())
        {
            if (after.Of(table) is { } files && files == queued.FilesBefore)
            {
                Remove(table);
            }
            else
            {
                Put(new QueuedTable(queued.Altered with { Undecided = false }));
            }
        }
    }

    /// <summary>Notes what the other members have compared, and drops the tables that all have.</summary>
    public void Confirm(IReadOnlyList<MemberView> others)
    {
        foreach (var member in others.Where(m => m is { Checks.Confirmed.IsEmpty: false, ServerUuid.Length: > 0 }))
        {
            var ids = member.Checks!.Confirmed.ToHashSet();
            foreach (var queued in Tables.Where(t => ids.Contains(t.Altered.Id) && !t.Altered.IsComparedBy(member.ServerUuid)).ToList())
            {
                var servers = (queued.Altered.ComparedBy ?? []).Add(member.ServerUuid);
                Put(queued with { Altered = queued.Altered with { ComparedBy = servers } });
            }
        }

        foreach (var (table, _) in _tables.Where(t => others.All(m => t.Value.Altered.IsComparedBy(m.ServerUuid))).ToList())
        {
            Remove(table);
        }
    }

    /// <summary>The oldest tables that each server lacks, so that a follower that is down holds up no other one.</summary>
    public ImmutableArray<AlteredTable> Listed()
    {
        var all = Tables.Select(queued => queued.Altered).OrderBy(altered => altered.Id).ToList();
        var servers = all.SelectMany(altered => altered.ComparedBy ?? []).Distinct();
        var forKnownServers = servers.SelectMany(server => all.Where(altered => !altered.IsComparedBy(server)).Take(MaxListed));
        return [.. all.Take(MaxListed).Union(forKnownServers).OrderBy(altered => altered.Id)];
    }

    public void Clear()
    {
        foreach (var table in _tables.Keys.ToList())
        {
            Remove(table);
        }
    }

    /// <summary>A table that is not compared yet may get another name.</summary>
    private ImmutableArray<TableName> RenamedBy(TableStatement statement)
    {
        var mayBeQueued = !statement.NewNames.IsEmpty && _tables.Keys.Any(table => table == AnyTable || statement.MayName(table));
        return mayBeQueued ? statement.NewNames : [];
    }

    private void Append(TableName? table, string? filesBefore)
    {
        LastId++;
        Put(new QueuedTable(new AlteredTable(LastId, table) { Undecided = filesBefore is not null }, filesBefore));
    }

    private void Put(QueuedTable queued)
    {
        _tables[queued.Altered.Table ?? (queued.Altered.OnlyForeignKeys ? ForeignKeys : AnyTable)] = queued;
        Version++;
    }

    private void Remove(TableName table)
    {
        _ = _tables.Remove(table);
        Version++;
    }
}
