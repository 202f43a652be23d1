using MySqlHa.Tests.Simulator;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>
/// R1: only a fenced node promises. The promise lists what the node holds after its receiver has stopped, and survives an agent restart.
/// </summary>
internal static class PromiseScenarios
{
    /// <summary>
    /// After n1 has promised, its agent restarts with an older state in which epoch 1 is open. It must not attach to n0, whose frozen agent
    /// cannot fence. n2's epoch is opened on the old promise, so n1 and the slow n4 would acknowledge a T that n2 lacks.
    /// </summary>
    public static readonly Scenario KeptPromise = new("an agent that comes back to an older state keeps its promise", 5, s =>
    {
        s.MakeController(s[2]);
        s.Step("n2, n3 and n4 are slow to promise, n4 most of all",
            () => s[2].Mysqld.SlowStatements = TimeSpan.FromMilliseconds(50),
            () => s[3].Mysqld.SlowStatements = TimeSpan.FromMilliseconds(50),
            () => s[4].Mysqld.SlowStatements = TimeSpan.FromMilliseconds(600));
        s.Step("the agent of n0 is frozen", () => s[0].Freeze(SimProcess.Agent, TimeSpan.FromSeconds(8)));
        s.AskFailover(to: s[2]);
        s.Until("n1 promised", () => Script.Promised(s[1], 1));
        s.For(0.001);
        s.CutControl(s[1]);
        s.RestartAgent(s[1]);
        bool OlderState() => Script.EpochOn(s[1]) == 1 && !Script.KnowsClosed(s[1], 1);
        if (!s.Within("n1 is back in epoch 1, and n2 is opened", () => OlderState() && s.Opened(2), 3))
        {
            return; // n1 had already persisted the close as committed, so there is no older state to test
        }

        s.For(0.2);
        s.Write(s[0]);
        s.Until("n2 leads", () => s.Leads(s[2], 2));
    });

    /// <summary>
    /// T is waiting on n0 when its epoch ends. n0's mysqld must be killed before n0 promises. Otherwise T would wait through epoch 2 and be
    /// acknowledged when n0 leads again, although epochs 2 and 3 began without it.
    /// </summary>
    public static readonly Scenario FencedFirst = new("a leader is fenced before it promises", 3, s =>
    {
        s.CutData(s[0], s[1]);
        s.CutData(s[0], s[2]);
        s.CutData(s[1], s[2]);
        s.Write(s[0]);
        s.Step("n0's guard does not stand in for its agent", () => s[0].Freeze(SimProcess.Guard, TimeSpan.FromSeconds(30)));
        s.AskFailover(to: s[1]);
        s.Until("n1 leads", () => s.Leads(s[1], 2));
        s.AskFailover(to: s[0]);
        _ = s.Within("n0 leads again", () => s.Leads(s[0], 3), 5);
        s.HealData(s[0], s[1]);
        s.HealData(s[0], s[2]);
        s.For(2);
    });

    /// <summary>n1 promised. What n0, unfenced, commits after that must not be acknowledged by n1: n2 leads without it.</summary>
    public static readonly Scenario ReceiverOff = new("a promiser receives nothing more", 3, s =>
    {
        s.CutData(s[0], s[2]);
        s.Step("the agent of n0 is frozen, and n2 is to lead", () => s[0].Freeze(SimProcess.Agent, TimeSpan.FromSeconds(8)));
        s.AskFailover(to: s[2]);
        s.Until("n2 leads in the log", () => s.Opened(2));
        s.Write(s[0]);
        s.Until("n2 leads", () => s.Leads(s[2], 2));
    });

    /// <summary>
    /// Commits continue while n1 promises, and its acknowledgements take two seconds. Clients get their OK when n1 or n2 already leads.
    /// n1's promise covers every acknowledged commit, so the next leader has them from its start.
    /// </summary>
    public static readonly Scenario LateAcknowledgement = new("an acknowledgement that comes late is of what was promised", 3, s =>
    {
        s[1].Mysqld.AckDelay = TimeSpan.FromSeconds(2);
        s.Step("the agent of n0 is frozen, and n2 is to lead", () => s[0].Freeze(SimProcess.Agent, TimeSpan.FromSeconds(8)));
        s.AskFailover(to: s[2]);
        for (var i = 0; i < 100; i++)
        {
            s.Write(s[0]);
            s.For(0.0003);
        }

        s.Until("one of them leads", () => s.Leads(s[1], 2) || s.Leads(s[2], 2));
        s.For(2);
    });
}
