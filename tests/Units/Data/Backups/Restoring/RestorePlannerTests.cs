using MySqlHa.Backups;
using Xunit;
using static MySqlHa.Tests.Units.Backups.Restoring.History;

namespace MySqlHa.Tests.Units.Backups.Restoring;

/// <summary>Choosing the base copy and log objects for a restore point. Missing transactions are never skipped.</summary>
public sealed class RestorePlannerTests
{
    private readonly History _history = new();

    [Fact]
    public async Task The_newest_copy_before_the_point_is_used_and_only_the_rest_is_replayed()
    {
        var first = _history.Copy();
        var pieces = new[] { _history.Commit(1, 3), _history.Commit(1, 3) };
        var second = _history.Copy();
        var last = _history.Commit(1, 2);

        var latest = await _history.PlanAsync("latest");
        Assert.Equal((second, _history.Held), (latest.Copy, latest.Transactions));
        Assert.Equal([last], latest.Log.AsEnumerable());
        Assert.Equal(($"{Source(1)}:8", null), (latest.Last?.Gtid, latest.Next));

        var earlier = await _history.PlanAsync($"{Source(1)}:4");
        Assert.Equal((first, Gtids(9, 1, 5).Union(Gtids(1, 1, 4))), (earlier.Copy, earlier.Transactions));
        Assert.Equal(pieces, earlier.Log.AsEnumerable());
        Assert.Equal(($"{Source(1)}:4", $"{Source(1)}:5"), (earlier.Last?.Gtid, earlier.Next?.Gtid));
        Assert.Equal(Gtids(1, 1, 3), (await _history.PlanAsync($"{Source(1)}:4", before: true)).Replayed);
        Assert.Equal(Gtids(1, 1, 3), (await _history.PlanAsync($"{Source(1)}:3")).Replayed);
        Assert.True(latest.NeededBytes > latest.CopyBytes + latest.LogBytes);
    }

    [Fact]
    public async Task A_time_whose_log_was_retired_is_refused_and_never_answered_with_later_data()
    {
        var kept = _history.Copy();
        _history.Delete(_history.Commit(1, 3));
        _ = _history.Copy();
        _ = _history.Commit(1, 3);
        var refused = await Assert.ThrowsAsync<RestoreRefusedException>(() => _history.PlanAsync(new RestorePoint.AtTime(At(1))));
        Assert.Contains($"(--to {kept.Id})", refused.Message, StringComparison.Ordinal);
        Assert.Equal(kept.Copy.Transactions, (await _history.PlanAsync(new RestorePoint.AtCopy(kept.Id))).Transactions);
        Assert.Equal(5 + 3, (await _history.PlanAsync(new RestorePoint.AtTime(At(3)))).Transactions.Count);
        _ = await Assert.ThrowsAsync<RestoreRefusedException>(() => _history.PlanAsync(new RestorePoint.AtCopy(_history.Copy(1).Id)));
    }

    [Fact]
    public async Task Disk_and_memory_do_not_grow_with_the_log()
    {
        _ = _history.Copy();
        var log = _history.Commit(1, 1) with { Length = 45L << 30 };

        Assert.Equal(5000 + (1280L << 20), (await _history.PlanAsync("latest") with { Log = [log] }).NeededBytes);
        Assert.Equal(3L << 30, RestoreRun.PoolFor(7L << 30, 1L << 40, besideProduction: false));
        Assert.Equal(64L << 20, RestoreRun.PoolFor(400L << 20, 1L << 40, besideProduction: true));
    }

    [Fact]
    public async Task A_typed_set_that_skips_a_transaction_is_refused()
    {
        _ = _history.Copy();
        _ = _history.Commit(1, 5);

        Assert.Equal($"{Source(1)}:4", (await _history.PlanAsync($"{Source(9)}:1-5,\n{Source(1)}:1-3")).Next?.Gtid);
        _ = await Assert.ThrowsAsync<RestoreRefusedException>(() => _history.PlanAsync($"{Source(9)}:1-5,{Source(1)}:1:3"));
    }

    [Fact]
    public async Task The_estimate_adds_download_replay_and_server_start()
    {
        _ = _history.Copy();
        _ = _history.Commit(1, 6000);
        var plan = await _history.PlanAsync("latest");
        Assert.Equal(TimeSpan.FromSeconds(60 + 5 + 2 + 10), WithDisk(rate: null));
        Assert.Equal(TimeSpan.FromSeconds(128 + 5 + 2 + 10), WithDisk(plan.CopyBytes / 128.0));

        TimeSpan WithDisk(double? rate) => RestoreEstimate.Of(plan, TimeSpan.FromSeconds(60), TimeSpan.FromSeconds(5), rate);
    }

