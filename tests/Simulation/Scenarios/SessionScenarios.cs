using MySqlHa.Model;
using MySqlHa.Tests.Simulator;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>R19 and R20: what the clients of a session proxy are told when the leader changes.</summary>
internal static class SessionScenarios
{
    /// <summary>A procedure commits and then fails, so its GTID is not reported. n0 dies before the next statement commits.</summary>
    public static readonly Scenario UnreportedCommit = new("a session's unreported commit is not taken for its next one", 3, s =>
    {
        var session = SimProxy.Start(s.World).Sessions[0];
        var procedure = session.Send(new(CommandKind.Compound) { Fails = true });
        s.Until("the procedure has failed", () => procedure.Answer is not null);
        var statement = session.Send(new(CommandKind.Write) { Seconds = 0.1 });
        s.For(0.05);
        Script.BreakMysqld(s[0]);
        DemandAnswer(s, statement, SimAnswer.Complete);
    });

    /// <summary>n0 is rewound, which changes its server_uuid, and leads again. Then it dies with a commit that survives.</summary>
    public static readonly Scenario NewUuid = new("a session's commit is found after its server got a new server_uuid", 3, s =>
    {
        var (session, uuid) = (SimProxy.Start(s.World).Sessions[0], s[0].Mysqld.Uuid);
        s.CutData(s[0], s[1]);
        s.CutData(s[0], s[2]);
        _ = session.Send(new(CommandKind.Commit));
        s.Until("the commit waits", () => s[0].Mysqld.WaitingSessions > 0);
        s[0].KillMysqld("killed");
        s.DemandLeader(10, s[1], s[2]);
        s.World.Network.Heal();
        s.Until("n0 follows with a new server_uuid", () => s[0].Mysqld.Uuid != uuid && s.World.Checkers.WhyNotConverged() is null);
        s.For(2);
        s.AskSwitchover(to: s[0]);
        s.Until("n0 leads, and all follow", () => s.Leads(s[0], 3) && s.World.Checkers.WhyNotConverged() is null);
        s.For(1);
        DemandAnswer(s, CrashAfterFirstCommit(s, session, new(CommandKind.Write)), SimAnswer.WasCommitted);
    });

    /// <summary>n0 dies between the two commits of a procedure.</summary>
    public static readonly Scenario PartlyDone = new("a session whose procedure is partly done is closed", 3, s => DemandAnswer(
        s, CrashAfterFirstCommit(s, SimProxy.Start(s.World).Sessions[0], new(CommandKind.Compound) { Commits = 2 }), SimAnswer.Closed));

    /// <summary>The connection breaks under a slow procedure. A switchover fails, n0 leads again, and the procedure commits.</summary>
    public static readonly Scenario StillRunning = new("a session whose server may still run its command is closed", 3, s =>
    {
        var session = SimProxy.Start(s.World).Sessions[0];
        var procedure = session.Send(new(CommandKind.Compound) { Seconds = 6 });
        s.For(0.1);
        session.Connection!.Reset = true;
        LeadAgain(s);
        s.Until("the procedure commits", () => procedure.Attempts[0].Count > 0);
        DemandAnswer(s, procedure, SimAnswer.Closed);
    });

    /// <summary>A commit survives n0, but the relay logs with its connection id are gone.</summary>
    public static readonly Scenario Gap = new("a session whose commit is in no kept log is closed", 3, s =>
    {
        var commit = CrashAfterFirstCommit(s, SimProxy.Start(s.World).Sessions[0], new(CommandKind.Commit));
        s.Step("the kept logs are deleted", s[1].Mysqld.Connections.DeleteLogs, s[2].Mysqld.Connections.DeleteLogs);
        DemandAnswer(s, commit, SimAnswer.Closed);
    });

    public static readonly Scenario HandOver = new("a hand-over interrupts no session", 3, s => SwitchOver(s, handOver: true));

    public static readonly Scenario LeaderStopsFirst =
        new("a leader that stops first interrupts no session", 3, s => SwitchOver(s, handOver: false));

    public static readonly Scenario SlowSaving = new("a long transaction costs other sessions no state", 3, s =>
    {
        var proxy = SimProxy.Start(s.World, sessions: 2);
        proxy.SavingTime = TimeSpan.FromSeconds(0.6);
        _ = proxy.Sessions[0].Send(new(CommandKind.Commit) { Seconds = 3600 });
        s.For(0.1);
        s.Ask(s[1], new SwitchoverRequest(0, s[1].Id, WaitMilliseconds: 500));
        s.Until("n1 leads", () => s.Leads(s[1], 2));
        s.Demand("NoSessionInterrupted", !proxy.LostState, "the leader stopped while the proxy was reading its sessions' state");
    });

