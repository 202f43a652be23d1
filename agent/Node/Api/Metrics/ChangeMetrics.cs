using MySqlHa.Model;

namespace MySqlHa.Api;

/// <summary>
/// Changes of leader as counters and histograms. All samples exist from the start with the value 0, because Prometheus sees no increase in
/// a counter that appears only with its first event.
/// </summary>
internal static class ChangeMetrics
{
    /// <summary>A failover is never dropped or cancelled.</summary>
    private static readonly (ChangeKind Kind, ChangeOutcome Outcome)[] Possible =
    [
        (ChangeKind.Failover, ChangeOutcome.Established),
        (ChangeKind.Failover, ChangeOutcome.Abandoned),
        .. EveryOutcome(ChangeKind.Switchover),
        .. EveryOutcome(ChangeKind.Members),
    ];

    private static readonly ChangeCause[] Causes =
        [ChangeCause.Crash, ChangeCause.Loss, ChangeCause.Forced, ChangeCause.Switchover];

    public static void Write(MetricsText text, ClusterView view)
    {
        var changes = view.Changes;
        text.Counters(
            "mysqlha_leader_changes_total",
            "Changes of leader that this agent learned of since its start, by kind and outcome.",
            Possible.Select(p => (
                Labels: new[] { ("kind", Word(p.Kind)), ("outcome", Word(p.Outcome)) },
                (double?)changes.Outcomes.GetValueOrDefault(p))));
        text.Histograms(
            "mysqlha_failover_seconds",
            "Seconds until clients could write again: from the end of mysqld (crash), "
            + "the detection (loss) or the request (forced, switchover).",
            Causes.Select(cause => (
                Labels: new[] { ("cause", Word(cause)) },
                changes.Whole.GetValueOrDefault(cause, TimeHistogram.Empty))));
        text.Histograms(
            "mysqlha_failover_phase_seconds",
            "Seconds from the same start until the end of each phase: end times, not durations.",
            from cause in Causes
            from phase in PhasesOf(cause)
            select (
                Labels: new[] { ("cause", Word(cause)), ("phase", phase) },
                changes.Phases.GetValueOrDefault((cause, phase), TimeHistogram.Empty)));
        Last(text, view);
    }

    /// <summary>Writes the newest change that was measured. It comes from the history, so it survives restarts.</summary>
    private static void Last(MetricsText text, ClusterView view)
    {
        if (view.History.LastOrDefault(e => e.Phases is not null) is { } last)
        {
            text.Gauge(
                "mysqlha_last_change_epoch",
                "Epoch that began with the last measured change of leader.",
                last.Number);
            text.Gauge(
                "mysqlha_last_change_timestamp_seconds",
                "Unix time at which that epoch was opened.",
                last.OpenedAt.ToUnixTimeMilliseconds() / 1000.0);
            text.Gauges(
                "mysqlha_last_change_phase_seconds",
                "Seconds until the end of each phase of that change, as far as measured.",
                last.Phases!.Each().Select(p => (Labels: new[] { ("phase", p.Name) }, p.At / 1000.0)));
        }
    }

    public static string Word(ChangeKind kind) => kind switch
    {
        ChangeKind.Failover => "failover",
        ChangeKind.Switchover => "switchover",
        ChangeKind.Members => "members",
        _ => "unknown",
    };

    public static string Word(ChangeOutcome outcome) => outcome switch
    {
        ChangeOutcome.Established => "established",
        ChangeOutcome.Abandoned => "abandoned",
        ChangeOutcome.Dropped => "dropped",
        ChangeOutcome.Cancelled => "cancelled",
        _ => "unknown",
    };

    public static string Word(ChangeCause cause) => cause switch
    {
        ChangeCause.Crash => "crash",
        ChangeCause.Loss => "loss",
        ChangeCause.Forced => "forced",
        ChangeCause.Switchover => "switchover",
        _ => "unknown",
    };

    /// <summary>
    /// The phases to write for this cause: without those that do not occur, or are always 0 because the time is counted from them.
    /// </summary>
    private static IEnumerable<string> PhasesOf(ChangeCause cause)
    {
        var all = new EpochPhases { Zero = PhaseZero.Known }.Each();
        return all.Select(phase => phase.Name).Where(name => name switch
        {
            "detect" => cause == ChangeCause.Crash,
            "release" => cause is ChangeCause.Forced or ChangeCause.Switchover,
            _ => true,
        });
    }

    private static (ChangeKind, ChangeOutcome)[] EveryOutcome(ChangeKind kind) =>
    [
        (kind, ChangeOutcome.Established),
        (kind, ChangeOutcome.Abandoned),
        (kind, ChangeOutcome.Dropped),
        (kind, ChangeOutcome.Cancelled),
    ];
}
