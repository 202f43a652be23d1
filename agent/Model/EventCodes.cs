using System.Collections.Frozen;

namespace MySqlHa.Model;

/// <summary>The codes of all events. They never change, because programs wait for them.</summary>
public static class EventCodes
{
    public static readonly FrozenSet<string> All = FrozenSet.Create(
        StringComparer.Ordinal,
        "account-address", "account-dropped", "admitted", "adopt-note", "adopted", "api-access", "applier-blocked", "asked",
        "backup-gap", "backup-made", "backup-proved", "backups", "clients-awaited", "configuration", "configuration-refused",
        "controller", "controller-moves", "data-defect", "disk-full", "drill", "duty", "effect-failed", "engine-replaced",
        "epoch-closed", "epoch-established", "epoch-opened", "fence", "flow-control", "follows", "founded", "grant-pattern",
        "handed-over", "join-refused", "joined", "large-commit", "leaving", "leaving-dropped", "logs-purged", "maintenance",
        "maintenance-over", "member-alive", "member-confirmed", "member-departed", "member-suspect", "mysqld-exited", "no-key",
        "other-cluster", "paused", "phases", "placement-abandoned", "plan-dropped", "promised", "promoted", "reader-ended",
        "relay-log-lost", "removed", "repaired", "restart", "restart-pending", "resumed", "rewound", "rights-pending", "rights-renewed",
        "ring-key", "rolling-ended", "rolling-restart", "rolling-step", "rolling-stopped", "rows-archived", "session-ended",
        "statement-ended", "drain-incomplete", "session-proxy",
        "suitability", "switchover-dropped", "switchover-planned", "switchover-started", "unguarded", "vote-wished", "voters",
        "voters-target", "link", "upgrade");
}
