using MySqlHa.Model;

namespace MySqlHa.Api;

/// <summary>
/// Writes the view as metrics. States are written as numbers. Published numbers never change, even if the enums do; each HELP text lists
/// their meanings.
/// </summary>
internal static class Metrics
{
    /// <param name="leaseLeft">The time left on this node's lease, by the clock; zero or less: no lease.</param>
    /// <param name="lease">The length of a lease.</param>
    public static string Of(ClusterView view, TimeSpan leaseLeft, TimeSpan lease)
    {
        var text = new MetricsText();
        Node(text, view, leaseLeft);
        text.Gauge("mysqlha_lease_length_seconds", "Length of a new lease in seconds.", lease.TotalSeconds);
        Cluster(text, view);
        FailoverForecast(text, view);
        Members(text, view);
        VerdictMetrics.Write(text, view);
        ChangeMetrics.Write(text, view);
        StandbyMetrics.Write(text, view, leaseLeft);
        if (view.Backups is { } backups)
        {
            Backups(text, backups);
        }

        if (view.Proxy is { } proxy)
        {
            Proxy(text, proxy);
        }

        text.Counters(
            "mysqlha_events_total",
            "Events that this agent counted since its start, by name.",
            view.Counters.Select(c => (Labels: new[] { ("event", c.Key) }, (double?)c.Value)));
        ProcessMetrics.Write(text);
        return text.ToString();
    }

    public static (string, string)[] LabelsOf(MemberView m) => [("member", m.Name), ("member_id", m.Id.Hex), ("address", m.Address.Host)];

    public static int Number(ElectionStatus status) => status switch
    {
        ElectionStatus.None => 0,
        ElectionStatus.Running => 1,
        ElectionStatus.NoQuorum => 2,
        ElectionStatus.Finished => 3,
        _ => -1,
    };

    public static int Number(MemberRole role) => role switch
    {
        MemberRole.None => 0,
        MemberRole.Leader => 1,
        MemberRole.Follower => 2,
        _ => -1,
    };

    /// <summary>The numbers are the exit codes of Habitat's health-check hook.</summary>
    public static int Number(MemberHealth health) => health switch
    {
        MemberHealth.Ok => 0,
        MemberHealth.Warning => 1,
        MemberHealth.Critical => 2,
        MemberHealth.Unknown => 3,
        _ => -1,
    };

    public static int Number(MemberLiveness liveness) => liveness switch
    {
        MemberLiveness.Alive => 0,
        MemberLiveness.Suspect => 1,
        MemberLiveness.Dead => 2,
        MemberLiveness.Departed => 3,
        _ => -1,
    };

    public static int Number(MysqldState state) => state switch
    {
        MysqldState.Unknown => 0,
        MysqldState.Absent => 1,
        MysqldState.Initialising => 2,
        MysqldState.Starting => 3,
        MysqldState.Running => 4,
        MysqldState.Cloning => 5,
        MysqldState.Stopping => 6,
        MysqldState.Stopped => 7,
        MysqldState.Hung => 8,
        _ => -1,
    };

    private static void Node(MetricsText text, ClusterView view, TimeSpan leaseLeft)
    {
        var me = view.Member(view.Self);
        text.Gauges("mysqlha_info", "This agent; always 1.",
        [
            ([("service_group", view.ServiceGroup.ToString()), ("member_id", view.Self.Hex), ("cluster_id", view.ClusterId),
                ("version", me?.AgentVersion ?? ""), ("mysql_version", me?.MysqlVersion ?? "")], 1),
        ]);
        text.Gauge("mysqlha_healthy", "1 while /health answers 200.", HealthChecks.HealthCheckFailures(view, leaseLeft).IsEmpty ? 1 : 0);
        text.Gauge("mysqlha_leader", "1 while /leader answers 200.", HealthChecks.LeaderCheckFailures(view, leaseLeft).IsEmpty ? 1 : 0);
        text.Gauge(
            "mysqlha_lease_seconds", "Seconds until this node's lease ends; 0 without a lease.", Math.Max(0, leaseLeft.TotalSeconds));
        text.Gauge("mysqlha_raft_term", "Term of the Raft log.", view.Term);
        text.Gauge("mysqlha_raft_leader", "1 on the controller, which is the Raft leader.", view.Controller == view.Self ? 1 : 0);
        text.Gauge("mysqlha_raft_commit_index", "Last log entry known to be committed.", view.CommitIndex);
        text.Gauge("mysqlha_raft_applied_index", "Last log entry applied on this node.", view.AppliedIndex);
    }

