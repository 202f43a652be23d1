using System.Collections.Immutable;
using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>
/// Applies the cluster's settings to this node's mysqld: at once if possible, the rest at its next start. On a leader it also tries an
/// operator's changes before they are committed.
/// </summary>
internal sealed class SettingsReconciler(NodeState node) : NodePart
{
    private const int MaxTrials = 2;
    private readonly SettingsTracker _tracker = new();
    private readonly EffectSlot _applying = new(node.Effects);
    private long _mysqldRun = -1;
    private int _trials;
    private Instant _unsettledSince = Instant.Never;
    private (ClusterSettings Of, SettingsTaken Taken) _wanted = (ClusterSettings.None, SettingsTaken.None);

    public override Instant NextDeadline =>
        node.Mysqld.State == MysqldState.Running && _tracker.RetryAt > node.Now ? _tracker.RetryAt : Instant.Never;

    public ClusterDefaults Defaults { get; } = new(node);

    /// <summary>For this node's report; null: the cluster has neither settings nor a time zone.</summary>
    public SettingsReport? Report => node.State.Settings.Version == 0 && node.Local.Zone is null ? null : new SettingsReport(VersionHere)
    {
        Zone = node.Local.Zone,
        RunsIn = Defaults.RunsIn,
        HasOtherZone = Defaults.NeedsRestart && !IsRefusedHere,
        PendingRestart = PendingRestart,
        Own = [.. node.State.Settings.Values.Keys.Where(node.Options.OwnSettings.Contains)],
        Problems = [.. Problems().Where(p => !p.Is(RequestCodes.RestartPending))],
    };

    /// <summary>The cluster's settings without those that this node's own configuration sets.</summary>
    private SettingsTaken Wanted
    {
        get
        {
            if (!ReferenceEquals(_wanted.Of, node.State.Settings))
            {
                var values = node.State.Settings.Values;
                _wanted = (
                    node.State.Settings, new SettingsTaken(node.State.Settings.Version, values.RemoveRange(node.Options.OwnSettings)));
            }

            return _wanted.Taken;
        }
    }

    /// <summary>mysqld did not start with the cluster's present settings, so it runs with earlier ones.</summary>
    private bool IsRefusedHere => node.Local.Settings.Refused > 0 && node.Local.Settings.Refused == node.State.Settings.Version;

    private long VersionHere => node.Mysqld.State == MysqldState.Running && !IsRefusedHere
        ? _tracker.Version ?? node.Local.Settings.Begun.Version
        : node.Local.Settings.Begun.Version;

    private ImmutableArray<string> PendingRestart => node.Mysqld.State != MysqldState.Running ? []
        : IsRefusedHere ? [.. Changed(Wanted, node.Local.Settings.Begun)]
        : !Defaults.IsMeasured ? _tracker.PendingRestart
        : Defaults.NeedsRestart ? [.. _tracker.PendingRestart.Union([SettingsRecord.ZoneKey])]
        : _tracker.PendingRestart.Remove(SettingsRecord.ZoneKey);

    /// <summary>The settings for the next start of mysqld; stored before that.</summary>
    public SettingsTaken ToStartWith()
    {
        var next = node.Options.Rules.SetAtEachStart ? node.Local.Settings.Starting(Wanted) : node.Local.Settings;
        if (next != node.Local.Settings)
        {
            node.KeepLocal(node.Local with { Settings = next });
        }

        return next.Begun;
    }

    /// <summary>mysqld was started, or did not come up.</summary>
    public void Started(Reason? failure, bool endedByItself)
    {
        var before = node.Local.Settings;
        var after = failure is null ? before.Started()
            : endedByItself && node.Local.Defect is not { Damaged: true } && node.Options.Rules.FallBackToGoodSettings
                ? before.Failed(failure.Text)
            : before;
        if (after == before)
        {
            return;
        }

        node.KeepLocal(node.Local with { Settings = after });
        if (after.Refused != before.Refused)
        {
            node.Out.Event(
                EventCodes.ConfigurationRefused,
                $"mysqld does not start with version {after.Refused} of the configuration"
                + $" and is started with version {after.Good.Version} again: "
                    + after.RefusedBecause);
            node.ReportSoon();
        }
    }

