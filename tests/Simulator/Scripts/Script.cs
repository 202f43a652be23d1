using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>
/// The steps available to scenarios. The <see cref="World"/> has no random faults, so only scripted ones occur.
/// A step that waits throws <see cref="ScriptStuck"/> on a timeout, and <see cref="ScriptOver"/> if a checker failed.
/// </summary>
internal sealed class Script
{
    private long _calls = 1_000_000;

    public Script(int nodes, int seed, Mutation? mutation, bool verbose, double drift = 0) =>
        World = new World(seed, Weights.Quiet(nodes) with { Drift = drift }, mutation, verbose);

    public Script(World world) => World = world;

    public World World { get; }

    public SimNode this[int number] => World.Nodes[number];

    public IEnumerable<SimNode> AllBut(params int[] numbers) => World.Nodes.Where(n => !numbers.Contains(n.Number));

    /// <summary>All nodes found a cluster; n0 leads epoch 1, the others follow and acknowledge; the controller is not on n0.</summary>
    public void Found()
    {
        foreach (var node in World.Nodes)
        {
            node.StartAgent();
        }

        Until("n0 leads epoch 1 and all follow", () => Leads(this[0], 1) && World.Checkers.WhyNotConverged() is null);
        Until("the controller is on another node", () => Controller is { } controller && (controller != this[0] || World.Nodes.Count == 1));
        For(0.5);
    }

    /// <summary>The controller, or null unless exactly one node considers itself the controller.</summary>
    public SimNode? Controller => World.Nodes.Where(n => n.Core?.IsController == true).Take(2).ToList() is [var one] ? one : null;

    /// <summary>Hands the controller role over until this node has it. Each node passes it to the lowest other node except n0.</summary>
    public void MakeController(SimNode node)
    {
        while (Controller is { } other && other != node)
        {
            other.Step(StopAsked.Instance);
            Until("another node is the controller", () => Controller is { } next && next != other);
        }

        For(0.5);
    }

    /// <summary>The number of the latest epoch that the node knows.</summary>
    public static long EpochOn(SimNode node) => node.Core?.State.Current?.Number ?? 0;

    public static bool KnowsClosed(SimNode node, long epoch) =>
        node.Core?.State.Current is { } current && (current.Number > epoch || (current.Number == epoch && current.Closed));

    public static bool Promised(SimNode node, long epoch) => node.Core?.Local.Promise is { } promise && promise.Epoch >= epoch;

    public static bool Follows(SimNode node, SimNode leader) =>
        node.Mysqld.Receiver is { Attached: true } receiver && receiver.Source == leader;

    /// <summary>On the controller: everything is ready for a switchover, and only clients get a moment to log in.</summary>
    public static bool Announces(SimNode node) => node.Core!.View(node.LocalNow).Reasons.Any(r => r.Code == "announcing");

    /// <summary>Everything that the node ever acknowledged is known to be on it.</summary>
    public static bool IsWhole(SimNode node) => node.Core?.Local.Attachment?.AckHistory == AckHistory.Complete;

    /// <summary>Some node has applied the opening of this epoch.</summary>
    public bool Opened(long epoch) => World.Nodes.Any(n => EpochOn(n) >= epoch);

    /// <summary>Whether the node is writable in this epoch, including just after its promotion.</summary>
    public bool Leads(SimNode node, long epoch) =>
        World.Checkers.EpochOf(node) == epoch && node.Mysqld is { Running: true, ReadOnly: false } && EpochOn(node) == epoch;

    public void Step(string what, params IEnumerable<Action> actions)
    {
        World.Log(null, $"---- {what}");
        foreach (var action in actions)
        {
            action();
        }
    }

    /// <summary>Waits for the condition, and throws <see cref="ScriptStuck"/> on a timeout.</summary>
    public void Until(string what, Func<bool> condition, double seconds = 10)
    {
        if (!Within(what, condition, seconds))
        {
            throw new ScriptStuck($"timed out after {seconds} s waiting until {what}");
        }
    }

    /// <summary>Waits for the condition, and returns false on a timeout.</summary>
    public bool Within(string what, Func<bool> condition, double seconds)
    {
        World.Log(null, $"---- until {what}");
        var end = World.Now + TimeSpan.FromSeconds(seconds);
        while (!condition() && World.Now < end)
        {
            Run(TimeSpan.FromMicroseconds(500));
        }

        return condition();
    }

    public void For(double seconds)
    {
        World.Log(null, $"---- for {seconds} s");
        Run(TimeSpan.FromSeconds(seconds));
    }

    /// <summary>Asserts a condition of the scenario, and reports a failure under a checker's name.</summary>
    public void Demand(string checker, bool holds, string otherwise)
    {
        if (!holds)
        {
            World.Checkers.Fail(checker, otherwise);
            throw new ScriptOver();
        }
    }

    /// <summary>I4, first half: within the given time the majority that is up has a leader whose commits are acknowledged.</summary>
    public void DemandLeader(double seconds, params SimNode[] among)
    {
        var led = Within("a majority leads", () => among.Any(n => Writable(n)), seconds);
        Demand("MajorityLeads", led, $"{string.Join(", ", among.Select(n => $"n{n.Number}"))} are up and reach each other, but none leads");
        var commit = Write(among.First(Writable));
        _ = Within("a commit is acknowledged", () => commit.Ok is not null, seconds);
        Demand("MajorityLeads", commit.Ok == true, "there is a leader, but its commit is not acknowledged");
    }

    /// <summary>Writable, open to clients, and in its lease.</summary>
    public static bool Writable(SimNode node) =>
        node.Mysqld is { Running: true, ReadOnly: false, Offline: false } && node.LocalNow < node.LeaseUntil;

