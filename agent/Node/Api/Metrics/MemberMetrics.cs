using MySqlHa.Model;

namespace MySqlHa.Api;

/// <summary>Writes the metrics that have one sample for each member.</summary>
internal static class MemberMetrics
{
    public static void Write(MetricsText text, ClusterView view)
    {
        void Each(string name, string help, Func<MemberView, double?> value)
        {
            var samples = view.Members.Select(m => (LabelsOf(m), value(m)));
            text.Gauges($"mysqlha_member_{name}", help, samples);
        }

        Each("role", "0 none, 1 leader, 2 follower.", m => Metrics.Number(m.Role));
        Each("health", "0 ok, 1 warning, 2 critical, 3 unknown.", m => Metrics.Number(m.Health));
        Each(
            "liveness",
            "0 alive, 1 suspect, 2 confirmed dead, 3 departed.",
            m => Metrics.Number(m.Liveness));
        Each(
            "mysqld_state",
            "0 unknown, 1 absent, 2 initialising, 3 starting, 4 running, 5 cloning, 6 stopping, "
            + "7 stopped, 8 hung.",
            m => Metrics.Number(m.Mysqld));
        Each(
            "epoch",
            "Epoch in which the member leads or follows; 0 if it does neither.",
            m => m.Epoch);
        Each("writable", "1 while the member accepts writes.", m => m.Writable ? 1 : 0);
        Each(
            "acker",
            "1 if the member's acknowledgements count for commits.",
            m => m.Acker ? 1 : 0);
        Each(
            "receiver_running",
            "1 while the member receives changes from the leader.",
            m => m.ReceiverRunning ? 1 : 0);
        Each(
            "applier_running",
            "1 while the member applies what it has received.",
            m => m.ApplierRunning ? 1 : 0);
        Each(
            "lag_seconds",
            "Seconds between a commit on the leader and its application on the member; "
            + "missing if unknown.",
            m => m.LagSeconds);
        Each(
            "defect",
            "1 while the member's data differs from the leader's or is damaged.",
            m => m.Defect is null ? 0 : 1);
        Each(
            "verified_timestamp_seconds",
            "Unix time since which all data of the member is verified; 0: it is not; "
            + "missing if unknown.",
            VerifiedSince);
        Each(
            "checks_on_schedule",
            "1 while the checks of the member's data are recent, or under way in time; "
            + "missing if unknown.",
            ChecksOnSchedule);
        Each(
            "logins_refused_without_tls",
            "Logins that the member refused because the client used no TLS; missing if unknown.",
            TlsRefusals);
        Each(
            "clients",
            "Sessions of the member's mysqld, without those of agents and replication.",
            m => m.Usage?.Clients);
        Each("disk_size_bytes", "Size of the disk with the member's data.", m => m.DiskSize);
        Each("disk_free_bytes", "Free space on the disk with the member's data.", m => m.DiskFree);
        Each(
            "root_free_bytes",
            "Free space on the root disk of the member's machine.",
            m => m.Usage?.RootFree);
        Each(
            "memory_available_bytes",
            "Memory that the member's machine or container has left.",
            m => m.Usage?.MemoryAvailable);
        Each(
            "needs_reboot_timestamp_seconds",
            "Unix time since which the member's machine has needed a reboot; 0: no need is known.",
            m => m.NeedsReboot?.Since.ToUnixTimeSeconds() ?? 0);
        Each(
            "data_bytes",
            "Size of the member's tables, indexes and undo logs.",
            m => m.Usage?.DataBytes);
        Each("binlog_bytes", "Size of the member's binary logs.", m => m.Usage?.BinlogBytes);
        Each(
            "disk_full_seconds",
            "Forecast of the time until the member's disk is full; +Inf without growth; "
            + "missing in the first hour.",
            m => m.Usage?.FullInSeconds());
        Each(
            "one_flush",
            "1 while the member reports that its commits wait for one disk flush instead of two.",
            m => m.OneFlush is { InForce: true } ? 1 : 0);
        Each(
            "sync_seconds",
            "Median time of a sync of the member's disk; missing if unknown.",
            m => m.SyncMilliseconds / 1000.0);
        Each(
            "certificate_expiry_timestamp_seconds",
            "Unix time at which the certificate of the member's mysqld expires; "
            + "missing if unknown.",
            m => m.CertificateExpires?.ToUnixTimeSeconds());
        Each(
            "report_age_seconds",
            "Seconds since the member's last report; missing if this node never received one.",
            m => m.ReportAgeSeconds);
        Each(
            "gtids_missing",
            "Transactions of the leader that the member has not received; missing if unknown.",
            m => GtidGap.Of(view, m)?.Missing);
        Each(
            "gtids_behind",
            "Transactions of the leader that the member has not applied; missing if unknown.",
            m => GtidGap.Of(view, m)?.Behind);
        Each("problems", "Number of problems that the member reports.", m => m.Problems.Length);
        Each("voter", "1 if the member votes.", m => m.Voter ? 1 : 0);
        text.Gauges(
            "mysqlha_member_problem",
            "Problems that the member reports, by code; 1 while it reports the problem.",
            from m in view.Members
            from code in m.Problems.Select(p => p.Code).Distinct()
            select (LabelsOf(m, code), (double?)1));
    }

    public static (string, string)[] LabelsOf(MemberView member) =>
        [("member", member.Name), ("member_id", member.Id.Hex), ("address", member.Address.Host)];

    public static (string, string)[] LabelsOf(MemberView member, string code) =>
        [.. LabelsOf(member), ("code", code)];

    private static double? VerifiedSince(MemberView member)
    {
        if (member.Checks is null)
        {
            return null;
        }

        return member.VerifiedAt()?.ToUnixTimeSeconds() ?? 0;
    }

    private static double? ChecksOnSchedule(MemberView member) => member switch
    {
        { Checks: null } => null,
        { Checks.IsOnSchedule: true, Defect: null } => 1,
        _ => 0,
    };

    private static double? TlsRefusals(MemberView member)
    {
        if (member.TimeZones is null)
        {
            return null;
        }

        return member.TlsRefusals?.Count ?? 0;
    }
}
