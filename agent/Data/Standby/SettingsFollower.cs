using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Diagnostics;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Standby;

/// <summary>
/// On a standby's leader: carries out a <see cref="SettingsTakeover"/>. It sends the request that an operator would, so a server tries
/// each value, and the history shows it.
/// </summary>
internal sealed class SettingsFollower(IStandbyNode node, CancellationToken leads)
{
    /// <summary>Each request is in the cluster's log, so a refused value is not sent often.</summary>
    private static readonly TimeSpan AfterRefusal = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan AfterFailure = TimeSpan.FromSeconds(5);

    /// <summary>A takeover that needs longer is reported.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<SettingDifference, (string Why, long At)> _refused = [];
    private readonly Stopwatch _atWork = new();
    private Task _running = Task.CompletedTask;
    private long _workedAt;

    /// <summary>A change is under way that will soon end a difference.</summary>
    public bool IsAtWork => _atWork.IsRunning && _atWork.Elapsed < Patience;

    /// <summary>A log that has waited for the change may not have noticed its end yet.</summary>
    public bool WasJustAtWork => Stopwatch.GetElapsedTime(_workedAt) < AfterFailure;

    /// <summary>Why the server does not take one of the missing settings; null: it has refused none.</summary>
    public string? Refusal { get; private set; }

    /// <summary>
    /// A replayed statement depends on some settings, so they follow the log instead of the primary's present values. No operator can
    /// choose other ones on the standby.
    /// </summary>
    /// <param name="wanted">The <see cref="DataSettings"/> for the next commits; null: the present ones.</param>
    public static SettingsTakeover Plan(
        SideSettings primary,
        SideSettings own,
        ImmutableSortedDictionary<string, string>? inherited,
        ImmutableSortedDictionary<string, string>? wanted)
    {
        var values = WithData(ValuesOf(primary, own), wanted ?? own.Values);
        var zone = values.GetValueOrDefault(SettingsRecord.ZoneKey);
        var needsNoZone = zone == own.Defaults.GetValueOrDefault(SettingsRecord.ZoneKey) && !own.FromFile.Contains(SettingsRecord.ZoneKey);
        var theirs = primary with { Values = needsNoZone ? values.Remove(SettingsRecord.ZoneKey) : values };
        return new SettingsTakeover(theirs, own, inherited is null ? null : WithData(inherited, own.Values));
    }

    /// <summary>The values that the primary's servers use now, as far as it has said so.</summary>
    public static ImmutableSortedDictionary<string, string> InForce(
        SideSettings primary, SideSettings own) =>
        ValuesOf(primary, own).RemoveRange(primary.PendingRestart)
            .SetItems(own.Values.Where(one => primary.PendingRestart.Contains(one.Key)));

    /// <param name="cluster">The settings from which the plan was made.</param>
    public void Advance(SettingsTakeover plan, ConfigurationView cluster)
    {
        var missing = plan.IsOn ? plan.Missing.ToList() : [];
        foreach (var over in _refused.Where(one => !missing.Contains(one.Key) || Stopwatch.GetElapsedTime(one.Value.At) > AfterRefusal))
        {
            _ = _refused.TryRemove(over);
        }

        Refusal = _refused.Values.Select(refusal => refusal.Why).FirstOrDefault();
        var open = missing.FindAll(one => !_refused.ContainsKey(one));
        var isApplied = cluster.Member(node.View!.Self) is not { Version: { } used } || used >= cluster.Version;
        if (open.Count == 0 && isApplied)
        {
            _atWork.Reset();
            return;
        }

        _atWork.Start();
        if (IsAtWork)
        {
            _workedAt = Stopwatch.GetTimestamp();
        }

        if (open.Count > 0 && _running.IsCompleted)
        {
            _running = Task.Run(() => TakeAsync(open, cluster.Version), CancellationToken.None);
        }
    }

    /// <summary>A default of the primary becomes a setting of the standby, if the standby has another default.</summary>
    private static ImmutableSortedDictionary<string, string> ValuesOf(SideSettings primary, SideSettings own) =>
        new SettingsRecord(primary.Defaults, primary.Values).DefaultsInForce()
            .Where(theirs => own.Defaults.TryGetValue(theirs.Key, out var mine) && mine != theirs.Value)
            .Concat(primary.Values)
            .ToImmutableSortedDictionary(StringComparer.Ordinal);

    private static ImmutableSortedDictionary<string, string> WithData(
        ImmutableSortedDictionary<string, string> values,
        ImmutableSortedDictionary<string, string> source) =>
        values.RemoveRange(values.Keys.Where(DataSettings.Has)).SetItems(source.Where(setting => DataSettings.Has(setting.Key)));

    private static bool IsAboutValue(OperatorAnswer answer) =>
        answer.Outcome == OperatorOutcome.Refused
        && answer.Reason.Is(RequestCodes.BadName, RequestCodes.BadValue, ReasonCodes.NotCloneable, RequestCodes.TooMany);

    /// <summary>Settings may depend on each other, so they go together. Only after a refusal is each tried alone.</summary>
    private async Task TakeAsync(List<SettingDifference> settings, long version)
    {
        try
        {
            var answer = await AskAsync(settings, version, isDryRun: false);
            if (IsAboutValue(answer))
            {
                await FindRefusedAsync(settings, answer);
            }
            else if (answer.Outcome != OperatorOutcome.Done)
            {
                await Task.Delay(AfterFailure, leads);
            }
        }
        catch (OperationCanceledException)
        {
            // The next leader goes on.
        }
    }

    private async Task FindRefusedAsync(List<SettingDifference> settings, OperatorAnswer together)
    {
        var refused = new Dictionary<SettingDifference, OperatorAnswer>();
        foreach (var setting in settings.Count > 1 ? settings : [])
        {
            var alone = await AskAsync([setting], version: null, isDryRun: true);
            if (IsAboutValue(alone))
            {
                refused[setting] = alone;
            }
        }

        foreach (var (setting, answer) in refused.Count > 0 ? refused : settings.ToDictionary(one => one, _ => together))
        {
            _refused[setting] = (answer.Reason.Text, Stopwatch.GetTimestamp());
        }
    }

    private Task<OperatorAnswer> AskAsync(
        List<SettingDifference> settings, long? version, bool isDryRun)
    {
        var set = settings.Where(one => one.Primary is not null).Select(one => KeyValuePair.Create(one.Name, one.Primary!));
        var unset = settings.Where(one => one.Primary is null).Select(one => one.Name);
        var request = new ConfigRequest(
            0, SettingValues.Empty.SetItems(set), [.. unset], version, isDryRun);
        return node.AskAsPrimaryAsync(request, leads);
    }
}
