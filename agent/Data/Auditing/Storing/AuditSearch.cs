using System.Runtime.CompilerServices;
using System.Text;
using MySqlHa.Backups;
using MySqlHa.Model;

namespace MySqlHa.Auditing;

/// <summary>Which records a reader wants. An empty list allows all. Gaps are always shown.</summary>
/// <param name="Tables">One with an empty schema stands for that name in any.</param>
public sealed record AuditFilter(IReadOnlyList<string> Users, IReadOnlyList<TableName> Tables, IReadOnlyList<string> Kinds);

/// <summary>
/// Reads the records of a time from the backups' place, in the order of their times. Each time that a node's batches do not cover is a gap,
/// whether the node recorded nothing or an object was deleted. Only a few objects are in memory at once.
/// </summary>
public sealed class AuditSearch(BackupVault vault, DateTimeOffset since, DateTimeOffset until, AuditFilter filter)
{
    /// <summary>Limits the objects that are read ahead.</summary>
    private const int MostAhead = 32, MostBytesAhead = 2 << 20;

    private const int KeyTries = 5;

    private const string Missing = "no records: the node was down, its audit was off, or its objects are lost or have expired";

    private readonly TableSearch _tables = new(filter.Tables);
    private readonly PriorityQueue<AuditRecord, (DateTimeOffset, long)> _found = new();
    private readonly Dictionary<string, (string Name, long Until)> _covered = [];
    private readonly HashSet<string> _members = [];
    private readonly SortedDictionary<long, AuditRecord> _requests = [];
    private long _count;

    /// <summary>A record may be this much older than its batch: it waits for the outcome of a login or a request.</summary>
    internal static TimeSpan Lateness { get; } = TimeSpan.FromMinutes(2);

    /// <summary>False: no node has any batch of this time. Known when all is read.</summary>
    public bool HasBatches => _covered.Count > 0;

    public async IAsyncEnumerable<AuditRecord> ReadAsync([EnumeratorCancellation] CancellationToken cancellation)
    {
        var objects = await ListAsync(AuditObject.Prefix, AuditObject.HourOf(since).TrimEnd('/'), cancellation);
        await RequireKeyAsync([.. objects.Select(one => one.Name).Reverse().Take(KeyTries)], cancellation);
        var ahead = new Queue<(long Length, Task<List<AuditBatch>?> Batches)>();
        for (var at = 0; at < objects.Count; at++)
        {
            while (at + ahead.Count < objects.Count && ahead.Count < MostAhead && ahead.Sum(one => one.Length) < MostBytesAhead)
            {
                var (next, length) = objects[at + ahead.Count];
                ahead.Enqueue((length, TryReadAsync(vault, next, cancellation)));
            }

            var name = objects[at].Name;
            foreach (var batch in await ahead.Dequeue().Batches ?? await ReadPackOfAsync(name, cancellation))
            {
                Take(name.Node, batch);
            }

            var settled = at + 1 < objects.Count ? TimeOf(objects[at + 1].Name.From) - Lateness : DateTimeOffset.MinValue;
            while (_found.TryPeek(out var record, out _) && record.At < settled)
            {
                yield return _found.Dequeue();
            }
        }

        AddLastGaps();
        while (_found.TryDequeue(out var record, out _))
        {
            yield return record;
        }
    }

    /// <summary>Null: the object is missing or damaged.</summary>
    internal static async Task<List<AuditBatch>?> TryReadAsync(BackupVault vault, AuditObject name, CancellationToken cancellation)
    {
        try
        {
            return await vault.ReadAsync(name.Name, cancellation) is { } content ? AuditFormat.Read(name.Name, content) : null;
        }
        catch (BackupDamagedException)
        {
            return null;
        }
    }

    private static DateTimeOffset TimeOf(long millis) => DateTimeOffset.FromUnixTimeMilliseconds(millis);

    /// <summary>With a wrong key, each object would be shown as a gap.</summary>
    private async Task RequireKeyAsync(List<AuditObject> newest, CancellationToken cancellation)
    {
        BackupDamagedException? refusal = null;
        foreach (var name in newest)
        {
            try
            {
                _ = await vault.ReadAsync(name.Name, cancellation);
                return;
            }
            catch (BackupDamagedException e)
            {
                refusal ??= e;
            }
        }

        if (refusal is not null)
        {
            throw refusal;
        }
    }

