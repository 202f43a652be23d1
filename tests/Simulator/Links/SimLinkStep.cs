using MySqlHa.Core;
using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>One <see cref="RunLinkStep"/> as a series of statements. A statement that was sent runs even if its agent has died.</summary>
internal sealed class SimLinkStep(World world, SimNode node, SimLink.SimTenure tenure, RunLinkStep step)
{
    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(1.5);
    private readonly (long Agent, long Mysqld) _lives = (node.AgentLife, node.Mysqld.Life);
    private LinkRecord? _result;

    private SimSource Source => world.Link!.Source;
    private SimMysqld Mysqld => node.Mysqld;
    private LinkRecord Link => step.Link!;
    private bool IsFollowing => Mysqld.Channel.Runs && tenure.Started == Link.Position!.Uuid;

    public void Begin() => Send(Statements(), 0);

    private Statement[] Statements() => step.Step switch
    {
        LinkStep.Enrol => [Require("is empty", () => step.Link?.Position is null), .. Lock(), Return(() => new(SimSource.Address))],
        LinkStep.Close => [.. CloseCluster(), Return(() => Link)],
        LinkStep.Copy => [.. Lock(), StopFollowing(), RemoveChannel(), Return(Copy)],
        LinkStep.Follow => [Here("end the copy", () => tenure.Copy = null), .. StopWayBack(), .. Follow()],
        LinkStep.PrepareSwitch =>
        [
            Require("follows", () => IsFollowing && Source.IsReachable), .. Lock(), There("try the way back", FollowCluster),
            StopFollowing(),
            Return(() => Link with { Locks = new SourceLocks(["app"], ["nightly"]), Shared = step.Request!.Force ? null : GtidSet.Empty }),
        ],
        LinkStep.DrainSource =>
        [
            .. Lock(), There("disable events", () => Source.RunsEvents = false), There("lock accounts", () => Source.SetLocked(true)),
            There("kill sessions", Source.KillSessions),
            .. WaitFor(() => Source.Log.Count, end => Mysqld.Channel.Reached(Link.Position!).Offset >= end),
            Return(() => Link with { Shared = Link.Shared is null ? null : Mysqld.Executed }),
        ],
        LinkStep.Lead => Link.Shared is null ? [RemoveChannel()] : [RemoveChannel(), .. Lock(), There("follow", FollowCluster)],
        LinkStep.PrepareBack =>
            [Require("is followed", () => Source is { Follows: not null, IsReachable: true }), Return(() => Link)],
        LinkStep.DrainCluster =>
        [
            .. CloseCluster(), .. WaitFor(() => Mysqld.Executed, all => Source.IsReachable && Source.Replicated.Contains(all)),
            Return(() => Link with { Position = tenure.NewPosition(Source.Log.Count) }),
        ],
        LinkStep.UnlockSource =>
        [
            .. Lock(), There("unlock accounts", () => Source.SetLocked(false)), There("enable events", () => Source.RunsEvents = true),
            Return(() => Link),
        ],
        LinkStep.End => [Here("end the copy", () => tenure.Copy = null), RemoveChannel(), .. StopWayBack(), Return(() => Link)],
        _ => throw new InvalidOperationException($"{step.Step} has no model; add one"),
    };

    private LinkRecord? Copy()
    {
        if (tenure.Copy is not { Run.Succeeded: not false } copy || copy.Revision != Link.Revision)
        {
            tenure.Copy = (Link.Revision, new SimCopy(world, Mysqld, () => !tenure.IsOver && tenure.Copy?.Revision == Link.Revision));
            return null;
        }

        return copy.Run.Succeeded is null ? null : Link with { Position = tenure.NewPosition(copy.Run.Offset) };
    }

    private Statement[] Follow()
    {
        var position = Link.Position!;
        if (IsFollowing)
        {
            return [Return(() => world.Random.Next(4) == 0 ? Link with { Position = Mysqld.Channel.Reached(position) } : null)];
        }

        return tenure.Prepared == position.Uuid ? [Here("create the channel", Create)] : [RemoveChannel(), Return(Prepare)];

        void Create()
        {
            (tenure.Prepared, tenure.Started) = (null, position.Uuid);
            Mysqld.Channel.Start(position);
        }

        LinkRecord Prepare()
        {
            var next = tenure.NewPosition(Mysqld.Channel.Reached(position).Offset);
            tenure.Prepared = next.Uuid;
            return Link with { Position = next };
        }
    }