    [Theory]
    [InlineData(0.5, 0)]
    [InlineData(1, 1)]
    [InlineData(2.999, 2)]
    [InlineData(3, 3)]
    [InlineData(3.5, 3)]
    [InlineData(4, 4)]
    [InlineData(6, 6)]
    public async Task Restoring_to_a_time_includes_everything_committed_by_then(double seconds, long last)
    {
        _ = _history.Copy();
        _ = _history.Commit(1, 3);
        _ = _history.Commit(1, 3);
        var plan = await _history.PlanAsync(new RestorePoint.AtTime(At(seconds)));
        Assert.Equal(last, plan.Replayed.Count);
        Assert.Equal(last == 0 ? null : $"{Source(1)}:{last}", plan.Last?.Gtid);
        Assert.Equal(last == 6 ? null : $"{Source(1)}:{last + 1}", plan.Next?.Gtid);
    }

    [Fact]
    public async Task A_time_after_the_archive_is_refused_with_the_archives_end()
    {
        _ = _history.Copy();
        _ = _history.Commit(1, 3);
        var refused = await Assert.ThrowsAsync<RestoreRefusedException>(() => _history.PlanAsync("2026-03-01T14:00:04Z"));
        Assert.Contains(
            "the archive ends at 2026-03-01T14:00:03Z; restore all of it with --to latest", refused.Message,
                StringComparison.Ordinal);
        Assert.Equal($"{Source(1)}:3", refused.Earlier?.Gtid);
        _history.Seconds = 30;
        _ = _history.Commit(1, 0); // an empty object: the archive is known to be complete up to here
        Assert.Equal(3, (await _history.PlanAsync("2026-03-01T14:00:04Z")).Replayed.Count);
    }

    [Fact]
    public async Task A_new_leaders_slow_clock_hides_no_transaction()
    {
        _ = _history.Copy();
        _ = _history.Commit(1, 5);
        _history.Seconds = 2; // the new leader's clock is three seconds behind
        _ = _history.Commit(2, 5);
        var plan = await _history.PlanAsync(new RestorePoint.AtTime(At(4.5)));
        Assert.Equal(Gtids(1, 1, 4), plan.Replayed);
        Assert.Equal(Gtids(1, 1, 5).Union(Gtids(2, 1, 3)), (await _history.PlanAsync(new RestorePoint.AtTime(At(5)))).Replayed);
    }

    /// <summary>After a failed write, version 0.2.0 continued with later transactions.</summary>
    [Fact]
    public async Task Transactions_that_were_archived_after_later_ones_are_replayed_before_them()
    {
        _ = _history.Copy();
        var first = _history.Commit(1, 3);
        var (four, five, six) = (_history.Next(1), _history.Next(1), _history.Next(1));
        var late = new[] { _history.Add(1, [six]), _history.Add(1, [five]), _history.Add(1, [four]) };
        var last = _history.Commit(1, 1);
        var plan = await _history.PlanAsync("latest");
        Assert.Equal([first.Name, late[2].Name, late[1].Name, late[0].Name, last.Name], plan.Log.Select(o => o.Name));
        Assert.Equal(_history.Held, plan.Transactions);
        Assert.Equal(Gtids(1, 1, 4), (await _history.PlanAsync(new RestorePoint.AtTime(At(4.5)))).Replayed);
        Assert.Equal(Gtids(1, 1, 5), (await _history.PlanAsync(five.Gtid)).Replayed);
        Assert.Equal(Gtids(1, 1, 5), (await _history.PlanAsync(six.Gtid, before: true)).Replayed);
    }

    [Fact]
    public async Task Transactions_that_cannot_be_ordered_by_reordering_objects_are_refused()
    {
        _ = _history.Copy();
        _ = _history.Commit(1, 3);
        var (four, five, six) = (_history.Next(1), _history.Next(1), _history.Next(1));
        _ = _history.Add(1, [five]);
        var mixed = _history.Add(1, [four, six]);
        _ = _history.Commit(1, 1);
        var refused = await Assert.ThrowsAsync<RestoreRefusedException>(() => _history.PlanAsync("latest"));
        Assert.Equal(Gtids(1, 4, 4).Union(Gtids(1, 6, 6)), refused.Missing);
        Assert.Contains($"'{mixed.Name}' cannot be used", refused.Message, StringComparison.Ordinal);
        Assert.Equal(3, (await _history.PlanAsync($"{Source(1)}:3")).Replayed.Count);
    }

