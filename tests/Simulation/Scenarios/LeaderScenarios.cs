using MySqlHa.Tests.Simulator;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>R10, R11, R12 and fencing: a leader's mysqld or agent dies, freezes or restarts.</summary>
internal static class LeaderScenarios
{
    /// <summary>
    /// The acknowledgement of T is lost while n0's binary log rotation waits for T. No marker can be written, and n1 and n2 already hold T,
    /// so neither acknowledges it again.
    /// </summary>
    public static readonly Scenario LostBesideRotation = new("writes go on where no marker can free a lost acknowledgement", 3, s =>
    {
        var followers = s.AllBut(0).ToList();
        s[0].Mysqld.FillFile();
        followers.ForEach(f => f.Mysqld.AckDelay = TimeSpan.FromSeconds(0.02));
        var last = s.Write(s[0]);
        s.For(0.01);
        followers.ForEach(f => f.Mysqld.AcksLost = true);
        _ = s.Write(s[0]);
        s.Until("the last commit of the file is acknowledged", () => last.Ok == true);
        s.For(0.01);
        followers.ForEach(f => (f.Mysqld.AckDelay, f.Mysqld.AcksLost) = (TimeSpan.Zero, false));
        s.Demand("Answered", s.Within("another leads", () => followers.Any(f => s.Leads(f, 2)), 15), "writes are blocked for ever");
        s.DemandLeader(5, s[1], s[2]);
    });

    /// <summary>n0 reads no more acknowledgements. Its clients keep sending commits, which n1 and n2 receive.</summary>
    public static readonly Scenario AcksUnread = new("a leader that reads no acknowledgements is replaced while clients write", 3, s =>
    {
        var followers = s.AllBut(0).ToList();
        followers.ForEach(f => f.Mysqld.AcksLost = true);
        for (var commit = 0; commit < 300 && !s.Opened(2); commit++)
        {
            _ = s.Write(s[0]);
            s.For(0.05);
        }

        s.Demand("Answered", s.Opened(2), "writes are blocked while clients keep sending");
        followers.ForEach(f => f.Mysqld.AcksLost = false);
        s.DemandLeader(5, s[1], s[2]);
    });

    /// <summary>
    /// T is only in n0's binary log when mysqld dies, and the restart commits it. n0 leads again, but no client may read T before a marker
    /// is acknowledged. Then n0 fails, and n1 leads without T, which was never confirmed.
    /// </summary>
    public static readonly Scenario NothingReadEarly = new("nobody reads before a marker is acknowledged", 3, s =>
    {
        s.MakeController(s[1]);
        s.CutControl(s[2]);
        s.CutData(s[0], s[1]);
        s.CutData(s[0], s[2]);
        var t = s.Write(s[0]);
        s.Step("n0's mysqld is killed", () => s[0].KillMysqld("killed"));
        s.Until("n0 leads again, with T", () => s.Leads(s[0], 2) && s[0].Mysqld.Rows.Contains(t.Content));
        s.For(1);
        s.Step("n0's host is lost", () => s[0].LosePower());
        s.HealControl(s[2]);
        s.DemandLeader(10, s[1], s[2]);
    });

    /// <summary>
    /// When n0 fails, T is only on n0 and n1, one acknowledgement short. n4 is unreachable, so n1's promise is needed and n1 leads with T
    /// applied. n1 reaches no follower and fails too; the others lead without T. No client may have read T on a leader.
    /// </summary>
    public static readonly Scenario UnsettledUnread = new("nobody reads on a new leader what only it has", 5, s =>
    {
        s.MakeController(s[2]);
        s.CutControl(s[4]);
        s.AllBut(0, 1).ToList().ForEach(n => s.CutData(s[0], n));
        var t = s.Write(s[0]);
        s.Until("n1 has applied T", () => s[1].Mysqld.Rows.Contains(t.Content));
        s.Step("n0's host is lost", () => s[0].LosePower());
        s.Until("epoch 2 is open", () => s.Opened(2));
        s.AllBut(0, 1).ToList().ForEach(n => s.CutData(s[1], n));
        s.Until("n1 leads", () => s.Leads(s[1], 2));
        s.For(0.3);
        s.Step("n1's host is lost", () => s[1].LosePower());
        s.HealControl(s[4]);
        s.DemandLeader(10, s[2], s[3], s[4]);
    });