    private static void Cluster(MetricsText text, ClusterView view)
    {
        text.Gauge(
            "mysqlha_election_status",
            "Election of the service group: 0 none, 1 running, 2 no quorum, 3 finished.",
            Number(view.Election));
        text.Gauge("mysqlha_epoch", "Number of the current epoch; 0 before the first one.", view.Epoch);
        text.Gauge("mysqlha_epoch_open", "1 while the current epoch is open.", view.EpochOpen ? 1 : 0);
        text.Gauge(
            "mysqlha_epoch_established",
            "1 after followers have acknowledged a commit of the current epoch.",
            view.Established ? 1 : 0);
        text.Gauge("mysqlha_leader_writable", "1 while the leader reports that it accepts writes.", view.LeaderWritable ? 1 : 0);
        text.Gauge("mysqlha_ackers", "Members whose acknowledgements count for commits.", view.Ackers.Length);
        text.Gauge("mysqlha_acks_needed", "Acknowledgements that a commit needs.", view.AcksNeeded);
        text.Gauges(
            "mysqlha_failover_apply_seconds",
            "Seconds of replication lag that the next leader would have to catch up first; missing if unknown.",
            [([], view.Explanation?.NextBehindSeconds)]);
        text.Gauge("mysqlha_paused", "1 while automatic failover is paused.", view.Paused ? 1 : 0);
        text.Gauge(
            "mysqlha_archived_transactions",
            "Transactions that were archived and undone, in all epochs of this node's history.",
            view.History.Sum(e => e.Archived.Sum(a => (double)a.Transactions.Count)));
    }

    /// <summary>Writes what would happen if the leader failed now, and the reasons for the cluster's state.</summary>
    private static void FailoverForecast(MetricsText text, ClusterView view)
    {
        // On a standalone node these metrics would raise an alarm for ever.
        if (view is { Explanation: { } outlook, Standalone: false })
        {
            text.Gauge(
                "mysqlha_failover_possible", "1 while another node could take over automatically.", outlook.FailoverPossible ? 1 : 0);
            text.Gauge(
                "mysqlha_promises_needed", "Number of ackers that have to promise before another node can lead.", outlook.PromisesNeeded);
            text.Gauge(
                "mysqlha_promises_possible", "Number of ackers that could promise if the leader failed now.", outlook.PromisesPossible);
        }

        text.Gauges("mysqlha_reason", "Reasons for the state of the cluster, by code; 1 while the reason applies.",
            view.Reasons.Select(r => r.Code).Distinct()
            .Select(code => (Labels: new[] { ("code", code) }, (double?)1)));
    }

    /// <summary>Unknown values are left out.</summary>
    private static void Backups(MetricsText text, BackupsStatus backups)
    {
        void One(string name, string help, double? value) => text.Gauges($"mysqlha_backup_{name}", help, [([], value)]);
        static double? Seconds(DateTimeOffset? time) => time?.ToUnixTimeSeconds();

        One("archived_timestamp_seconds", "Unix time up to which all commits are archived.", Seconds(backups.ArchivedUntil));
        One("copy_timestamp_seconds", "Unix time at which the newest base copy was begun.", Seconds(backups.Copied));
        One("proof_timestamp_seconds", "Unix time at which the newest comparison of restored backups was begun.",
            Seconds(backups.Proof?.Begun));
        One("proof_duration_seconds", "How long the newest comparison of restored backups took.", backups.Proof?.Seconds);
        One("proof_success", "1 if the newest comparison found no difference.", backups.Proof is { } proof ? proof.Holds ? 1 : 0 : null);
        One("stored_bytes", "Bytes that the backups take in their storage.", backups.Stored?.Bytes);
        One("stored_objects", "Objects that the backups have in their storage.", backups.Stored?.Objects);
    }

