using System.Collections.Immutable;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Core;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Supervision;

namespace MySqlHa.Runtime;

/// <summary>Applies the cluster's settings to the running server, and tries them before they are committed.</summary>
internal sealed class SettingsEffects(MysqldSetup setup)
{
    private static readonly TimeSpan SetTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan CheckTimeout = TimeSpan.FromSeconds(10);

    public async Task<EffectResult> ApplyAsync(LocalServer server, ApplySettings apply, CancellationToken life)
    {
        IEnumerable<KeyValuePair<string, string>> set = apply.Set;
        if (apply.Unset.Any(ServerCharacters.Include))
        {
            var started = setup.WithCluster();
            var wanted = started with { Settings = started.Settings.RemoveRange(apply.Unset).SetItems(apply.Set) };
            var characters = await ServerCharacters.AssignmentsAsync(wanted, ServerCalls.Within(SetTimeout, life));
            set = set.Where(s => !ServerCharacters.Include(s.Key)).Concat(characters);
        }

        var unset = apply.Unset.Where(name => !ServerCharacters.Include(name));
        var values = set.Select(s => KeyValuePair.Create(s.Key, (string?)s.Value))
            .Concat(unset.Select(u => KeyValuePair.Create(u, setup.Defaults.GetValueOrDefault(u) ?? MysqldSettings.DefaultOf(u))))
            .Select(v => (v.Key, v.Value, Against: !SettingRules.IsForAll(v.Key)
                ? SettingRules.NotTaken(v.Key, "only the agents set this")
                : v.Value is null ? null : SettingRules.CheckLimits(v.Key, v.Value))).ToLookup(v => v.Against is null);
        var outcome = await server.ApplySettingsAsync(
            values[true].ToDictionary(v => v.Key, v => v.Value), ServerCalls.Within(SetTimeout, life));
        return apply.Returns(ResultOf(outcome, values[false].Select(v => v.Against!)), EffectResults.Of(outcome));
    }

    public async Task<EffectResult> CheckAsync(LocalServer server, CheckSettings check, CancellationToken life)
    {
        // All mistakes are reported at once, each by the check that can judge it.
        var good = new Dictionary<string, string>(StringComparer.Ordinal);
        var against = ImmutableArray.CreateBuilder<Reason>();
        foreach (var (name, value) in check.Set)
        {
            if (SettingRules.Refusal(name, value) is { } why)
            {
                against.Add(why);
            }
            else
            {
                good[name] = value;
            }
        }

        if (good.Count == 0 && against.Count > 0)
        {
            return check.Returns(new SettingsResult([], [.. against]));
        }

        var outcome = await server.CheckSettingsAsync(good, ServerCalls.Within(CheckTimeout, life));
        var asked = ResultOf(outcome, [], given: good);
        if (asked is not { NotTaken.IsEmpty: true } || against.Count > 0)
        {
            var all = asked is null ? null : asked with { NotTaken = [.. against, .. asked.NotTaken] };
            return check.Returns(all, EffectResults.Of(outcome));
        }

        // mysqld's program checks what a running server cannot: settings that need a restart, and combinations.
        var wrong = await SettingsCheck.RunAsync(setup.Options, check.All, ServerCalls.Within(CheckTimeout, life));
        return check.Returns(asked with { NotTaken = [.. wrong.Select(w => new Reason(RequestCodes.BadValue, w))] });
    }

    private static SettingsResult? ResultOf(
        Outcome<SettingsOutcome> outcome, IEnumerable<Reason> besides, Dictionary<string, string>? given = null) =>
        outcome is Outcome<SettingsOutcome>.Done { Value: var done }
            ? new SettingsResult(
                done.AtStartOnly, [.. done.NotTaken.Select(n => NotTaken(n.Key, n.Value, given?.GetValueOrDefault(n.Key))), .. besides])
            : null;

    /// <summary>Not every message of a server names the value, so it is added.</summary>
    private static Reason NotTaken(string name, string why, string? value)
    {
        var lacksValue = value is not null && !why.Contains($"'{value}'", StringComparison.Ordinal);
        return SettingRules.NotTaken(name, lacksValue ? $"{why}; given: '{value}'" : why);
    }
}