    /// <summary>
    /// n1 leads with T, which n2 does not have: clients are shut out. The acknowledgements of its first markers are lost, and MySQL repeats
    /// none. No client's commit can complete them: another marker has to.
    /// </summary>
    public static readonly Scenario LostAcknowledgements = new("markers that wait for ever do not shut the clients out", 3, s =>
    {
        s.MakeController(s[2]);
        s.WriteReceivedBy(s[0], s[1]);
        s.Until("n1 has applied T", () => s[1].Mysqld.Executed.Contains(s[0].Mysqld.Executed));
        s[2].Mysqld.AcksLost = true;
        s.Step("n0's host is lost", () => s[0].LosePower());
        s.Until("n1 leads, and n2 follows", () => s.Leads(s[1], 2) && Script.Follows(s[2], s[1]));
        s.For(3);
        s[2].Mysqld.AcksLost = false;
        s.DemandLeader(10, s[1], s[2]);
    });

    /// <summary>n0 is isolated and its mysqld dies. It stays down, because another node may lead by now.</summary>
    public static readonly Scenario StaysDown = new("mysqld stays down until a majority told the epochs", 3, s =>
    {
        s.CutControl(s[0]);
        s[0].KillMysqld("killed");
        s.Until("n0's mysqld is down", () => !s[0].Mysqld.Running);
        s.For(3);
        s.Demand("StaysDown", !s[0].Mysqld.Running, "n0 started mysqld though it reaches nobody");
    });

    /// <summary>The agent of n0 is frozen. Its guard kills mysqld before n1 is writable: no client reads old data there.</summary>
    public static readonly Scenario FrozenAgent = new("a guard ends a frozen agent's mysqld before another is writable", 3, s =>
    {
        s.Step("the agent of n0 is frozen", () => s[0].Freeze(SimProcess.Agent, TimeSpan.FromSeconds(6)));
        s.Until("another leads", () => s.AllBut(0).Any(n => s.Leads(n, 2)));
        s.Demand("OneServing", !s[0].Mysqld.Running, "n0's mysqld runs on, though nobody renews its lease");
    });

    /// <summary>
    /// n1's agent and mysqld freeze while the statement that makes it writable is in flight. After thawing, mysqld would run it although
    /// another node leads by then.
    /// </summary>
    public static readonly Scenario FrozenOpening = new("a guard ends a mysqld that would be opened late", 3, s =>
    {
        s.AskFailover(to: s[1]);
        s.Until("n1 is being opened", () => s[1].Mysqld.SemiSyncSource);
        s.Step("all of n1 but its guard is frozen", () => s[1].Freeze(SimProcess.Agent, TimeSpan.FromSeconds(8)),
            () => s[1].Freeze(SimProcess.Mysqld, TimeSpan.FromSeconds(8)));
        s.Until("another leads", () => s.AllBut(1).Any(n => s.Leads(n, 3)));
        s.For(8);
    });

    /// <summary>
    /// n0's agent and guard are frozen, so nothing fences its mysqld. Clients can read stale data there, but no write is confirmed, because
    /// the followers have promised.
    /// </summary>
    public static readonly Scenario FrozenGuard = new("a mysqld that nobody fences acknowledges nothing", 3, s =>
    {
        s.CutData(s[0], s[1]);
        s.Step("agent and guard of n0 are frozen", () => s[0].Freeze(SimProcess.Agent, TimeSpan.FromSeconds(6)),
            () => s[0].Freeze(SimProcess.Guard, TimeSpan.FromSeconds(6)));
        s.Until("n2 has promised", () => Script.Promised(s[2], 1));
        var t = s.Write(s[0]);
        s.Until("n1 leads", () => s.Leads(s[1], 2));
        s.For(1);
        s.Demand("NothingLost", t.Ok is null, "the old leader answered a client");
        s.DemandLeader(5, s[1]);
    });