    [Fact]
    public async Task A_missing_part_of_a_large_transaction_is_noticed()
    {
        _ = _history.Copy();
        _ = _history.Commit(1, 3);
        _ = _history.CommitLarge(1, 3, left: 1);
        var refused = await Assert.ThrowsAsync<RestoreRefusedException>(() => _history.PlanAsync("latest"));
        Assert.Equal(Gtids(1, 4, 4), refused.Missing);
    }

    [Fact]
    public async Task A_missing_object_is_reported_with_its_transactions_and_the_nearest_points()
    {
        _ = _history.Copy();
        _ = _history.Commit(1, 3);
        var gone = _history.Commit(1, 3);
        _ = _history.Commit(1, 3);
        _history.Delete(gone);

        var refused = await Assert.ThrowsAsync<RestoreRefusedException>(() => _history.PlanAsync("latest"));
        Assert.Equal(Gtids(1, 4, 6), refused.Missing);
        Assert.Contains(
            $"3 transactions are in no object of the archive: {Source(1)}:4-6. There is no log/0000000001/0000000002. The nearest moment"
                + $" that can be restored is right after {Source(1)}:3, committed at 2026-03-01T14:00:03Z (--to {Source(1)}:3)",
            refused.Message, StringComparison.Ordinal);
        foreach (var lost in (string[])[$"{Source(1)}:5", "2026-03-01T14:00:04.5Z", "2026-03-01T14:00:08Z"])
        {
            Assert.Equal(
                $"{Source(1)}:3", (await Assert.ThrowsAsync<RestoreRefusedException>(() => _history.PlanAsync(lost))).Earlier?.Gtid);
        }

        // The previous object is complete up to its end time, so that time can still be restored.
        Assert.Equal(3, (await _history.PlanAsync("2026-03-01T14:00:03Z")).Replayed.Count);

        _ = _history.Copy();
        _ = _history.Commit(1, 2);
        Assert.Equal(Gtids(1, 10, 11), (await _history.PlanAsync("latest")).Replayed);
        Assert.Equal(
            $"{Source(1)}:9", (await Assert.ThrowsAsync<RestoreRefusedException>(() => _history.PlanAsync($"{Source(1)}:5"))).Later?.Gtid);
    }

    [Fact]
    public async Task A_damaged_last_object_is_not_mistaken_for_the_end_of_the_archive()
    {
        _ = _history.Copy();
        _ = _history.Commit(1, 3);
        var last = _history.Commit(1, 1);
        _history.Damage(last);
        var refused = await Assert.ThrowsAsync<RestoreRefusedException>(() => _history.PlanAsync("latest"));
        Assert.Contains($"the end of the archive cannot be used: '{last.Name}' is cut", refused.Message, StringComparison.Ordinal);
        Assert.Equal($"{Source(1)}:3", refused.Earlier?.Gtid);
        Assert.Equal([$"'{last.Name}' is cut"], (await _history.PlanAsync($"{Source(1)}:3")).Notes.AsEnumerable());
    }

