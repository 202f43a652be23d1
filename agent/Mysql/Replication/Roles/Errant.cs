using System.Data.Common;
using System.Text.RegularExpressions;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Replication;

/// <summary>An errant transaction: another server wrote it while it was a follower.</summary>
/// <param name="Gtid">Its GTID.</param>
/// <param name="Statement">What it did; null: nothing.</param>
public sealed record ErrantTransaction(string Gtid, string? Statement);

/// <summary>
/// Commits errant transactions of other servers, and lets an applier continue that finds an XA transaction already ended.
/// </summary>
internal static partial class Errant
{
    /// <summary>Returns when each commit was acknowledged.</summary>
    public static async Task<Nothing> ImportAsync(
        DbConnection connection, IEnumerable<ErrantTransaction> errant, bool asLeader, SemaphoreSlim writing)
    {
        if (!asLeader)
        {
            // No replica would acknowledge the commit.
            _ = await Leading.RequireAcknowledgementsAsync(connection, 0);
        }

        foreach (var transaction in errant)
        {
            // A demotion waits for this commit, and none begins after a demotion, because a read-only server would not refuse it.
            await writing.WaitAsync();
            try
            {
                var state = await connection.RowAsync(Statements.SemiSync);
                var leads = !state.Flag("super_read_only");
                if (leads != asLeader)
                {
                    throw new RefusedException(
                        asLeader ? RefusalReason.ReadOnly : RefusalReason.Writable,
                        "Errant transactions were not committed: this server no longer leads, or has begun to lead.");
                }

                await CommitAsync(connection, transaction);
            }
            finally
            {
                _ = writing.Release();
            }
        }

        return default;
    }

    private static async Task CommitAsync(DbConnection connection, ErrantTransaction transaction)
    {
        try
        {
            await connection.ExecuteAsync(Statements.WithGtid(transaction.Gtid, transaction.Statement));
        }
        catch (DbException e) when (MysqlDriver.ErrorNumber(e) == PreparedBranches.UnknownBranch)
        {
            // The XA transaction has ended here too, so only its GTID is missing.
            await connection.ExecuteAsync($"ROLLBACK; {Statements.AutomaticGtids}");
            await connection.ExecuteAsync(Statements.WithGtid(transaction.Gtid, statement: null));
        }
    }

    /// <summary>
    /// False: the XA transaction at which the applier stopped ended differently here. Otherwise its GTID is recorded, and the applier
    /// continues.
    /// </summary>
    /// <param name="endOf">How an XA transaction ended here; null: unknown.</param>
    /// <param name="force">Continue even if it ended differently.</param>
    public static async Task<bool> PassKnownEndAsync(DbConnection connection, Func<string, bool?> endOf, bool force)
    {
        foreach (var row in await connection.QueryAsync(Statements.UnknownBranch))
        {
            var query = Query().Match(row.Text("error_text")).Groups["text"].Value;
            var wanted = XaEnd.Read("", 0, query);
            if (!force && wanted is not null && EndedDifferently(wanted))
            {
                return false;
            }

            if (row.Text("gtid") is { Length: > 0 } gtid)
            {
                await connection.ExecuteAsync(Statements.WithGtid(gtid, statement: null));
            }
        }

        await connection.ExecuteAsync(Statements.StartApplier);
        return true;

        bool EndedDifferently(XaEnd wanted) =>
            endOf(wanted.Branch) is { } committedHere && committedHere != wanted.Commit;
    }

    [GeneratedRegex(@"Query: '(?<text>XA (?:COMMIT|ROLLBACK) .*)'\z")]
    private static partial Regex Query();
}
