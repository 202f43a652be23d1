using System.Globalization;

namespace MySqlHa.Model;

/// <summary>The moment from which the phases of a change of leader are counted.</summary>
public enum PhaseZero
{
    /// <summary>The end of the old leader's mysqld, as reported by its agent.</summary>
    MysqldEnd,

    /// <summary>The controller detected the loss of the leader. When the leader was really lost is not known.</summary>
    Known,

    /// <summary>An operator requested the change, or a change of members did.</summary>
    Asked,

    /// <summary>The end of the old epoch: only the controller before saw what happened earlier.</summary>
    Close,
}

/// <summary>
/// How long a change of leader took, phase by phase: milliseconds since <see cref="Zero"/>, by the clock of the controller that established
/// the epoch. Phases that it did not see are null.
/// </summary>
public sealed record EpochPhases
{
    public required PhaseZero Zero { get; init; }

    /// <summary>The controller detected the loss.</summary>
    public int? Detect { get; init; }

    /// <summary>In a switchover: the old leader was read-only, and the next one held everything.</summary>
    public int? Release { get; init; }

    /// <summary>The old epoch's end was committed.</summary>
    public int? Close { get; init; }

    /// <summary>Enough nodes had promised.</summary>
    public int? Promise { get; init; }

    /// <summary>The new epoch was committed.</summary>
    public int? Open { get; init; }

    /// <summary>The new leader had applied everything that it had received.</summary>
    public int? Apply { get; init; }

    /// <summary>Its mysqld was writable.</summary>
    public int? Writable { get; init; }

    /// <summary>A commit of the new epoch was acknowledged, and that was committed.</summary>
    public int? Established { get; init; }

    /// <summary>Clients were let in: at the same time as <see cref="Writable"/> if they could read there before.</summary>
    public int? Clients { get; init; }

    /// <summary>Each phase and its end, in the usual order. The names never change.</summary>
    public IEnumerable<(string Name, int? At)> Each() =>
    [
        ("detect", Detect), ("release", Release), ("close", Close), ("promise", Promise), ("open", Open), ("apply", Apply),
        ("writable", Writable), ("established", Established), ("clients", Clients),
    ];

    /// <summary>When clients could write again; null: unknown.</summary>
    public int? Whole() => Clients is { } clients && Writable is { } writable ? Math.Max(clients, writable) : Clients ?? Writable;

    /// <summary>"detect 0.004, close 0.012, ..., clients 0.130 s after mysqld ended".</summary>
    public override string ToString()
    {
        var zero = Zero switch { PhaseZero.MysqldEnd => "", PhaseZero.Close => "close", _ => "detect" };
        var seen = Each().Where(p => p.At is not null && p.Name != zero && (p.Name != "clients" || p.At != Writable))
            .Select(p => string.Create(CultureInfo.InvariantCulture, $"{p.Name} {p.At / 1000.0:0.000}"));
        return $"{string.Join(", ", seen)} s after {Zero switch
        {
            PhaseZero.MysqldEnd => "mysqld ended",
            PhaseZero.Known => "the loss was known",
            PhaseZero.Asked => "it was asked for",
            _ => "the close",
        }}";
    }
}