    /// <summary>
    /// n0's agent restarts within its lease and is briefly unreachable. mysqld keeps running, the epoch stays, and no commit fails.
    /// </summary>
    public static readonly Scenario QuickRestart = new("an agent back within its lease changes nothing", 3, s =>
    {
        var life = s[0].Mysqld.Life;
        s[0].StopAgent();
        s.For(0.3);
        var t = s.Write(s[0]);
        s.CutControl(s[0]);
        s[0].StartAgent();
        s.For(0.1);
        s.HealControl(s[0]);
        s.For(5);
        s.Demand("Undisturbed", s[0].Mysqld.Life == life && s.Leads(s[0], 1), "the restart of n0's agent cost it its mysqld or its epoch");
        s.Demand("Undisturbed", t.Ok == true, "a commit during the restart of n0's agent was not acknowledged");
    });

    /// <summary>
    /// n1's agent dies as soon as n1 leads. The next agent's log has the entry that opens epoch 2, but not yet as committed. So it holds
    /// the lease of an epoch that it does not know, and must keep leading.
    /// </summary>
    public static readonly Scenario RestartAtOnce = new("an agent back before its log tells of its epoch changes nothing", 3, s =>
    {
        s.MakeController(s[2]);
        s.AskFailover(to: s[1]);
        s.Until("n1 leads", () => s.Leads(s[1], 2));
        var life = s[1].Mysqld.Life;
        s.RestartAgent(s[1]);
        s.For(3);
        s.Demand("Undisturbed", s[1].Mysqld.Life == life && s.Leads(s[1], 2), "the restart of n1's agent cost it its mysqld or its epoch");
    });

    /// <summary>
    /// n0's clock jumps, which times semi-sync out. A second later T is written while no follower is attached, and n0 fails.
    /// </summary>
    public static readonly Scenario SemiSyncOff = new("a leader whose semi-sync went off switches it on again", 3, s =>
    {
        s.Step("the clock of n0 jumps", s[0].Mysqld.TimeOutSemiSync);
        s.For(1);
        s.CutData(s[0], s[1]);
        s.CutData(s[0], s[2]);
        var t = s.Write(s[0]);
        s.For(0.1);
        s.Demand("NothingLost", t.Ok is null, "a commit was confirmed although no follower has it");
        s.Step("n0's host is lost", () => s[0].LosePower());
        s.DemandLeader(10, s[1], s[2]);
    });

    /// <summary>T is on n1 and n2, but both acknowledgements were lost: MySQL repeats neither. A marker releases T's client.</summary>
    public static readonly Scenario LostAcknowledgement = new("a marker releases clients whose acknowledgement was lost", 3, s =>
    {
        (s[1].Mysqld.AcksLost, s[2].Mysqld.AcksLost) = (true, true);
        var t = s.Write(s[0]);
        s.Until("n1 and n2 have T", () => t.IsOn(s[1]) && t.IsOn(s[2]));
        (s[1].Mysqld.AcksLost, s[2].Mysqld.AcksLost) = (false, false);
        _ = s.Within("T is acknowledged", () => t.Ok is not null, 3);
        s.Demand("Answered", t.Ok == true, "T's client still waits, 3 s after both followers had T");
    });

    /// <summary>n0 is read-only but keeps its lease, so no other node is promoted and no client can write.</summary>
    public static readonly Scenario ReadOnlyByHand = new("a leader that somebody made read-only is opened again", 3, s =>
    {
        s.Step("n0 is made read-only by hand", s[0].Mysqld.CloseForWrites);
        s.For(1);
        s.DemandLeader(5, [.. s.AllBut()]);
        s.Demand("Undisturbed", s.Leads(s[0], 1), "n0 lost its epoch");
    });

    /// <summary>
    /// On a busy machine all of the agent's statements, including probes, take seconds, but mysqld accepts connections. A kill would cause
    /// a recovery, which adds load.
    /// </summary>
    public static readonly Scenario BusyMachine = new("a mysqld that is slow is left alone", 3, s =>
    {
        s[0].Mysqld.SlowStatements = s[1].Mysqld.SlowStatements = TimeSpan.FromSeconds(8);
        s.For(20);
        s.Demand("Undisturbed", s.Leads(s[0], 1), "a leader whose mysqld is only slow was replaced");
    });