    /// <summary>Nothing is changed during a change of leader, because others wait for this mysqld then.</summary>
    public override void Advance()
    {
        Defaults.Advance();
        var wanted = Wanted;
        var local = node.Local.Settings;
        if (node.Mysqld.Stops != _mysqldRun)
        {
            _mysqldRun = node.Mysqld.Stops;
            _applying.Abandon();
            _tracker.Reset();
        }

        if (!MayBeSet() || _applying.IsBusy || (wanted.Version > 0 && wanted.Version == local.Refused) || !_tracker.IsDue(wanted, node.Now))
        {
            return;
        }

        var changed = Changed(wanted, local.Begun).Union(local.Touched);
        if (changed.IsEmpty || (!node.Options.Rules.SetAtEachStart && _tracker.Version is null))
        {
            _tracker.Done(wanted);
            if (wanted.Version > 0)
            {
                node.ReportSoon();
            }

            return;
        }

        if (!local.Touched.SetEquals(changed))
        {
            node.KeepLocal(node.Local with { Settings = local with { Touched = changed } });
        }

        var effect = new ApplySettings(
            SettingValues.Empty.SetItems(wanted.Values.Where(v => changed.Contains(v.Key))),
            [.. changed.Where(k => !wanted.Values.ContainsKey(k) && !node.Options.OwnSettings.Contains(k))]);
        _tracker.Began(wanted);
        _applying.Begin(effect, (result, failure) => Applied(wanted, result ?? SettingsResult.None, failure));
    }

    /// <summary>The controller wants to know whether this leader's mysqld would accept some settings.</summary>
    public void Requested(NodeId from, SettingsTrial ask)
    {
        if (node.Raft?.Leader != from || node.Mysqld is not { State: MysqldState.Running, Status: not null } || _trials >= MaxTrials)
        {
            node.Send(from, new SettingsTrialResult(
                ask.Token,
                [new Reason(RequestCodes.NotTried, "the leader's mysqld does not run, or is checking other settings; try again")],
                []));
            return;
        }

        var effect = new CheckSettings(SettingValues.Ordered(ask.Set), SettingValues.Ordered(ask.All));
        _trials++;
        _ = node.Effects.Begin(effect, (result, failure) => Tried(from, ask, result ?? SettingsResult.None, failure));
    }

    public IEnumerable<Reason> Problems()
    {
        // If mysqld does not start with the earlier settings either, they may not be the cause.
        if (IsRefusedHere && !node.Mysqld.Starts.CannotStart)
        {
            yield return new Reason(
                RequestCodes.ConfigurationRefused,
                $"mysqld does not start with version {node.Local.Settings.Refused} of the configuration, so it runs with version "
                    + $"{node.Local.Settings.Begun.Version}: {node.Local.Settings.RefusedBecause}");
        }

        if (Defaults.Problem is { } noZone)
        {
            yield return noZone;
        }

        foreach (var problem in _tracker.Problems)
        {
            yield return problem;
        }

        if (PendingRestart is { IsEmpty: false } pending)
        {
            yield return new Reason(RequestCodes.RestartPending, $"a restart of mysqld is pending for {string.Join(", ", pending)}");
        }
    }

    private void Applied(SettingsTaken wanted, SettingsResult result, Reason? failure)
    {
        var pending = _tracker.PendingRestart;
        var problems = _tracker.Problems;
        var retryAt = node.Now + (node.Timing.Lease * 10);
        if (failure is null)
        {
            _tracker.Applied(wanted, result, node.Local.Settings.Begun, retryAt);
        }
        else
        {
            _tracker.Failed(failure, retryAt);
        }

        node.ReportSoon();
        if (!_tracker.PendingRestart.IsEmpty && !_tracker.PendingRestart.SequenceEqual(pending))
        {
            node.Out.Event(EventCodes.RestartPending, $"mysqld has to be restarted to apply {string.Join(", ", _tracker.PendingRestart)}");
        }

        foreach (var problem in _tracker.Problems.Except(problems))
        {
            node.Out.Event(EventCodes.EffectFailed, $"changing a setting failed: {problem.Text}");
        }
    }

    private void Tried(NodeId from, SettingsTrial ask, SettingsResult result, Reason? failure)
    {
        _trials--;
        var against = failure is null
            ? result.NotTaken
            : [new Reason(RequestCodes.NotTried, $"the leader could not try the settings: {failure.Text}")];
        node.Send(from, new SettingsTrialResult(ask.Token, against, result.AtStartOnly));
    }

    private bool MayBeSet()
    {
        var settled = node.Mysqld.Role is MysqldRole.Following or MysqldRole.Leading
            && node.State.Current is { Closed: false, Established: true };
        _unsettledSince = settled ? Instant.Never : Instant.Earlier(_unsettledSince, node.Now);
        return node.Mysqld is { State: MysqldState.Running, Status: not null, Busy: false } && node.State.Switchover is null
            // If there is no leader for a long time, a changed setting may solve the problem.
            && (settled || node.Now - _unsettledSince >= node.Timing.Lease * 10);
    }

    private static ImmutableSortedSet<string> Changed(SettingsTaken one, SettingsTaken other) =>
        one.SameValues(other) ? [] : one.Values.Keys.Union(other.Values.Keys)
            .Where(k => one.Values.GetValueOrDefault(k) != other.Values.GetValueOrDefault(k)).ToImmutableSortedSet(StringComparer.Ordinal);
}
