using System.Collections.Immutable;
using System.Diagnostics;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.SqlText;
using MySqlHa.Supervision;
using MySqlHa.Tables;

namespace MySqlHa.Verification;

/// <summary>On the leader: lists tables whose rows each server has computed by itself, and names tables without a key.</summary>
internal sealed class AlteredTables(IVerifiedNode node, CheckLedger ledger)
{
    /// <summary>With more, followers compare all tables. The list is in every report.</summary>
    private const int MaxListed = 32;

    /// <summary>A dump may add its keys at the end, so tables are named only after DDL has paused for this time.</summary>
    private static readonly TimeSpan Quiet = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private readonly NewNames _withoutKey = new();
    private DefinitionLog? _log;
    private long? _definedAt = Stopwatch.GetTimestamp();

    /// <summary>Reads the new statements, and drops tables that all other members have compared. Thread-safe.</summary>
    public void Update(CancellationToken cancellation)
    {
        lock (_gate)
        {
            if (node.Self is not { Mysqld: MysqldState.Running })
            {
                _log = null;
                return;
            }

            if (node.View is not { Leader: { } leader } view)
            {
                return;
            }

            var leads = leader == view.Self;
            if (_log is null || !leads)
            {
                _log ??= new DefinitionLog(node.MysqldDirectory);
                _log.SkipToEnd();
            }

            var statements = leads ? _log.ReadNew(cancellation) : [];
            if (statements.Count > 0)
            {
                _definedAt = Stopwatch.GetTimestamp();
            }

            var listed = statements.Aggregate(ledger.Record.Checks.Altered, With)
                .RemoveAll(altered => !leads || IsConfirmedByAll(view, altered));
            ledger.UpdateChecks(checks =>
                listed.SequenceEqual(checks.Altered) ? checks : checks with { Altered = listed });
        }
    }

    public async Task NameTablesWithoutKeyAsync(CancellationToken cancellation)
    {
        var ddlHasPaused = _definedAt is { } at && Stopwatch.GetElapsedTime(at) >= Quiet;
        if (node.Self is not { Role: MemberRole.Leader } || !ddlHasPaused)
        {
            return;
        }

        _definedAt = null;
        await using var server = new TableReader(node.Agent, cancellation);
        var withoutKey = await server.UseAsync(UserSchemas.WithoutKeyAsync);
        var tables = _withoutKey.Among(withoutKey.Select(t => t.ToString()));
        if (tables is not null)
        {
            node.ReportEvent(new Reason("no-key", KeyAdvice.For(tables)));
        }
    }

    internal static ImmutableArray<AlteredTable> With(
        ImmutableArray<AlteredTable> listed, TableStatement statement)
    {
        // A table that is not compared yet may get another name.
        var renamed = listed.IsEmpty ? [] : statement.NewNames;
        var tables = statement.ComputesRows ? statement.Tables : renamed;
        var isNameUnknown = tables.Any(table => $"{table}".Contains(SqlDialect.Undecoded));
        var all = listed.RemoveAll(a => a.Table is { } table && tables.Contains(table));
        foreach (var table in tables.Where(t => UserSchemas.Include(t.Schema)))
        {
            all = all.Add(new AlteredTable(Random.Shared.Next(), table));
        }

        var comparesEverything = isNameUnknown || all.Length > MaxListed;
        return comparesEverything ? [new AlteredTable(Random.Shared.Next())] : all;
    }

    private static bool IsConfirmedByAll(ClusterView view, AlteredTable altered) => view.Members
        .Where(m => m.Id != view.Self && m.IsMember())
        .All(m => m.Checks?.Confirmed.Contains(altered.Id) == true);
}