    private static void Proxy(MetricsText text, ProxyView proxy)
    {
        ((string, string)[] Labels, double? Value) Of(string port, long? value) => ([("port", port)], value);
        void Count(string name, string help, long value) => text.Counters($"mysqlha_proxy_{name}_total", help, [([], value)]);

        text.Gauges("mysqlha_proxy_clients", "Clients connected to this node's proxy now, by port.",
            [Of("read-write", proxy.ReadWrite.Clients), Of("read-only", proxy.ReadOnly.Clients), Of("binlog", proxy.Binlog?.Clients)]);
        text.Gauge(
            "mysqlha_proxy_max_clients", "Largest number of clients that the proxy accepts, all ports together.", proxy.MaxConnections);
        text.Counters("mysqlha_proxy_accepted_total", "Clients accepted, by port.",
            [Of("read-write", proxy.ReadWrite.Accepted), Of("read-only", proxy.ReadOnly.Accepted), Of("binlog", proxy.Binlog?.Accepted)]);
        Count("waited", "Clients that had to wait for a server.", proxy.Waited);
        Count("waited_in_vain", "Clients refused after waiting for a server.", proxy.WaitedInVain);
        Count("turned_away", "Clients refused at once because too many were connected or waiting.", proxy.TurnedAway);
        Count("closed_by_epoch", "Connections closed because the leader's epoch had ended.", proxy.ClosedByEpoch);
        Count("closed_by_serving", "Read connections closed because their server stopped serving reads.", proxy.ClosedByServing);
        Count("connect_failed", "Failed connection attempts to servers.", proxy.ConnectFailed);
        Count("bytes", "Bytes forwarded, both directions together.", proxy.Bytes);
        text.Gauge("mysqlha_sessions_up", "1 if this node's session proxy runs.", proxy.Sessions is null ? 0 : 1);
        Sessions(text, [.. proxy.Sidecars.Prepend(proxy.Sessions).OfType<SessionProxyView>()]);
    }

    private static void Sessions(MetricsText text, SessionProxyView[] proxies)
    {
        IEnumerable<((string, string)[], double?)> Each(Func<SessionProxyView, long> value) =>
            proxies.Select(p => (new[] { ("proxy", p.Name) }, (double?)value(p)));
        IEnumerable<((string, string)[], double?)> By(string label, Func<SessionProxyView, IReadOnlyDictionary<string, long>> counts) =>
            proxies.SelectMany(p => counts(p).Select(c => (new[] { ("proxy", p.Name), (label, c.Key) }, (double?)c.Value)));

        text.Gauges("mysqlha_sessions_clients", "Clients connected to a session proxy now.", Each(p => p.Clients));
        text.Gauges("mysqlha_sessions_pinned", "Sessions that a change of leader would close now.", Each(p => p.Pinned));
        text.Counters("mysqlha_sessions_moved_total", "Sessions that continued on another server.", Each(p => p.Moved));
        text.Counters("mysqlha_sessions_closed_total", "Sessions that the proxy closed, by reason.", By("reason", p => p.Closed));
        text.Counters(
            "mysqlha_sessions_interrupted_total", "Commands whose server was lost, by outcome.", By("outcome", p => p.Interrupted));
    }