    /// <summary>A follower's agent freezes for a while. It must not count that time as mysqld being unresponsive.</summary>
    public static readonly Scenario PausedAgent = new("an agent that stood still does not blame its mysqld", 3, s =>
    {
        for (var time = 0; time < 5; time++)
        {
            s[1].Freeze(SimProcess.Agent, TimeSpan.FromSeconds(15));
            s.For(20);
        }
    });

    /// <summary>
    /// An account is created on n0 while no follower is attached. The statement waits for an acknowledgement and holds a lock that blocks
    /// the followers' logins. Only killing mysqld resolves this deadlock.
    /// </summary>
    public static readonly Scenario NobodyCanLogIn = new("a commit that keeps its ackers out does not stop all writes", 3, s =>
    {
        s.AllBut(0).ToList().ForEach(n => s.CutData(s[0], n));
        s.Until("nobody is attached", () => s[0].Mysqld.Dumps.Count == 0);
        s.ChangeAccount(s[0]);
        s.AllBut(0).ToList().ForEach(n => s.HealData(s[0], n));
        _ = s.Within("the next epoch is open", () => s.Opened(2), 10);
        s.DemandLeader(10, s[0], s[1], s[2]);
    });

    /// <summary>The same, and n0's agent is restarted. Each of its logins times out before ten of its leases are over.</summary>
    public static readonly Scenario AgentCannotLogIn = new("a commit that keeps a restarted agent out does not stop all writes", 3, s =>
    {
        s.AllBut(0).ToList().ForEach(n => s.CutData(s[0], n));
        s.Until("nobody is attached", () => s[0].Mysqld.Dumps.Count == 0);
        s.ChangeAccount(s[0]);
        s.AllBut(0).ToList().ForEach(n => s.HealData(s[0], n));
        s[0].Timing = Weights.Timing with { Lease = TimeSpan.FromSeconds(1.5) };
        s.RestartAgent(s[0]);
        s.DemandLeader(20, s[1], s[2]);
    });

    /// <summary>n0 is fenced while T is only on n0 and its client waits. A kill does not confirm T; a shutdown would.</summary>
    public static readonly Scenario KilledNotAsked = new("the fence tells no client OK", 3, s =>
    {
        s.CutData(s[0], s[1]);
        s.CutData(s[0], s[2]);
        s.Write(s[0]);
        s.AskFailover(to: s[1]);
        s.Until("n1 leads", () => s.Leads(s[1], 2));
    });

    /// <summary>
    /// n0 loses T, which n4 holds but which was never confirmed. After a clone, n0 leads again and commits. Under the old server_uuid that
    /// commit would reuse T's GTID. When n4 finally returns and follows n1, it would mistake T for that commit and skip it.
    /// </summary>
    public static readonly Scenario NewIdentity = new("a server that lost transactions gets another identity", 5, s =>
    {
        foreach (var node in s.AllBut(0, 4))
        {
            s.CutData(s[0], node);
        }

        var t = s.Write(s[0]);
        s.Until("n4 has T", () => t.IsOn(s[4]));
        s[0].LosePower();
        s.CutControl(s[4]);
        s.World.Nodes.Take(4).ToList().ForEach(n => s.CutData(n, s[4]));
        s.DemandLeader(10, s[1], s[2], s[3]);
        s.World.Nodes.Take(4).ToList().ForEach(n => s.HealData(n, s[0]));
        s[0].StartAgent();
        s.Until("n0 follows, and is whole", () => s[0].Mysqld.Receiver is { Attached: true } && Script.IsWhole(s[0]));
        s.For(1);
        s.AskSwitchover(to: s[0]);
        s.Until("n0 leads again", () => s.World.Checkers.EpochOf(s[0]) > 1 && Script.Writable(s[0]));
        var another = s.Write(s[0]);
        s.Until("its commit is acknowledged", () => another.Ok == true);
        s.For(1);
        s.AskSwitchover(to: s[1]);
        s.Until("n1 leads again", () => s.Leads(s[1], 4) && Script.Writable(s[1]));
    });
}
