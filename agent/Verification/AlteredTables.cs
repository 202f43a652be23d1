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
            if (node.View is not { Leader: { } leader } view || node.Self is not { Mysqld: MysqldState.Running })
            {
                _log = node.Self is { Mysqld: MysqldState.Running } ? _log : null;
                return;
            }

            if (_log is null || leader != view.Self)
            {
                (_log ??= new DefinitionLog(node.MysqldDirectory)).SkipToEnd();
            }

            var statements = leader == view.Self ? _log.ReadNew(cancellation) : [];
            _definedAt = statements.Count > 0 ? Stopwatch.GetTimestamp() : _definedAt;
            var others = view.Members.Where(m => m.Id != view.Self && m.IsMember());
            var listed = statements.Aggregate(ledger.Record.Checks.Altered, With)
                .RemoveAll(a => leader != view.Self || others.All(m => m.Checks?.Confirmed.Contains(a.Id) == true));
            ledger.UpdateChecks(checks => listed.SequenceEqual(checks.Altered) ? checks : checks with { Altered = listed });
        }
    }

    public async Task NameTablesWithoutKeyAsync(CancellationToken cancellation)
    {
        if (node.Self is not { Role: MemberRole.Leader } || _definedAt is not { } at || Stopwatch.GetElapsedTime(at) < Quiet)
        {
            return;
        }

        _definedAt = null;
        await using var server = new TableReader(node.Agent, cancellation);
        if (_withoutKey.Among((await server.UseAsync(UserSchemas.WithoutKeyAsync)).Select(t => t.ToString())) is { } tables)
        {
            node.ReportEvent(new Reason("no-key", KeyAdvice.For(tables)));
        }
    }

    internal static ImmutableArray<AlteredTable> With(ImmutableArray<AlteredTable> listed, TableStatement statement)
    {
        // A table that is not compared yet may get another name.
        var tables = statement.ComputesRows ? statement.Tables : listed.IsEmpty ? [] : statement.NewNames;
        var isNameUnknown = tables.Any(table => $"{table}".Contains(SqlDialect.Undecoded));
        var all = listed.RemoveAll(a => a.Table is { } table && tables.Contains(table))
            .AddRange(tables.Where(t => UserSchemas.Include(t.Schema)).Select(t => new AlteredTable(Random.Shared.Next(), t)));
        return isNameUnknown || all.Length > MaxListed ? [new AlteredTable(Random.Shared.Next())] : all;
    }
}
