using MySqlHa.Tests.Simulator;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>R14: received transactions are applied, despite client locks and applier errors.</summary>
internal static class ReaderScenarios
{
    /// <summary>Clients of both followers keep their locks for ever, the locks block T, and n0 is lost.</summary>
    public static readonly Scenario LeaderLost = new("readers on followers do not keep a failover from happening", 3, s =>
    {
        s.Step("readers keep their locks", () => s[1].Mysqld.HoldByReader(), () => s[2].Mysqld.HoldByReader());
        var commit = s.Write(s[0]);
        s.Until("T is acknowledged", () => commit.Ok == true);
        s[0].LosePower();
        s.DemandLeader(3, s[1], s[2]);
    });

    /// <summary>The same, and n1 is to lead by a switchover.</summary>
    public static readonly Scenario Switchover = new("a reader on the next leader does not keep a switchover from happening", 3, s =>
    {
        s[1].Mysqld.HoldByReader();
        s.AskSwitchover(to: s[1]);
        _ = s.Write(s[0]);
        s.Demand("Answered", s.Within("n1 leads", () => s.Leads(s[1], 2), 3), "the switchover waits for a reader");
    });

    /// <summary>Nobody waits for n1, but it does not fall behind for ever.</summary>
    public static readonly Scenario ForgottenTransaction = new("a reader holds a follower up for a while only", 3, s =>
    {
        s[1].Mysqld.HoldByReader();
        _ = s.Write(s[0]);
        s.For(3);
        s.Demand("Undisturbed", s[1].Mysqld.ReaderHolds, "a reader was killed at once though nobody waits for its node");
    });

    /// <summary>n1's applier stops after MySQL's row lock timeout. The reader disconnects later.</summary>
    public static readonly Scenario GivenUp = new("an applier that gave up a lock is started again", 3, s =>
    {
        s[1].Mysqld.HoldByReader(rows: true);
        _ = s.Write(s[0]);
        s.Until("n1's applier ended", () => s[1].Mysqld.ApplierErrorNumber == 1205);
        s[1].Mysqld.EndReaders();
    });

    /// <summary>As above, but the reader never disconnects, so the applier times out after each start.</summary>
    public static readonly Scenario GivenUpAgain = new("a reader for whom the applier gives up is ended too", 3, s =>
    {
        s[1].Mysqld.HoldByReader(rows: true);
        _ = s.Write(s[0]);
        s.Until("n1's applier ended", () => s[1].Mysqld.ApplierErrorNumber == 1205);
    });

    /// <summary>T conflicts with data on n1, so n1 can never apply it.</summary>
    public static readonly Scenario Collision = new("who cannot apply what it received is cloned", 3, s =>
    {
        s[1].Mysqld.AddConflict(s.World.UpcomingContent);
        _ = s.Write(s[0]);
    });

    /// <summary>The same with n2 away. Commits wait until n1 has new data.</summary>
    public static readonly Scenario OnlyAcker = new("a node that cannot apply acknowledges nothing, although commits need it", 3, s =>
    {
        s[2].LosePower();
        s.For(2);
        s[1].Mysqld.AddConflict(s.World.UpcomingContent);
        _ = s.Write(s[0]);
        s.Until("n1 stops receiving", () => !Script.Follows(s[1], s[0]));
        _ = s.Write(s[0]);
        s.Demand("Answered", s.Within("n1 follows", () => Script.Follows(s[1], s[0]), 30), "n1 never gets new data");
        s.For(1);
        var commit = s.Write(s[0]);
        s.Demand("Answered", s.Within("it is acknowledged", () => commit.Ok == true, 5), "commits wait for a node that was cloned");
    });

    /// <summary>The same in a paused cluster, where no node is cloned.</summary>
    public static readonly Scenario PausedAcker = new("a node that cannot apply acknowledges nothing until it is repaired", 3, s =>
    {
        s.Pause(paused: true);
        s[2].Mysqld.AddConflict(s.World.UpcomingContent);
        s[1].Mysqld.AddConflict(s.World.UpcomingContent);
        _ = s.Write(s[0]);
        s.For(5);
        var commit = s.Write(s[0]);
        s.For(5);
        s.Demand("Applicable", commit.Ok is null, "a commit was acknowledged by a node that cannot apply it");
        s[1].Mysqld.ClearConflicts();
        s.Demand("Answered", s.Within("it is acknowledged", () => commit.Ok == true, 30), "a repaired node does not follow again");
        s.Pause(paused: false);
    });

    /// <summary>Both appliers fail, and n1's next start would succeed. No data is given up for an error that happens once.</summary>
    public static readonly Scenario FailedOnce = new("a node acknowledges nothing from the first error of its applier", 3, s =>
    {
        s[2].Mysqld.AddConflict(s.World.UpcomingContent);
        s[1].Mysqld.AddConflict(s.World.UpcomingContent);
        _ = s.Write(s[0]);
        s.Until("both appliers have failed", () => s.AllBut(0).All(n => n.Mysqld.ApplierErrorNumber != 0));
        s.For(s[1].Timing.Probe.TotalSeconds * 1.5);
        var commit = s.Write(s[0]);
        s.For(0.03);
        s.Demand("Applicable", commit.Ok is null, "a commit was acknowledged by a node whose applier has failed");
        s[1].Mysqld.ClearConflicts();
        s.Demand("Answered", s.Within("it is acknowledged", () => commit.Ok == true, 2), "a repaired node does not follow again");
        s.Demand("Undisturbed", s[1].Mysqld.Clones == 0, "n1 was cloned for a transient error");
    });
}
