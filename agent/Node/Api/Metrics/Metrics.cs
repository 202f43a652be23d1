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
        text.Gauge(
            "mysqlha_lease_length_seconds",
            "Length of a new lease in seconds.",
            lease.TotalSeconds);
        Cluster(text, view);
        FailoverForecast(text, view);
        MemberMetrics.Write(text, view);
        VerdictMetrics.Write(text, view);
        ChangeMetrics.Write(text, view);
        StandbyMetrics.Write(text, view, leaseLeft);
        if (view.Backups is { } backups)
        {
            Backups(text, backups);
        }

        if (view.Proxy is { } proxy)
        {
            ProxyMetrics.Write(text, proxy);
        }

        text.Counters(
            "mysqlha_events_total",
            "Events that this agent counted since its start, by name.",
            view.Counters.Select(c => (Labels: new[] { ("event", c.Key) }, (double?)c.Value)));
        text.Gauges(
            "mysqlha_background_job_success_timestamp_seconds",
            "When each background job of this agent last succeeded or had nothing to do; 0: not since the agent started.",
            view.Jobs.Select(job => (Labels: new[] { ("name", job.Name) }, (double?)(job.SucceededAt?.ToUnixTimeSeconds() ?? 0))));
        text.Gauges(
            "mysqlha_background_job_failing",
            "1 if the background job has failed three times in a row, and for 30 s.",
            view.Jobs.Select(job => (Labels: new[] { ("name", job.Name) }, (double?)(job.Problem.Length > 0 ? 1 : 0))));
        ProcessMetrics.Write(text);
        return text.ToString();
    }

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
        (string, string)[] identity =
        [
            ("service_group", view.ServiceGroup.ToString()),
            ("member_id", view.Self.Hex),
            ("cluster_id", view.ClusterId),
            ("version", me?.AgentVersion ?? ""),
            ("mysql_version", me?.MysqlVersion ?? ""),
        ];
        var isHealthy = HealthChecks.HealthCheckFailures(view, leaseLeft).IsEmpty;
        var isLeader = HealthChecks.LeaderCheckFailures(view, leaseLeft).IsEmpty;

        text.Gauges("mysqlha_info", "This agent; always 1.", [(identity, 1)]);
        text.Flag("mysqlha_healthy", "1 while /health answers 200.", isHealthy);
        text.Flag("mysqlha_leader", "1 while /leader answers 200.", isLeader);
        text.Gauge(
            "mysqlha_lease_seconds",
            "Seconds until this node's lease ends; 0 without a lease.",
            Math.Max(0, leaseLeft.TotalSeconds));
        text.Gauge("mysqlha_raft_term", "Term of the Raft log.", view.Term);
        text.Flag(
            "mysqlha_raft_leader",
            "1 on the controller, which is the Raft leader.",
            view.Controller == view.Self);
        text.Gauge(
            "mysqlha_raft_commit_index",
            "Last log entry known to be committed.",
            view.CommitIndex);
        text.Gauge(
            "mysqlha_raft_applied_index",
            "Last log entry applied on this node.",
            view.AppliedIndex);
    }

    private static void Cluster(MetricsText text, ClusterView view)
    {
        text.Gauge(
            "mysqlha_election_status",
            "Election of the service group: 0 none, 1 running, 2 no quorum, 3 finished.",
            Number(view.Election));
        text.Gauge(
            "mysqlha_epoch",
            "Number of the current epoch; 0 before the first one.",
            view.Epoch);
        text.Flag("mysqlha_epoch_open", "1 while the current epoch is open.", view.EpochOpen);
        text.Flag(
            "mysqlha_epoch_established",
            "1 after followers have acknowledged a commit of the current epoch.",
            view.Established);
        text.Flag(
            "mysqlha_leader_writable",
            "1 while the leader reports that it accepts writes.",
            view.LeaderWritable);
        text.Gauge(
            "mysqlha_ackers",
            "Members whose acknowledgements count for commits.",
            view.Ackers.Length);
        text.Gauge("mysqlha_acks_needed", "Acknowledgements that a commit needs.", view.AcksNeeded);
        text.Gauges(
            "mysqlha_failover_apply_seconds",
            "Seconds of replication lag that the next leader would have to catch up first; "
            + "missing if unknown.",
            [([], view.Explanation?.NextBehindSeconds)]);
        text.Flag("mysqlha_paused", "1 while automatic failover is paused.", view.Paused);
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
            text.Flag(
                "mysqlha_failover_possible",
                "1 while another node could take over automatically.",
                outlook.FailoverPossible);
            text.Gauge(
                "mysqlha_promises_needed",
                "Number of ackers that have to promise before another node can lead.",
                outlook.PromisesNeeded);
            text.Gauge(
                "mysqlha_promises_possible",
                "Number of ackers that could promise if the leader failed now.",
                outlook.PromisesPossible);
        }

        var codes = view.Reasons.Select(reason => reason.Code).Distinct();
        text.Gauges(
            "mysqlha_reason",
            "Reasons for the state of the cluster, by code; 1 while the reason applies.",
            codes.Select(code => (Labels: new[] { ("code", code) }, (double?)1)));
    }

    /// <summary>Unknown values are left out.</summary>
    private static void Backups(MetricsText text, BackupsStatus backups)
    {
        void One(string name, string help, double? value) =>
            text.Gauge($"mysqlha_backup_{name}", help, value);
        static double? Seconds(DateTimeOffset? time) => time?.ToUnixTimeSeconds();

        One(
            "archived_timestamp_seconds",
            "Unix time up to which all commits are archived.",
            Seconds(backups.ArchivedUntil));
        One(
            "copy_timestamp_seconds",
            "Unix time at which the newest base copy was begun.",
            Seconds(backups.Copied));
        One(
            "proof_timestamp_seconds",
            "Unix time at which the newest comparison of restored backups was begun.",
            Seconds(backups.Proof?.Begun));
        One(
            "proof_duration_seconds",
            "How long the newest comparison of restored backups took.",
            backups.Proof?.Seconds);
        One(
            "proof_success",
            "1 if the newest comparison found no difference.",
            backups.Proof?.Holds switch { true => 1, false => 0, null => null });
        One("stored_bytes", "Bytes that the backups take in their storage.", backups.Stored?.Bytes);
        One(
            "stored_objects",
            "Objects that the backups have in their storage.",
            backups.Stored?.Objects);
    }
}
