namespace MySqlHa.Infra.Plan;

/// <summary>The systemd units.</summary>
public static class Units
{
    /// <summary>
    /// The agent. Stopping the unit stops only the agent (KillMode=process); the next agent adopts its mysqld. PrivateTmp is off because
    /// mysqld's /tmp would vanish with the agent. The agent needs the data volume, or it would start as a new node. A leader hands over
    /// before a power-off. If the OOM killer ends mysqld, the agent keeps running and repairs it (OOMPolicy); by default systemd would stop
    /// the agent too.
    /// </summary>
    public static string Agent(ClusterPlan plan) =>
        $"""
        [Unit]
        Description=MySqlHaStack agent ({plan.ServiceGroup})
        Wants=network-online.target mysqlha-fence.service mysqlha-guard.service
        After=network-online.target mysqlha-fence.service mysqlha-guard.service
        RequiresMountsFor={Paths.Data}
        StartLimitIntervalSec=0

        [Service]
        Type=exec
        User=mysqlha
        Group=mysqlha
        ExecStartPre=/usr/bin/mountpoint -q {Paths.Data}
        ExecStart={Paths.Current}/mysqlha agent --config /etc/mysqlha/agent.yaml
        ExecStop=-/opt/mysqlha/hand-over
        KillMode=process
        TimeoutStopSec=60
        Restart=always
        RestartSec=1
        LimitNOFILE=1048576
        LimitCORE=0
        OOMScoreAdjust=-600
        OOMPolicy=continue
        UMask=0077
        NoNewPrivileges=yes
        ProtectSystem=full
        ProtectHome=yes

        [Install]
        WantedBy=multi-user.target

        """;

    /// <summary>
    /// The guard, which kills a mysqld whose agent misses its deadline. A restart loses no state, so a rollout begins with the guard, and
    /// systemd always restarts it at once. At shutdown it stops after the agent.
    /// </summary>
    public const string Guard =
        $"""
        [Unit]
        Description=Ends a mysqld whose agent is frozen or gone
        Before=mysqlha.service
        After=mysqlha-fence.service
        RequiresMountsFor={Paths.Data}
        StartLimitIntervalSec=0

        [Service]
        Type=exec
        User=mysqlha
        Group=mysqlha
        ExecStartPre=/usr/bin/mountpoint -q {Paths.Data}
        ExecStart={Paths.Current}/mysqlha guard --data {Paths.Data}
        Restart=always
        RestartSec=100ms
        Nice=-10
        LimitCORE=0
        OOMScoreAdjust=-900
        UMask=0077
        NoNewPrivileges=yes
        ProtectSystem=full
        ProtectHome=yes

        [Install]
        WantedBy=multi-user.target

        """;

    /// <summary>
    /// At a power-off systemd sends SIGTERM to whatever still runs. A mysqld that gets it tells waiting clients that their commits are
    /// done, though no follower has them. So this unit, which stops after the agent and only when the machine does, kills mysqld first.
    /// </summary>
    public const string Fence =
        $"""
        [Unit]
        Description=Ends mysqld by SIGKILL before the machine stops
        Before=mysqlha.service
        RequiresMountsFor={Paths.Data}

        [Service]
        Type=oneshot
        RemainAfterExit=yes
        ExecStart=/bin/true
        ExecStop=/opt/mysqlha/fence

        [Install]
        WantedBy=multi-user.target

        """;
}
