using MySqlHa.Core;
using MySqlHa.Tests.Simulator;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>Two writable nodes never hold a lease at the same time, even if nodes are frozen, slow, absent or newly elected.</summary>
internal static class LeaseScenarios
{
    /// <summary>
    /// n0, frozen, is writable and its lease runs. Epoch 2 is open at once, but n1 gets no lease before that of n0 is over.
    /// </summary>
    public static readonly Scenario OldLeaseFirst = new("the next leader waits for the end of the old lease", 3, s =>
    {
        s.Step("the agent of n0 is frozen, and n1 is to lead", () => s[0].Freeze(SimProcess.Agent, TimeSpan.FromSeconds(5)));
        s.AskFailover(to: s[1]);
        s.Until("n1 leads", () => s.Leads(s[1], 2));
    });

    /// <summary>
    /// n0's agent is frozen, so n0 is writable until its guard's deadline. The guard's clock is slow and the controller's is fast. Epoch 2
    /// opens at once, but n1 does not become writable before the guard has killed n0's mysqld.
    /// </summary>
    public static readonly Scenario OldGuardFirst = new("the next leader waits for the old one's guard", 3, s =>
    {
        s.Step("the agent of n0 is frozen, and n1 is to lead", () => s[0].Freeze(SimProcess.Agent, TimeSpan.FromSeconds(5)));
        s.AskFailover(to: s[1]);
        s.Until("n1 leads", () => s.Leads(s[1], 2));
    })
    { Drift = 0.009 };

    /// <summary>
    /// Grants reach n0 late, and then its requests are lost. A lease starts at the request, because the controller waits no longer than
    /// that.
    /// </summary>
    public static readonly Scenario FromTheRequest = new("a late answer does not stretch a lease", 3, s =>
    {
        s.World.Network.Delay(s[0], TimeSpan.FromSeconds(0.6));
        s.For(2);
        s.CutOutgoing(s[0]);
        s.Until("another leads", () => s.AllBut(0).Any(n => s.Leads(n, 2)));
        s.For(1);
        s.World.Network.Delay(s[0], TimeSpan.Zero);
    });

    /// <summary>
    /// n0's agent restarts with three times the epoch's lease, as in a rolling change of that setting. Then it is cut off. The others
    /// replace it after the epoch's lease, so n0 must not use its longer one.
    /// </summary>
    public static readonly Scenario LongerLease = new("a leader counts by no more than the lease of its epoch", 3, s =>
    {
        s.MakeController(s[1]);
        s[0].Timing = Weights.Timing with { Lease = Weights.Timing.Lease * 3 };
        s.RestartAgent(s[0]);
        s.For(2);
        LeadsOnUntilCutOff(s);
    });

    /// <summary>
    /// The agents of n1 and n2 restart with a third of the epoch's lease. Then n0 is cut off and still uses the full lease. The controller
    /// must wait that long, although its own setting is shorter.
    /// </summary>
    public static readonly Scenario ShorterLease = new("a controller waits for as long as the lease of the epoch is", 3, s =>
    {
        s.MakeController(s[1]);
        foreach (var other in s.AllBut(0))
        {
            other.Timing = Weights.Timing with { Lease = Weights.Timing.Lease / 3 };
            s.RestartAgent(other);
            s.For(2);
        }

        LeadsOnUntilCutOff(s);
    });

    /// <summary>n0, frozen, is writable and its lease runs. Another controller does not know of it, and so waits a whole lease.</summary>
    public static readonly Scenario NewController = new("a new controller waits for leases it did not give", 3, s =>
    {
        s.MakeController(s[1]);
        s.Step("the agent of n0 is frozen", () => s[0].Freeze(SimProcess.Agent, TimeSpan.FromSeconds(5)));
        s.Step("n1 hands over the controller role", () => s[1].Step(StopAsked.Instance));
        s.Until("another leads", () => s.AllBut(0).Any(n => s.Leads(n, 2)));
    });

    /// <summary>
    /// n0 is replaced after a planned restart of its agent. n1 leads and then fails too. No node waits for the end of n0's announced
    /// absence: n1's leadership proves that n0 no longer leads.
    /// </summary>
    public static readonly Scenario AbsenceIsOver = new("an absence of an earlier leader does not hold the next but one up", 3, s =>
    {
        s.MakeController(s[2]);
        s[0].Step(StopAsked.Instance);
        s.Until("n0 may stop", () => s[0].Core!.MayStop);
        s.Step("n0's agent is away", s[0].StopAgent, () => s[0].RestEnds = s.World.Now + Weights.Timing.Rest);
        s[0].StartAgent();
        s.AskFailover(to: s[1]);
        s.Until("n1 leads", () => s.Leads(s[1], 2));
        s.Until("n0 follows", () => Script.Follows(s[0], s[1]));
        s.Step("n1 is out of reach", () => s.CutControl(s[1]));
        s.DemandLeader(seconds: 4, s[0], s[2]);
        s.HealControl(s[1]);
    });