    private void FollowCluster() =>
        Source.Follows = world.Nodes.Count == 1 ? node : world.Nodes.FirstOrDefault(n => Script.Follows(n, node));

    private Statement[] CloseCluster() =>
    [
        Here("read_only", Mysqld.CloseForClients),
        new("last commits", () => Mysqld is { WaitingSessions: 0, StatementSince: null }, Waits: true),
        Here("stop events", Mysqld.StopEvents),
    ];

    private Statement[] StopWayBack() => Source.Follows is null ? [] : [.. Lock(), StopFollowing()];

    private Statement StopFollowing() => There("stop following", () => Source.Follows = null);

    private Statement RemoveChannel() => new("remove the channel", Mysqld.Channel.Remove, Waits: true);

    private Statement[] Lock() =>
    [
        new("named lock", () => Do(Source.IsReachable, () => Source.LockHolder = this), IsLocal: false),
        new("lease", () => node.LocalNow < node.LeaseUntil || world.Mutation.Effects.ChangesSourceWithoutLease, IsLocal: false),
    ];

    private static Statement[] WaitFor<T>(Func<T> read, Func<T, bool> isReached)
    {
        T end = default!;
        return [Here("read the end", () => end = read()), new("catch up", () => isReached(end), Waits: true)];
    }

    private Statement There(string name, Action action) => new(
        name, () => Do(Source.IsReachable && (Source.LockHolder == this || world.Mutation.Effects.ChangesSourceWithoutLock), action),
        IsLocal: false);

    private Statement Return(Func<LinkRecord?> record) => Here("record", () => _result = record());

    private static Statement Here(string name, Action action) => new(name, () => Do(true, action));

    private static Statement Require(string name, Func<bool> holds) => new(name, holds);

    private static bool Do(bool isPossible, Action action)
    {
        if (isPossible)
        {
            action();
        }

        return isPossible;
    }

    private void Send(Statement[] all, int index) => world.After(world.Random.Next(50, 500), () => node.WhenAwake(SimProcess.Agent, () =>
    {
        if (_lives.Agent != node.AgentLife)
        {
            return;
        }

        if (tenure.IsCancelled || (!world.Healed && world.Random.NextDouble() < world.Weights.EffectFailure))
        {
            Fail("it was interrupted");
        }
        else if (index == all.Length)
        {
            node.Step(new EffectDone(step.Id, step.Returns(new LinkStepResult(_result, new LinkProgress()))));
            world.Link!.AtPoint(node, $"{step.Step}: {(_result is null ? "ended" : "proposed")}");
        }
        else
        {
            world.Link!.AtPoint(node, $"{step.Step}: {all[index].Name}");
            var delay = all[index].IsLocal ? TimeSpan.Zero : Source.TakeDelay();
            world.At(world.Now + delay, () => Execute(all, index, world.Now + LongestWait));
        }
    }));

    private void Execute(Statement[] all, int index, Instant deadline) => world.After(world.Random.Next(300, 8_000), () =>
    {
        var statement = all[index];
        if (statement.IsLocal && (tenure.IsCancelled || _lives.Mysqld != Mysqld.Life || !Mysqld.Running))
        {
            Fail("the connection to mysqld is lost");
        }
        else if (statement.IsLocal && node.Frozen(SimProcess.Mysqld))
        {
            Execute(all, index, deadline);
        }
        else if (statement.Run())
        {
            world.Log(node, $"{step.Step}: {statement.Name}");
            world.Link!.Checkers.Check();
            Send(all, index + 1);
        }
        else if (statement.Waits && world.Now < deadline)
        {
            Execute(all, index, deadline);
        }
        else
        {
            Fail($"'{statement.Name}' failed");
        }
    });

    private void Fail(string why) => node.WhenAwake(SimProcess.Agent, () =>
        node.StepIf(_lives.Agent, new EffectDone(step.Id, new EffectResult { Failure = new Reason("failed", $"{step.Step}: {why}") })));

    /// <param name="Run">False: it failed, or has to wait.</param>
    /// <param name="IsLocal">It needs the leader's mysqld.</param>
    private sealed record Statement(string Name, Func<bool> Run, bool Waits = false, bool IsLocal = true);
}
