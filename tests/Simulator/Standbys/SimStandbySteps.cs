using MySqlHa.Core;
using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>
/// The steps of one leader beside one primary, as in <c>StandbySteps</c>. Each yields the names of the points at which time passes.
/// </summary>
internal sealed class SimStandbySteps(SimRegion region, SimNode node, PrimaryTerm turn)
{
    private readonly (long Agent, long Mysqld) _lives = (node.AgentLife, node.Mysqld.Life);
    private StandbyResult _result = new();
    private SimArchiveFeed? _feed;
    private bool _isCopying;
    private StagedCopy? _copy;

    public bool IsCancelled { get; set; }

    private bool IsOver => IsCancelled || _lives != (node.AgentLife, Mysqld.Life) || !Mysqld.Running;
    private World World => region.World;
    private SimMysqld Mysqld => node.Mysqld;
    private SimBackups Primary => region.Bucket.RegionOf(turn.Primary).Backups;

    private StandbyResult Followed =>
        new() { Applied = _feed!.Applied, Break = _feed.Break, Problem = _feed.Problem, Login = Login, Progress = Difference };

    private StandbyProgress? Difference =>
        region.LacksSetting ? new() { Standbys = [new StandbyStatus(region.Id) { Risk = "it lacks a setting" }] } : null;

    /// <summary>A primary sends it when it knows of the standby.</summary>
    private InheritedLogin? Login => region.Bucket.RegionOf(turn.Primary).Record is null ? null : new InheritedLogin("", "sealed");

    public bool AreFor(PrimaryTerm other) => !IsOver && (other.Generation, other.Primary) == (turn.Generation, turn.Primary);

    public void Run(RunStandbyStep step)
    {
        _result = new StandbyResult();
        var points = step.Step switch
        {
            StandbyStep.Watch or StandbyStep.Finish => [],
            StandbyStep.Close => Close(),
            StandbyStep.FindLostWrites => Count(step.Turn.Promotion!),
            StandbyStep.Copy => Copy(step.Record),
            StandbyStep.Follow => Follow(step.Record),
            StandbyStep.CatchUp => Follow(step.Record).Concat(ApplyAll(stops: false, seconds: 2)),
            StandbyStep.Drain => Drain(step.Record),
            _ => throw new InvalidOperationException($"{step.Step} has no model; add one"),
        };
        Continue(step, points.Prepend("begun").GetEnumerator(), "");
    }

    private void Continue(RunStandbyStep step, IEnumerator<string> points, string last) => World.After(
        World.Random.Next(500, 10_000),
        () => node.WhenAwake(SimProcess.Mysqld, () => node.WhenAwake(SimProcess.Agent, () => Advance(step, points, last))));

    private void Advance(RunStandbyStep step, IEnumerator<string> points, string last)
    {
        var goesOn = !IsOver && _result is not { Problem: not null, Applied: null } && points.MoveNext();
        var point = goesOn ? points.Current : "ended";
        var fails = IsOver || (point != last && !World.Healed && World.Random.NextDouble() < World.Weights.EffectFailure);
        if (goesOn && !fails)
        {
            Continue(step, points, point);
        }
        else
        {
            var result = fails ? new StandbyResult { Problem = "the step was interrupted" } : _result;
            node.StepIf(_lives.Agent, new EffectDone(step.Id, step.Returns(result)));
        }

        if (point != last && !fails)
        {
            region.Reach(node, $"{step.Step}: {point}");
        }
    }

    /// <summary>After the time limit the step ends with a problem.</summary>
    private IEnumerable<string> Await(string point, double seconds, Func<bool> isDone)
    {
        var end = World.Now + TimeSpan.FromSeconds(seconds);
        do
        {
            _result = World.Now < end ? _result : new StandbyResult { Problem = $"'{point}' took too long" };
            yield return point;
        }
        while (!isDone());
    }

    private static IEnumerable<string> Do(string point, Action action)
    {
        yield return point;
        action();
    }