    /// <summary>A joined object comes before its parts.</summary>
    private async Task<List<(AuditObject Name, long Length)>> ListAsync(string prefix, string after, CancellationToken cancellation)
    {
        List<(AuditObject Name, long Length)> objects = [];
        await foreach (var stored in vault.ListAsync(prefix, after, cancellation))
        {
            if (AuditObject.Parse(stored.Name) is { } name && TimeOf(name.Until) >= since && TimeOf(name.From) - Lateness <= until)
            {
                objects.Add((name, stored.Length));
            }
        }

        return [.. objects.OrderBy(one => (one.Name.From, -one.Name.Until))];
    }

    /// <summary>The node may have joined the object with others since the listing.</summary>
    private async Task<List<AuditBatch>> ReadPackOfAsync(AuditObject gone, CancellationToken cancellation)
    {
        if (_covered.GetValueOrDefault(gone.Node).Until >= gone.Until)
        {
            return [];
        }

        var present = await ListAsync(gone.Folder, "", cancellation);
        var pack = present.Find(one => one.Name != gone && one.Name.From <= gone.From && one.Name.Until >= gone.Until).Name;
        var batches = pack is null ? null : await TryReadAsync(vault, pack, cancellation);
        if (batches is null)
        {
            var node = _covered.GetValueOrDefault(gone.Node).Name ?? gone.Node;
            var why = $"the object {gone.Name} is damaged or gone, or the key does not open it";
            return [new AuditBatch(node, gone.From, gone.Until, [], [AuditRecord.Gap(node, TimeOf(gone.From), TimeOf(gone.Until), why)])];
        }

        return batches;
    }

    private void Take(string node, AuditBatch batch)
    {
        var covered = _covered.TryGetValue(node, out var known) ? known.Until : since.ToUnixTimeMilliseconds() - 1;
        if (batch.Until <= covered)
        {
            return;
        }

        if (batch.From > covered && TimeOf(batch.From) > since)
        {
            Add(AuditRecord.Gap(batch.Node, known.Name is null ? since : TimeOf(covered), TimeOf(batch.From), Missing));
        }

        _covered[node] = (batch.Node, batch.Until);
        _members.UnionWith(batch.Members);
        foreach (var record in batch.Records.Where(record => record.Request is not { } number || _requests.TryAdd(number, record)))
        {
            Add(record);
        }
    }

    private void AddLastGaps()
    {
        // A running node's last batch may be a heartbeat old, and on its way.
        var expected = DateTimeOffset.UtcNow - (1.5 * AuditRecorder.Heartbeat);
        foreach (var (name, last) in _covered.Values.Where(node => TimeOf(node.Until) < expected && TimeOf(node.Until) < until))
        {
            Add(AuditRecord.Gap(name, TimeOf(last), until, Missing));
        }

        var silent = _members.Except(_covered.Values.Select(node => node.Name)).Order(StringComparer.Ordinal);
        foreach (var name in since < expected ? silent.ToList() : [])
        {
            Add(AuditRecord.Gap(name, since, until, Missing));
        }

        foreach (var (before, after) in _requests.Zip(_requests.Skip(1)).Where(pair => pair.Second.Key > pair.First.Key + 1))
        {
            var why = $"no node has recorded the requests {before.Key + 1} to {after.Key - 1}";
            Add(AuditRecord.Gap(before.Value.Node, before.Value.At, after.Value.At, why));
        }
    }

    private void Add(AuditRecord record)
    {
        var isInTime = record.At <= until && (record.Until ?? record.At) >= since;
        if (isInTime && (record.Kind == AuditKinds.Gap || IsWanted(record)))
        {
            _found.Enqueue(record, (record.At, _count++));
        }
    }

    private bool IsWanted(AuditRecord record) =>
        (filter.Users.Count == 0 || filter.Users.Contains(record.Account))
        && (filter.Kinds.Count == 0 || filter.Kinds.Contains(record.Kind))
        && (filter.Tables.Count == 0 || NamesTable(record));

    private bool NamesTable(AuditRecord record)
    {
        var isSql = record.Kind is AuditKinds.Definition or AuditKinds.Account or AuditKinds.Call or AuditKinds.Statement;
        return _tables.NamedIn(Encoding.UTF8.GetBytes(isSql ? record.Text : ""), SqlModes.None) is not null
            || filter.Tables.Any(table => $",{record.Tables},".Contains(
                table.Schema.Length > 0 ? $",{table}," : $"{table},", StringComparison.OrdinalIgnoreCase));
    }
}