    private static void Members(MetricsText text, ClusterView view)
    {
        void Each(string name, string help, Func<MemberView, double?> value) =>
            text.Gauges($"mysqlha_member_{name}", help, view.Members.Select(m => (LabelsOf(m), value(m))));

        Each("role", "0 none, 1 leader, 2 follower.", m => Number(m.Role));
        Each("health", "0 ok, 1 warning, 2 critical, 3 unknown.", m => Number(m.Health));
        Each("liveness", "0 alive, 1 suspect, 2 confirmed dead, 3 departed.", m => Number(m.Liveness));
        Each(
            "mysqld_state",
            "0 unknown, 1 absent, 2 initialising, 3 starting, 4 running, 5 cloning, 6 stopping, 7 stopped, 8 hung.",
            m => Number(m.Mysqld));
        Each("epoch", "Epoch in which the member leads or follows; 0 if it does neither.", m => m.Epoch);
        Each("writable", "1 while the member accepts writes.", m => m.Writable ? 1 : 0);
        Each("acker", "1 if the member's acknowledgements count for commits.", m => m.Acker ? 1 : 0);
        Each("receiver_running", "1 while the member receives changes from the leader.", m => m.ReceiverRunning ? 1 : 0);
        Each("applier_running", "1 while the member applies what it has received.", m => m.ApplierRunning ? 1 : 0);
        Each("lag_seconds", "Seconds between a commit on the leader and its application on the member; missing if unknown.",
            m => m.LagSeconds);
        Each("defect", "1 while the member's data differs from the leader's or is damaged.", m => m.Defect is null ? 0 : 1);
        Each("verified_timestamp_seconds", "Unix time since which all data of the member is verified; 0: it is not; missing if unknown.",
            m => m.Checks is null ? null : m.VerifiedAt()?.ToUnixTimeSeconds() ?? 0);
        Each("checks_on_schedule", "1 while the checks of the member's data are recent, or under way in time; missing if unknown.",
            m => m.Checks is null ? null : m is { Checks.IsOnSchedule: true, Defect: null } ? 1 : 0);
        Each("logins_refused_without_tls", "Logins that the member refused because the client used no TLS; missing if unknown.",
            m => m.TimeZones is null ? null : m.TlsRefusals?.Count ?? 0);
        Each("clients", "Sessions of the member's mysqld, without those of agents and replication.", m => m.Usage?.Clients);
        Each("disk_size_bytes", "Size of the disk with the member's data.", m => m.DiskSize);
        Each("disk_free_bytes", "Free space on the disk with the member's data.", m => m.DiskFree);
        Each("root_free_bytes", "Free space on the root disk of the member's machine.", m => m.Usage?.RootFree);
        Each("memory_available_bytes", "Memory that the member's machine or container has left.", m => m.Usage?.MemoryAvailable);
        Each("needs_reboot_timestamp_seconds", "Unix time since which the member's machine has needed a reboot; 0: no need is known.",
            m => m.NeedsReboot?.Since.ToUnixTimeSeconds() ?? 0);
        Each("data_bytes", "Size of the member's tables, indexes and undo logs.", m => m.Usage?.DataBytes);
        Each("binlog_bytes", "Size of the member's binary logs.", m => m.Usage?.BinlogBytes);
        Each("disk_full_seconds", "Forecast of the time until the member's disk is full; +Inf without growth; missing in the first hour.",
            m => m.Usage?.FullInSeconds());
        Each("one_flush", "1 while the member reports that its commits wait for one disk flush instead of two.",
            m => m.OneFlush is { InForce: true } ? 1 : 0);
        Each("sync_seconds", "Median time of a sync of the member's disk; missing if unknown.", m => m.SyncMilliseconds / 1000.0);
        Each("certificate_expiry_timestamp_seconds",
            "Unix time at which the certificate of the member's mysqld expires; missing if unknown.",
            m => m.CertificateExpires?.ToUnixTimeSeconds());
        Each("report_age_seconds", "Seconds since the member's last report; missing if this node never received one.",
            m => m.ReportAgeSeconds);
        Each("gtids_missing", "Transactions of the leader that the member has not received; missing if unknown.",
            m => GtidGap.Of(view, m)?.Missing);
        Each("gtids_behind", "Transactions of the leader that the member has not applied; missing if unknown.",
            m => GtidGap.Of(view, m)?.Behind);
        Each("problems", "Number of problems that the member reports.", m => m.Problems.Length);
        Each("voter", "1 if the member votes.", m => m.Voter ? 1 : 0);
        text.Gauges(
            "mysqlha_member_problem",
            "Problems that the member reports, by code; 1 while it reports the problem.",
            from m in view.Members
            from code in m.Problems.Select(p => p.Code).Distinct()
            select (Labels: LabelsOf(m).Append(("code", code)).ToArray(), (double?)1));
    }
}
