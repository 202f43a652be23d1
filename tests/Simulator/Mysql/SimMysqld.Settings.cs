using System.Collections.Immutable;
using MySqlHa.Core;
using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>
/// Global variables; any name is valid. Names that begin with <see cref="AtStart"/> are read only at start. The value <see cref="Deadly"/>
/// makes the start fail, and a running server refuses the value <see cref="NotHere"/>.
/// </summary>
internal sealed partial class SimMysqld
{
    public const string AtStart = "at_start_";
    public const string Deadly = "deadly";
    public const string NotHere = "not here";

    /// <summary>The current values. A variable that is not listed has its default.</summary>
    public ImmutableSortedDictionary<string, string> Variables { get; private set; } =
        ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);

    /// <summary>Loads the settings at start. Returns false if mysqld exits at once.</summary>
    public bool Take(ImmutableSortedDictionary<string, string> atStart)
    {
        Variables = atStart;
        return !atStart.ContainsValue(Deadly);
    }

    public EffectResult Apply(ApplySettings apply)
    {
        var (atStart, notTaken) = (new List<string>(), new List<Reason>());
        foreach (var name in apply.Set.Keys.Concat(apply.Unset))
        {
            var value = apply.Set.GetValueOrDefault(name);
            if (name.StartsWith(AtStart, StringComparison.Ordinal))
            {
                atStart.Add(name);
            }
            else if (value == NotHere)
            {
                notTaken.Add(new Reason("bad-value", $"{name}: {value}"));
            }
            else
            {
                Variables = value is null ? Variables.Remove(name) : Variables.SetItem(name, value);
            }
        }

        return apply.Returns(new SettingsResult([.. atStart], [.. notTaken]));
    }

    public static EffectResult Check(CheckSettings check) => check.Returns(new SettingsResult(
        [.. check.Set.Keys.Where(k => k.StartsWith(AtStart, StringComparison.Ordinal))],
        [.. check.Set.Where(s => s.Value == "bad").Select(s => new Reason("bad-value", $"{s.Key}: {s.Value}"))]));
}