    private IEnumerable<string> CloseCluster() => Await("read_only", 1, () =>
    {
        var isQuiet = Mysqld is { WaitingSessions: 0, StatementSince: null };
        if (isQuiet)
        {
            Mysqld.CloseForClients();
            Mysqld.StopEvents();
        }

        return isQuiet;
    });

    private IEnumerable<string> RemoveChannel() => Await("remove the channel", 5, () =>
    {
        _feed?.HasEnded = true;
        return Mysqld.Channel.Remove();
    });

    private IEnumerable<string> ReadOwnPosition() => Do("own position", () => _result = _result with
    {
        Own = new ArchivePosition(Script.EpochOn(node), region.Backups.EndOn(node)?.Number ?? 0, Mysqld.Executed, region.Clock),
    });

    private IEnumerable<string> Close() => CloseCluster().Concat(ReadOwnPosition()).Concat(Await("archive", 3, () =>
    {
        region.Backups.Archive(node);
        return region.Backups.EndOn(node)?.Transactions.Contains(_result.Own!.Transactions) == true;
    }));

    private IEnumerable<string> Count(Promotion promotion) => CloseCluster().Concat(ReadOwnPosition()).Concat(Do("search", () =>
    {
        var theirs = promotion.Start.Transactions.Union(promotion.Applied?.Transactions ?? GtidSet.Empty);
        var markers = World.Mutation.Effects.CountsMarkersAsLost ? []
            : Mysqld.Binlog.Where(transaction => !region.Bucket.Checkers.IsOfClient(transaction.Content));
        var lost = markers.Aggregate(_result.Own!.Transactions.Minus(theirs), (rest, marker) => rest.Minus(marker.Gtid));
        _result = _result with { Lost = new LostWrites(lost) };
    }));

    private IEnumerable<string> Copy(StandbyRecord record) => (_isCopying ? [] : RemoveChannel()).Concat(Do("look", () =>
    {
        if (!_isCopying)
        {
            (_isCopying, _feed) = (true, null);
            Restore();
        }

        _result = new StandbyResult { Staged = _copy, Applied = record.Position, Problem = record.CopyCause };
    }));

    private void Restore()
    {
        var position = region.Access.IsCut || Primary.IsUnreadable ? null : Primary.Restore();
        World.After(World.Random.Next(300_000, 1_500_000), () => node.WhenAwake(SimProcess.Agent, () =>
        {
            if (!IsOver && position is not null)
            {
                _copy = region.Copies.Stage(node, position);
            }
            else if (!IsOver)
            {
                Restore();
            }
        }));
    }

    private IEnumerable<string> Follow(StandbyRecord record)
    {
        _feed?.Confirm();
        if (_feed is null or { IsOver: true, Break: null })
        {
            foreach (var point in RemoveChannel().Append("create the channel"))
            {
                yield return point;
            }

            _feed = new SimArchiveFeed(region, node, Primary, _feed?.Applied ?? record.Position!);
            _feed.Start();
        }

        _result = Followed;
    }

    private IEnumerable<string> ApplyAll(bool stops, double seconds)
    {
        var (feed, before, end) = (_feed!, _feed!.Applied, World.Now + TimeSpan.FromSeconds(seconds));
        feed.SeekEnd(stops);
        while (!feed.IsOver && !feed.HasReachedEnd && World.Now < end)
        {
            yield return "apply";
            feed.Confirm();
        }

        var isWorking = !feed.IsOver && (!feed.IsAllApplied || feed.Applied != before);
        var isUnexplained = feed is { IsOver: true, Problem: null, Break: null };
        _result = feed.HasReachedEnd ? Followed
            : isWorking || isUnexplained ? Followed with { IsBehind = true }
            : Followed with { Problem = SimRegion.NoAnswer };
    }

    private IEnumerable<string> Drain(StandbyRecord record)
    {
        foreach (var point in record.Phase == StandbyPhase.Following ? Follow(record).Concat(ApplyAll(stops: true, seconds: 5)) : [])
        {
            yield return point;
        }

        foreach (var point in _result.IsBehind ? [] : RemoveChannel().Concat(ReadOwnPosition()))
        {
            yield return point;
        }
    }
}