    /// <summary>A client commits on the node, whatever its role.</summary>
    public ScriptedCommit Write(SimNode on) => Send(on, (content, told) => on.Mysqld.Write(content, agent: false, told));

    /// <summary>The same for a large transaction, on a writable node.</summary>
    public ScriptedCommit Write(SimNode on, TransactionSize size) =>
        Send(on, (content, told) => on.Mysqld.Submit(on.Mysqld.Next(content) with { Size = size }, told));

    public ScriptedCommit ChangeAccount(SimNode on, bool blocksAgent = false) =>
        Send(on, (content, told) => on.Mysqld.ChangeAccount(content, blocksAgent, told));

    public ScriptedCommit CreateDatabase(SimNode on) =>
        Send(on, (content, told) => on.Mysqld.Define(content, new Ddl.Schema("late", Creates: true), told));

    private ScriptedCommit Send(SimNode on, Action<long, Action<bool>> statement)
    {
        var commit = new ScriptedCommit(World.NextContent());
        var epoch = World.Checkers.EpochOf(on);
        on.WhenAwake(SimProcess.Mysqld, () => statement(commit.Content, ok => Reply(on, commit, epoch, ok)));
        return commit;
    }

    /// <summary>Commits with no client waiting, on a server closed to readers. The commit may therefore be kept or lost.</summary>
    public void WriteUnheard(SimNode on)
    {
        on.Mysqld.SetOffline(true);
        on.Mysqld.Write(World.NextContent(), agent: true, _ => { });
    }

    /// <summary>Writes a commit that only these nodes receive, and waits until it is confirmed.</summary>
    public ScriptedCommit WriteReceivedBy(SimNode leader, params SimNode[] receivers)
    {
        foreach (var other in World.Nodes.Where(n => n != leader && !receivers.Contains(n)))
        {
            CutData(leader, other);
        }

        var commit = Write(leader);
        Until("T is acknowledged", () => commit.Ok == true);
        return commit;
    }

    /// <summary>Adds a machine that follows but does not vote, because the voter target is already met.</summary>
    public SimNode AddFollower(SimNode leader)
    {
        var node = World.AddNode();
        node.StartAgent();
        Until($"n{node.Number} follows n{leader.Number}", () => Follows(node, leader), seconds: 30);
        For(0.5);
        return node;
    }

    public void CutData(SimNode a, SimNode b) => Cut(a, b, control: false, data: true);

    /// <summary>Cuts the node's agent off in both directions; replication continues.</summary>
    public void CutControl(SimNode node) => AllBut(node.Number).ToList().ForEach(n => Cut(node, n, control: true, data: false));

    /// <summary>Drops the outgoing messages of the node's agent; incoming ones still arrive.</summary>
    public void CutOutgoing(SimNode node) =>
        AllBut(node.Number).ToList().ForEach(n => World.Network.Cut(node, n, control: true, data: false));

    public void HealControl(SimNode node) =>
        AllBut(node.Number).ToList().ForEach(n => World.Network.Restore(node, n, control: true, data: false));

    public void HealData(SimNode a, SimNode b) => World.Network.Restore(a, b, control: false, data: true);

    public void RestartAgent(SimNode node)
    {
        node.StopAgent();
        node.StartAgent();
    }

    public void Ask(SimNode at, OperatorRequest request, Caller? by = null)
    {
        World.Log(at, $"operator asks {request.GetType().Name}");
        at.StepIf(at.AgentLife, new OperatorCalled(_calls++, request, by ?? World.Operator));
    }

    /// <summary>An operator asks the controller to replace the leader.</summary>
    public void AskFailover(SimNode to) => Ask(Controller!, new FailoverRequest(0, to.Id, AcceptDataLoss: false));

    public void AskSwitchover(SimNode to) => Ask(Controller!, new SwitchoverRequest(0, to.Id));

    public void Pause(bool paused)
    {
        Ask(Controller!, new PauseRequest(0, paused));
        Until("all know it", () => World.Nodes.All(n => n.Core is null || n.Core.State.Paused == paused));
    }

    /// <summary>
    /// Simulates a broken disk: kills mysqld, which cannot start until the script settles, and makes its log unreadable.
    /// </summary>
    public static void BreakMysqld(SimNode node)
    {
        (node.Mysqld.CannotStart, node.Mysqld.LogUnreadable) = (true, true);
        node.KillMysqld("killed");
    }

    /// <summary>Heals all faults, and checks that the cluster converges with nothing lost.</summary>
    public void Settle()
    {
        foreach (var node in World.Nodes)
        {
            (node.Mysqld.CannotStart, node.Mysqld.LogUnreadable, node.Mysqld.SlowStart) = (false, false, TimeSpan.Zero);
            (node.Mysqld.AcksLost, node.Mysqld.MarkerDelay) = (false, TimeSpan.Zero);
            (node.Mysqld.AckDelay, node.Mysqld.ReceiveDelay, node.Mysqld.SlowStatements) = (TimeSpan.Zero, TimeSpan.Zero, TimeSpan.Zero);
        }

        RandomRun.Settle(World);
    }

    private void Cut(SimNode a, SimNode b, bool control, bool data)
    {
        World.Network.Cut(a, b, control, data);
        World.Network.Cut(b, a, control, data);
    }

    private void Reply(SimNode on, ScriptedCommit commit, long epoch, bool ok)
    {
        commit.Ok = ok;
        World.Log(on, $"client of row {commit.Content} gets {(ok ? "OK" : "nothing: its connection is lost")}");
        if (ok)
        {
            World.Checkers.Acknowledged(on, commit.Content, epoch);
        }
    }

    private void Run(TimeSpan time)
    {
        _ = World.Run(World.Now + time);
        if (World.Checkers.Violation is not null)
        {
            throw new ScriptOver();
        }
    }
}
