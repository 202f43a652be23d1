using System.Collections.Concurrent;
using System.Collections.Immutable;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tables;

namespace MySqlHa.Verification;

/// <summary>On a follower: finds full-text tables with other stop words than the leader's, and rebuilds them.</summary>
public sealed class StopWordChecks(IVerifiedNode node, LeaderConnection link)
{
    /// <summary>The tables that statements have defined since their last check. After a restart, the pass finds them.</summary>
    private readonly ConcurrentDictionary<TableName, bool> _defined = new();
    private DateTimeOffset? _leaderRebuilt;

    public void Defined(IEnumerable<TableName> tables)
    {
        foreach (var table in tables.Where(_ => node.Self is not { Role: MemberRole.Leader }))
        {
            _defined[table] = true;
        }
    }

    /// <summary>Checks the tables that were defined lately.</summary>
    public async Task ContinueAsync(CancellationToken cancellation)
    {
        if (link.Leader is not { } leader)
        {
            return;
        }

        if (leader.Checks?.Rebuilt is { } rebuilt && rebuilt != _leaderRebuilt)
        {
            await using var server = new TableReader(node.Agent, cancellation);
            Defined(await StopWords.TablesAsync(server));
            _leaderRebuilt = rebuilt;
        }

        if (_defined.IsEmpty)
        {
            return;
        }

        await link.CompareAsync(leader, async (comparer, requireValid, valid) =>
        {
            await using var local = new TableReader(node.Agent, valid);
            foreach (var table in _defined.Keys)
            {
                // A statement that comes during the check enters the table again.
                _ = _defined.TryRemove(table, out _);
                var isChecked = false;
                try
                {
                    var hasIndex = (await StopWords.TablesAsync(local, table.Schema, table.Name)).Count > 0;
                    var verdict = new Verdict(SchemaObject.Of(table));
                    isChecked = !hasIndex || (await AddToAsync(verdict, comparer, requireValid, valid)).Skipped is null;
                }
                finally
                {
                    Defined(isChecked ? [] : [table]);
                }
            }
        }, cancellation);
    }

    /// <summary>Compares the stop words of a full-text table, and reports a difference as a defect.</summary>
    /// <param name="verdict">That for the table's rows and definition.</param>
    public async Task<Verdict> AddToAsync(Verdict verdict, LiveComparer comparer, Action requireValid, CancellationToken valid)
    {
        await using var local = new TableReader(node.Agent, valid);
        var comparison = new StopWordComparison(local, table => AskLeaderAsync(node, table, valid), comparer.CatchUpAsync);
        var result = await comparison.AddToAsync(verdict);
        requireValid();
        if (result.Difference is { } found)
        {
            node.ReportDefect(DataDefect.OfStopWords(verdict.Object.FullName(), PlainText.OneLine($"{found.Name} {found.What}")));
        }

        return result;
    }

    /// <summary>Part of a repair: the applier is stopped, and the session writes no binary log.</summary>
    public async Task RebuildAsync(TableReader local, IEnumerable<TableName> tables, CancellationToken valid)
    {
        foreach (var table in tables)
        {
            await StopWords.RebuildAsync(local, table, await LeadersWordsAsync(node, table, valid));
        }
    }

    /// <summary>The leader's words for the tables that this node has yet to rebuild.</summary>
    public static async Task<ImmutableArray<TableStopWords>> LackingAsync(IVerifiedNode node, CancellationToken cancellation)
    {
        var lacking = ImmutableArray.CreateBuilder<TableStopWords>();
        foreach (var table in node.Self?.Defect?.StopWords ?? [])
        {
            lacking.Add(new TableStopWords(table, await LeadersWordsAsync(node, table, cancellation)));
        }

        return lacking.ToImmutable();
    }

    private static async Task<string> LeadersWordsAsync(IVerifiedNode node, TableName table, CancellationToken cancellation) =>
        (await AskLeaderAsync(node, table, cancellation)).StopWords
            ?? throw new RefusedException(RefusalReason.Busy, $"The leader's stop words of {table} could not be read.");

    private static Task<OperatorAnswer> AskLeaderAsync(IVerifiedNode node, TableName table, CancellationToken cancellation)
    {
        var leader = node.View?.Leader ?? throw new RefusedException(RefusalReason.Busy, "The leader is changing.");
        return node.AskAsync(new CompareRequest(0, leader, table.Schema, table.Name, null) { AsksStopWords = true }, cancellation);
    }
}