    /// <summary>
    /// n0's agent was restarted on purpose and is back when the whole node is lost: nobody waits for the rest of the absence.
    /// </summary>
    public static readonly Scenario BackFromAbsence = new("a leader whose agent is back is replaced as soon as any other", 3, s =>
    {
        s.MakeController(s[1]);
        RestartOnPurpose(s, s[0]);
        s.For(1.8);
        s.Step("n0 is out of reach", () => s.CutControl(s[0]));
        s.DemandLeader(seconds: 2.5, s[1], s[2]);
        s.HealControl(s[0]);
    });

    /// <summary>n0's agent is back and has renewed its lease, but its machine is busy, and it pauses for longer than a lease.</summary>
    public static readonly Scenario SlowStart = new("a leader's agent that pauses right after its restart keeps its mysqld", 3, s =>
    {
        var life = s[0].Mysqld.Life;
        s.MakeController(s[1]);
        RestartOnPurpose(s, s[0]);
        s.For(0.5);
        s[0].Freeze(SimProcess.Agent, TimeSpan.FromSeconds(2));
        s.For(4);
        s.Demand("Undisturbed", s[0].Mysqld.Life == life && s.Leads(s[0], 1), "a slow start of its agent cost n0 its mysqld or its epoch");
    });

    /// <summary>
    /// The same agent announces a second absence. Its report of returning from the first does not end the second.
    /// </summary>
    public static readonly Scenario AwayAgain = new("an agent that was away before may be away again", 3, s =>
    {
        var life = s[0].Mysqld.Life;
        s.MakeController(s[1]);
        RestartOnPurpose(s, s[0]);
        s.For(1);
        s[0].Step(StopAsked.Instance);
        s.Until("n0 may stop again", () => s[0].Core!.MayStop);
        s.For(0.5); // meanwhile it still renews its lease
        s.Step("n0's agent is away again", s[0].StopAgent, () => s[0].RestEnds = s.World.Now + Weights.Timing.Rest);
        s.For(3);
        s[0].StartAgent();
        s.For(2);
        s.Demand("Undisturbed", s[0].Mysqld.Life == life && s.Leads(s[0], 1), "an announced absence cost n0 its mysqld or its epoch");
    });

    private static void RestartOnPurpose(Script s, SimNode node)
    {
        node.Step(StopAsked.Instance);
        s.Until($"{node} may stop", () => node.Core!.MayStop);
        s.Step($"{node}'s agent is away", node.StopAgent, () => node.RestEnds = s.World.Now + Weights.Timing.Rest);
        node.StartAgent();
    }

    /// <summary>n0's agent announces a restart and stops. The controller changes, and the new one does not replace n0 either.</summary>
    public static readonly Scenario AnnouncedAbsence = new("an announced absence is known to every controller", 3, s =>
    {
        var life = s[0].Mysqld.Life;
        s.MakeController(s[1]);
        s[0].Step(StopAsked.Instance);
        s.Until("n0 may stop", () => s[0].Core!.MayStop);
        s.Step("n0's agent is away", s[0].StopAgent, () => s[0].RestEnds = s.World.Now + Weights.Timing.Rest);
        s.Step("n1 hands over the controller role", () => s[1].Step(StopAsked.Instance));
        s.For(3);
        s[0].StartAgent();
        s.For(2);
        s.Demand("Undisturbed", s[0].Mysqld.Life == life && s.Leads(s[0], 1), "an announced absence cost n0 its mysqld or its epoch");
    });

    /// <summary>
    /// As above, but n2's agent restarts after applying the entry about n0's absence and before becoming controller. It replays an entry
    /// whose event it has already reported. This happens in an upgrade, which restarts all agents in turn.
    /// </summary>
    public static readonly Scenario AbsenceReadAgain = new("an announced absence is known to an agent that was restarted since", 3, s =>
    {
        var life = s[0].Mysqld.Life;
        s.MakeController(s[1]);
        s[0].Step(StopAsked.Instance);
        s.Until("n0 may stop", () => s[0].Core!.MayStop);
        s.Step("n0's agent is away", s[0].StopAgent, () => s[0].RestEnds = s.World.Now + Weights.Timing.Rest);
        s.RestartAgent(s[2]);
        s.For(0.5);
        s.Step("n1 hands over the controller role", () => s[1].Step(StopAsked.Instance));
        s.For(2.5);
        s[0].StartAgent();
        s.For(2);
        s.Demand("Undisturbed", s[0].Mysqld.Life == life && s.Leads(s[0], 1), "an announced absence cost n0 its mysqld or its epoch");
    });

    /// <summary>Asserts that n0 still leads, then cuts it off until another node takes over.</summary>
    private static void LeadsOnUntilCutOff(Script s)
    {
        s.Demand("Undisturbed", s.Leads(s[0], 1), "n0 lost its epoch because the lease setting changed");
        s.CutControl(s[0]);
        s.Until("another leads", () => s.AllBut(0).Any(n => s.Leads(n, 2)));
        s.For(1);
        s.HealControl(s[0]);
    }
}
