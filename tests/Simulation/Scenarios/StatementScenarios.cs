using MySqlHa.Model;
using MySqlHa.Tests.Simulator;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>R15: a switchover checks for running client statements before it stops any write.</summary>
internal static class StatementScenarios
{
    /// <summary>A client's statement on n0 runs for hours. The switchover is dropped with a reason, and writes never stop.</summary>
    public static readonly Scenario LongStatement = new("a switchover does not stop a leader in the middle of a long statement", 3, s =>
    {
        var life = s[0].Mysqld.Life;
        s[0].Mysqld.BeginStatement();
        s.For(1);
        var answers = s[2].Answers.Count;
        s.Ask(s[2], new SwitchoverRequest(0, s[1].Id));
        for (var i = 0; i < 60; i++)
        {
            var commit = s.Write(s[0]);
            s.For(0.2);
            s.Demand("Undisturbed", commit.Ok == true && s[0].Mysqld.StatementSince is not null,
                "clients are disturbed by a switchover that cannot proceed");
        }

        s.Until("the operator is answered", () => s[2].Answers.Count > answers);
        s.Demand("Undisturbed", s[2].Answers[^1] is { Outcome: OperatorOutcome.Refused, Reason.Text: var text }
            && text.Contains("session 18", StringComparison.Ordinal),
            $"answered with {s[2].Answers[^1]}");
        s.Demand("Undisturbed", s[0].Mysqld.Life == life && !s.Opened(2), "n0 no longer leads");
    });

    /// <summary>As above, but forced: the statement is killed first, then n1 leads. No mysqld is killed.</summary>
    public static readonly Scenario Forced = new("a forced switchover ends a long statement first", 3, s =>
    {
        var life = s[0].Mysqld.Life;
        s[0].Mysqld.BeginStatement();
        s.For(1);
        s.Ask(s[2], new SwitchoverRequest(0, s[1].Id, Force: true));
        s.Demand("Answered", s.Within("n1 leads", () => s.Leads(s[1], 2), 3), "the switchover waits though it was forced");
        s.Demand("TheHealthyLive", s[0].Mysqld.Life == life, "n0's mysqld was killed for a statement");
    });

    /// <summary>The statement ends while the switchover waits for it. The followers then need as long as the leader did.</summary>
    public static readonly Scenario JustEnded = new("a switchover waits until the next leader has applied a long statement", 3, s =>
    {
        s[0].Mysqld.BeginStatement();
        s.For(1);
        s.AskSwitchover(to: s[1]);
        s.For(3);
        s.Step("the statement ends", s[0].Mysqld.EndStatement);
        s[1].Mysqld.ShownLag = 2; // its age when the preparation times out
        _ = s.Write(s[0], new TransactionSize(Sending: TimeSpan.Zero, Applying: TimeSpan.FromSeconds(4)));
        for (var i = 0; i < 15; i++)
        {
            var commit = s.Write(s[0]);
            s.For(0.2);
            s.Demand("Undisturbed", commit.Ok == true, "nobody can write while n1 applies the statement");
        }

        s.Until("n1 leads", () => s.Leads(s[1], 2));
    });

    /// <summary>
    /// A client of n0 writes when the switchover begins. Then n0's agent is restarted, and its log begins after that entry.
    /// </summary>
    public static readonly Scenario Restarted = new("a leader whose agent restarts from a snapshot looks what its clients do", 3, s =>
    {
        s[0].SnapshotEvery = 1;
        s.RestartAgent(s[0]);
        s.For(1);
        s[0].Mysqld.BeginStatement();
        s.For(1);
        s.AskSwitchover(to: s[1]);
        s.Until("n0 knows of the switchover", () => s[0].Core?.State.Switchover is not null);
        s.For(0.5);
        s.Step("n0's agent is restarted, and the statement ends", () => s.RestartAgent(s[0]), s[0].Mysqld.EndStatement);
        s.Demand("Answered", s.Within("n1 leads", () => s.Leads(s[1], 2), 5), "the switchover waits though no client is in its way");
    });

    /// <summary>After the hand-over is decided, a client starts a statement on n0 that would run for hours.</summary>
    public static readonly Scenario LastMoment = new("a statement that began as its leader stopped is ended", 3, s =>
    {
        var life = s[0].Mysqld.Life;
        s.AskSwitchover(to: s[1]);
        s.Until("the epoch is handed over", () => s.Opened(2));
        s[0].Mysqld.BeginStatement();
        s.Until("n1 leads", () => s.Leads(s[1], 2) || s.Opened(3));
        s.Demand("TheHealthyLive", s[0].Mysqld.Life == life, "n0's mysqld was killed for a statement");
    });
}
