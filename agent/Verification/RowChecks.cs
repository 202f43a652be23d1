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
    public Task ContinueAsync(CancellationToken cancellation) =>
        node is { CheckShare: > 0, Self.Defect: null } && link.Leader is { } leader
        && (_ended is not { } ended || Stopwatch.GetElapsedTime(ended) >= Verifier.BetweenPasses)
            ? link.CompareAsync(leader, PassAsync, cancellation)
            : Task.CompletedTask;

    /// <summary>Compares the tables that the leader lists as altered.</summary>
    public async Task ConfirmAsync(CancellationToken cancellation)
    {
        if (node.Self is not { Defect: null } || link.Leader is not { Checks.Altered: var listed } leader
            || listed.RemoveAll(a => ledger.Record.Checks.Confirmed.Contains(a.Id)) is not { IsEmpty: false } open)
        {
            return;
        }

        var pace = new CheckPace(CheckPace.Urgent, TimeProvider.System);
        await link.CompareAsync(leader, async (comparer, requireValid, valid) =>
        {
            comparer.Pause = work => Task.Delay(pace.After(work), valid);
            foreach (var altered in open)
            {
                foreach (var what in await comparer.ObjectsAsync(altered.Table?.Schema, altered.Table?.Name))
                {
                    if (await CompareAsync(comparer, what, requireValid) is { Defect: not null })
                    {
                        return;
                    }
                }

                ledger.UpdateChecks(c => c with { Confirmed = [.. c.Confirmed.Intersect(listed.Select(a => a.Id)), altered.Id] });
            }
        }, cancellation);
    }

    private async Task PassAsync(LiveComparer comparer, Action requireValid, CancellationToken valid)
    {
        var pass = ledger.Record.Rows ?? new RowsPass(DateTimeOffset.UtcNow);
        var left =
            (await comparer.ObjectsAsync(null, null)).RemoveAll(o => pass.Next is { } next && SchemaObject.Order.Compare(o, next) < 0);
        comparer.Position = left.FirstOrDefault() == pass.Next ? pass.Position : null;
        comparer.Pause = work =>
        {
            requireValid();
            ledger.Update(record => record with { Rows = pass with { Position = comparer.Position } });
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

        ledger.Update(record => record with
        {
            Rows = null,
            Checks = record.Checks with
            {
                RowsAt = pass.Skipped is not null || record.Checks.RowsAt > pass.Began ? record.Checks.RowsAt : pass.Began,
                LeftOut = pass.Skipped,
            },
        });
        _ended = Stopwatch.GetTimestamp();
    }

    private async Task<Verdict> CompareAsync(LiveComparer comparer, SchemaObject what, Action requireValid)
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
