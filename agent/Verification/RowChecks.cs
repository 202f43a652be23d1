using System.Diagnostics;
using MySqlHa.Model;
using MySqlHa.Tables;

namespace MySqlHa.Verification;

/// <summary>On a follower: compares all objects with the leader's, again and again, and altered tables at once.</summary>
internal sealed class RowChecks(IVerifiedNode node, LeaderLink link, CheckLedger ledger)
{
    private readonly CheckPace _pace = new(node.CheckShare, TimeProvider.System);
    private long? _ended;

    /// <summary>Goes on with the pass, until it is complete or finds a difference.</summary>
    public async Task ContinueAsync(CancellationToken cancellation)
    {
        var isDue = _ended is not { } ended
            || Stopwatch.GetElapsedTime(ended) >= Verifier.BetweenPasses;
        if (isDue && node is { CheckShare: > 0, Self.Defect: null } && link.Leader is { } leader)
        {
            await link.CompareAsync(leader, PassAsync, cancellation);
        }
    }

    /// <summary>Compares the tables that the leader lists as altered.</summary>
    public async Task ConfirmAsync(CancellationToken cancellation)
    {
        if (node.Self is not { Defect: null } || link.Leader is not { Checks: { } checks } leader)
        {
            return;
        }

        var listedIds = checks.Altered.Select(a => a.Id);
        var open = checks.Altered.RemoveAll(a => ledger.Record.Checks.Confirmed.Contains(a.Id));
        if (open.IsEmpty)
        {
            return;
        }

        var pace = new CheckPace(CheckPace.Urgent, TimeProvider.System);
        await link.CompareAsync(leader, async (comparer, requireValid, valid) =>
        {
            comparer.Pause = work => Task.Delay(pace.After(work), valid);
            foreach (var altered in open)
            {
                var table = altered.Table;
                foreach (var what in await comparer.ObjectsAsync(table?.Schema, table?.Name))
                {
                    var verdict = await CompareAsync(comparer, what, requireValid);
                    if (verdict.Defect is not null)
                    {
                        return;
                    }
                }

                ledger.UpdateChecks(c =>
                    c with { Confirmed = [.. c.Confirmed.Intersect(listedIds), altered.Id] });
            }
        }, cancellation);
    }

    private async Task PassAsync(
        LiveComparer comparer, Action requireValid, CancellationToken valid)
    {
        var pass = ledger.Record.Rows ?? new RowsPass(DateTimeOffset.UtcNow);
        var left = await comparer.ObjectsAsync(null, null);
        if (pass.Next is { } next)
        {
            left = left.RemoveAll(o => SchemaObject.Order.Compare(o, next) < 0);
        }

        comparer.Position = left.FirstOrDefault() == pass.Next ? pass.Position : null;
        comparer.Pause = work =>
        {
            requireValid();
            ledger.Update(record =>
                record with { Rows = pass with { Position = comparer.Position } });
            return Task.Delay(_pace.After(work), valid);
        };
        foreach (var what in left)
        {
            pass = pass with { Next = what };
            var verdict = await CompareAsync(comparer, what, requireValid);
            if (verdict.Defect is not null)
            {
                return; // the pass goes on with this object after the repair
            }

            pass = pass with { Skipped = pass.Skipped ?? verdict.WhyNotCompared };
        }

        ledger.Update(record => record with { Rows = null, Checks = After(pass, record.Checks) });
        _ended = Stopwatch.GetTimestamp();
    }

    private static DataChecks After(RowsPass pass, DataChecks checks)
    {
        // A comparison that an operator requested may be newer than this pass.
        var keepsTime = pass.Skipped is not null || checks.RowsAt > pass.Began;
        var verifiedAt = keepsTime ? checks.RowsAt : pass.Began;
        return checks with { RowsAt = verifiedAt, LeftOut = pass.Skipped };
    }

    private async Task<Verdict> CompareAsync(
        LiveComparer comparer, SchemaObject what, Action requireValid)
    {
        var verdict = await comparer.CompareAsync(what);
        requireValid();
        if (verdict.Defect is { } defect)
        {
            node.ReportDefect(defect);
        }
        else if (verdict.WhyNotCompared is { } why)
        {
            ledger.UpdateChecks(checks => checks with { LeftOut = why });
        }

        return verdict;
    }
}
