using System.Collections.Immutable;
using System.Diagnostics;
using MySqlHa.Model;
using MySqlHa.Tables;

namespace MySqlHa.Verification;

/// <summary>On a follower: compares all objects with the leader's, again and again, and altered tables at once.</summary>
internal sealed class RowChecks(IVerifiedNode node, LeaderConnection link, CheckLedger ledger, StopWordChecks stopWords)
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

    /// <summary>Compares the tables that the leader lists as altered, until none is left or one differs.</summary>
    public async Task ConfirmAsync(CancellationToken cancellation)
    {
        if (node.Self is { Defect: null or { OnlyStopWords: true } } && link.Leader is { } leader && Open().Any())
        {
            await link.CompareAsync(leader, ConfirmOpenAsync, cancellation);
        }
    }

    private ImmutableArray<AlteredTable> Listed() => link.Leader?.Checks?.Altered ?? [];

    private IEnumerable<AlteredTable> Open() => Listed().Where(altered =>
        !altered.Undecided && !altered.IsComparedBy(node.Self?.ServerUuid) && !ledger.Record.Checks.Confirmed.Contains(altered.Id));

    private async Task ConfirmOpenAsync(LiveComparer comparer, Action requireValid, CancellationToken valid)
    {
        var pace = new CheckPace(CheckPace.Urgent, TimeProvider.System);
        while (Open().FirstOrDefault() is { } altered)
        {
            var begun = ledger.Record.Altered is { } saved && saved.Id == altered.Id ? saved.Pass : new RowsPass(DateTimeOffset.UtcNow);
            var objects = altered.OnlyForeignKeys
                ? await comparer.WithOtherForeignKeysAsync()
                : await comparer.ObjectsAsync(altered.Table?.Schema, altered.Table?.Name);
            var pass = await ResumeAsync(comparer, objects, begun, requireValid, (reached, work) =>
            {
                ledger.Update(record => record with { Altered = new AlteredPass(altered.Id, reached) });
                var isWanted = Listed().Any(listed => listed.Id == altered.Id);
                if (!isWanted)
                {
                    throw new OperationCanceledException();
                }

                return Task.Delay(pace.After(work), valid);
            }, valid);
            if (pass is null)
            {
                return;
            }

            var listedIds = Listed().Select(listed => listed.Id);
            ledger.Update(record => record with
            {
                Altered = null,
                Checks = record.Checks with { Confirmed = [.. record.Checks.Confirmed.Intersect(listedIds), altered.Id] },
            });
        }
    }

    private async Task PassAsync(LiveComparer comparer, Action requireValid, CancellationToken valid)
    {
        var begun = ledger.Record.Rows ?? new RowsPass(DateTimeOffset.UtcNow);
        var strain = new ClientStrain(() => node.View, TimeProvider.System) { LoadsLeader = true };
        var pass = await ResumeAsync(comparer, await comparer.ObjectsAsync(null, null), begun, requireValid, (reached, work) =>
        {
            ledger.Update(record => record with { Rows = reached });
            return Task.Delay(_pace.After(work, CheckSchedule.NeededShare(node, begun.Began, strain)), valid);
        }, valid);
        if (pass is not null)
        {
            ledger.Update(record => record with { Rows = null, Checks = After(pass, record.Checks) });
            _ended = Stopwatch.GetTimestamp();
        }
    }

    /// <summary>Returns the complete pass; null: an object differs, and the pass goes on with it after the repair.</summary>
    /// <param name="pause">Gets the position after each step, and the time for which the servers worked.</param>
    private async Task<RowsPass?> ResumeAsync(
        LiveComparer comparer, ImmutableArray<SchemaObject> left, RowsPass pass, Action requireValid,
        Func<RowsPass, TimeSpan, Task> pause, CancellationToken valid)
    {
        if (pass.Next is { } next)
        {
            left = left.RemoveAll(o => SchemaObject.Order.Compare(o, next) < 0);
        }

        comparer.Position = left.FirstOrDefault() == pass.Next ? pass.Position : null;
        comparer.Pause = work =>
        {
            requireValid();
            return pause(pass with { Position = comparer.Position }, work);
        };
        await using var local = new TableReader(node.Agent, valid);
        var only = left is [var one] ? one : null;
        var fullText = (await StopWords.TablesAsync(local, only?.Schema, only?.Name)).Select(SchemaObject.Of).ToHashSet();
        foreach (var what in left)
        {
            pass = pass with { Next = what };
            var verdict = await CompareAsync(comparer, what, requireValid);
            if (verdict.Defect is not null)
            {
                return null;
            }

            if (verdict.Skipped is null && fullText.Contains(what))
            {
                verdict = await stopWords.AddToAsync(verdict, comparer, requireValid, valid);
            }

            pass = pass with { Skipped = pass.Skipped ?? verdict.WhyNotCompared };
        }

        return pass;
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