    /// <summary>The followers cannot attach to each other. The one that the controller chose applies the last commit late.</summary>
    public static readonly Scenario NoTarget = new("a switchover without a target keeps named locks on the longer way", 3, s =>
    {
        s[2].Mysqld.SetAccess([], [s[1].Id]);
        var proxy = StartClients(s, handOver: false);
        s.Ask(s[1], new SwitchoverRequest(0, null));
        s.Until("the controller has chosen", () => s[0].Core!.State.Switchover is not null);
        var chosen = s.World.Node(s[0].Core!.State.Switchover!.Target!.Value);
        s.Until("the proxy holds", () => proxy.Holds);
        DelayApplier(s, chosen, seconds: 0.7);
        DemandLocksKept(s, proxy);
    });

    /// <summary>n1 begins to lag in the last hold, so the controller waits for longer than a hold may last.</summary>
    public static readonly Scenario LateHandOver = new("a hand-over that misses the last hold keeps named locks", 3, s =>
    {
        var proxy = SimProxy.Start(s.World, sessions: 2);
        proxy.SavingTime = TimeSpan.FromSeconds(1);
        _ = proxy.Sessions[0].Send(new(CommandKind.Commit) { Seconds = 3600 });
        s.For(0.1);
        s.Ask(s[1], new SwitchoverRequest(0, s[1].Id, WaitMilliseconds: 500));
        s.Until("the proxy holds", () => proxy.Holds);
        s[1].Mysqld.ShownLag = 3;
        DelayApplier(s, s[1], seconds: 4);
        DemandLocksKept(s, proxy);
    });

    /// <summary>Starts busy sessions. Without <paramref name="handOver"/>, n2 cannot attach to n1, so n0 will stop first.</summary>
    public static SimProxy StartClients(Script s, bool handOver)
    {
        s[1].Mysqld.SetAccess([], handOver ? [] : [s[2].Id]);
        var proxy = SimProxy.Start(s.World, sessions: 4, busy: true);
        s.For(0.2);
        return proxy;
    }

    /// <summary>Both followers receive the request's first commit, and n0 dies before it has an acknowledgement.</summary>
    public static SimRequest CrashAfterFirstCommit(Script s, SimSession session, SimRequest request)
    {
        s[1].Mysqld.AckDelay = s[2].Mysqld.AckDelay = TimeSpan.FromSeconds(1);
        _ = session.Send(request);
        s.Until("the followers have the row", () => request.Attempts is [[var row]] && s.AllBut(0).All(n => n.Mysqld.Rows.Contains(row)));
        Script.BreakMysqld(s[0]);
        s[1].Mysqld.AckDelay = s[2].Mysqld.AckDelay = TimeSpan.Zero;
        return request;
    }

    /// <summary>The rows are compared first, so that a false answer is reported as such.</summary>
    public static void DemandAnswer(Script s, SimRequest request, SimAnswer expected)
    {
        s.Until("the client is answered", () => request.Answer is not null);
        SessionCheckers.CompareAnswers(s.World, s.World.Proxy!.Leader!);
        s.Demand("Answered", request.Answer == expected, $"expected {expected} for a {request}");
    }

    private static void DelayApplier(Script s, SimNode follower, double seconds)
    {
        follower.Mysqld.ApplierStalled = true;
        s.Write(s[0]);
        s.For(seconds);
        follower.Mysqld.ApplierStalled = false;
        follower.Mysqld.Apply();
    }

    private static void DemandLocksKept(Script s, SimProxy proxy)
    {
        s.Until("the proxy has another leader", () => proxy.Leader != s[0]);
        s.Demand("NoSessionInterrupted", !proxy.LostLocks, "the new leader does not have the sessions' locks");
    }

    /// <summary>n1 fails in a hand-over, and n0 leads epoch 3 without a restart.</summary>
    private static void LeadAgain(Script s)
    {
        s[2].Tags = NodeTags.None with { NoFailover = true };
        s.RestartAgent(s[2]);
        s.For(1.5);
        s.Ask(s.Controller!, new SwitchoverRequest(0, s[1].Id, Force: true));
        s.Until("epoch 2 is open", () => s.Opened(2));
        Script.BreakMysqld(s[1]);
        s.Until("n0 leads again", () => s.Leads(s[0], 3));
    }

    private static void SwitchOver(Script s, bool handOver)
    {
        var proxy = StartClients(s, handOver);
        s.AskSwitchover(to: s[1]);
        s.Until("all sessions are at n1", () => proxy.Sessions.All(session => session.Connection?.Node == s[1]), 5);
        s.Demand("Answered", s[1].Core!.State.Current!.HandedOver == handOver, "the switchover took the other path");
        SessionCheckers.NoSessionInterrupted(s);
    }
}