    [Fact]
    public async Task If_the_newest_objects_are_missing_the_plan_reports_where_the_archive_ends()
    {
        _ = _history.Copy();
        _ = _history.Commit(1, 3);
        var lost = _history.Commit(1, 3);
        _history.Delete(lost);
        var plan = await _history.PlanAsync("latest");
        Assert.Equal((At(3), $"{Source(1)}:3"), (plan.ArchiveEnds, plan.Last?.Gtid));

        // A newer copy holds more than the remaining log.
        var copy = _history.Copy();
        plan = await _history.PlanAsync("latest");
        Assert.Equal((copy, copy.Copy.Transactions), (plan.Copy, plan.Transactions));
        Assert.Contains(
            "the archived log ends at 2026-03-01T14:00:03Z, before this base copy", Assert.Single(plan.Notes), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_incomplete_copy_is_skipped_or_reported_if_there_is_no_other()
    {
        var whole = _history.Copy();
        _ = _history.Commit(1, 3);
        _ = _history.Copy(1);
        _ = _history.Commit(1, 1);
        var plan = await _history.PlanAsync("latest");
        Assert.Equal((whole, 4), (plan.Copy, plan.Replayed.Count));
        Assert.Equal(["The base copy copy-1 cannot be used: base/copy-1/00000001 is missing or damaged"], plan.Notes.AsEnumerable());

        var broken = new History();
        _ = broken.Copy(0, 1);
        _ = broken.Commit(1, 1);
        var refused = await Assert.ThrowsAsync<RestoreRefusedException>(() => broken.PlanAsync("latest"));
        Assert.Contains(
            "base/copy-0/00000000 and 1 more parts are missing or damaged. No other moment", refused.Message, StringComparison.Ordinal);
        Assert.Contains(
            "there is no base copy", (await Assert.ThrowsAsync<RestoreRefusedException>(() => new History().PlanAsync("latest"))).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Undone_transactions_are_restored_only_for_points_before_the_undo()
    {
        _ = _history.Copy();
        _ = _history.Commit(1, 5);
        var newer = _history.Copy(); // holds transactions that are discarded later
        _ = _history.Commit(2, 2, undone: Gtids(1, 4, 5));
        var latest = await _history.PlanAsync("latest");
        Assert.NotEqual(newer, latest.Copy);
        Assert.Equal(Gtids(1, 1, 3).Union(Gtids(2, 1, 2)), latest.Replayed);
        Assert.Equal(Gtids(1, 1, 5).Union(Gtids(9, 1, 5)), (await _history.PlanAsync("2026-03-01T14:00:05.5Z")).Transactions);
        var before = await _history.PlanAsync($"{Source(1)}:5");
        Assert.Equal((newer, 0), (before.Copy, before.Replayed.Count));
        Assert.Contains($"discarded {Source(1)}:5 later", Assert.Single(before.Notes), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_late_object_of_the_previous_leader_is_harmless()
    {
        _ = _history.Copy();
        _ = _history.Commit(1, 3);
        var archived = _history.Held;
        var late = _history.Commit(1, 2);
        _history.Held = archived; // the new leader read the archive before the late object arrived, and archives it again
        _ = _history.Add(2, [.. _history.TransactionsOf(late), _history.Next(2)]);
        _ = _history.Commit(2, 1);
        List<(string, long)> wanted = [("latest", 7), ($"{Source(1)}:4", 4), ($"{Source(2)}:1", 6), ("2026-03-01T14:00:05Z", 5)];
        foreach (var (point, count) in wanted)
        {
            Assert.Equal((point, count), (point, (await _history.PlanAsync(point)).Replayed.Count));
        }

        _history.Delete(late);
        Assert.Equal(7, (await _history.PlanAsync("latest")).Replayed.Count);
    }

    [Fact]
    public async Task A_transaction_that_spans_several_objects_needs_them_all()
    {
        _ = _history.Copy();
        var before = _history.Commit(1, 1);
        var parts = _history.CommitLarge(1, 3);
        var after = _history.Commit(1, 1);
        Assert.Equal([before, .. parts, after], (await _history.PlanAsync("latest")).Log.AsEnumerable());
        Assert.Equal([before, .. parts], (await _history.PlanAsync($"{Source(1)}:2")).Log.AsEnumerable());
        Assert.Equal([before], (await _history.PlanAsync($"{Source(1)}:2", before: true)).Log.AsEnumerable());

        foreach (var part in parts)
        {
            var history = _history.Without(part);
            var refused = await Assert.ThrowsAsync<RestoreRefusedException>(() => history.PlanAsync("latest"));
            Assert.Equal((Gtids(1, 2, 2), $"{Source(1)}:1"), (refused.Missing, refused.Earlier?.Gtid));
            Assert.Contains($"There is no {part.Name}", refused.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task An_unarchived_transaction_is_refused_with_the_reason()
    {
        _ = _history.Copy();
        _ = _history.Commit(1, 3);
        List<(string, string)> wanted = [($"{Source(9)}:5", "is older than the archived log"), ($"{Source(5)}:1", "is not in the archive")];
        foreach (var (one, why) in wanted)
        {
            var refused = await Assert.ThrowsAsync<RestoreRefusedException>(() => _history.PlanAsync(one));
            Assert.Contains($"{one} {why}", refused.Message, StringComparison.Ordinal);
        }
    }
}
