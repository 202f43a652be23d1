namespace MySqlHa.Model;

/// <summary>What would not be in order after a promotion, although no commit is lost. Each text says what to do.</summary>
public static class PromotionRisks
{
    private const int MostNamed = 8;
    private static readonly (string, string) UtcTwice = ("UTC", "UTC");

    /// <summary>Why applications could store or read wrong data there; null: no cause is known.</summary>
    /// <param name="refusal">Why the standby's server does not take a setting; null: it has refused none.</param>
    public static string? OfSettings(IReadOnlyList<SettingDifference> differences, string? refusal)
    {
        if (With(differences, DifferenceCause.Missing) is [_, ..] missing)
        {
            var remedy = refusal is null
                ? "decide each of them with 'mysqlha config set' on the standby"
                : $"its server refuses that ({refusal}); change it on the primary, or set another value on the standby";
            return $"the standby lacks settings of the primary: {Named(missing)}; {remedy}";
        }

        return With(differences, DifferenceCause.Restart) is [_, ..] waiting
            ? $"{Named(waiting)}; run 'mysqlha restart-mysqld --rolling' on the standby"
            : null;
    }

    /// <summary>
    /// A primary of 0.6.0 sends only the abbreviation of its zone, and several zones share each one but UTC. Null: the zones are equal, or
    /// an operator has chosen the standby's.
    /// </summary>
    public static string? OfZone(SideSettings? primary, SideSettings standby)
    {
        var isChosen = standby.Values.ContainsKey("time_zone");
        var zone = standby.Defaults.GetValueOrDefault(SettingsRecord.ZoneKey);
        return !isChosen && zone is not null && primary?.Defaults.GetValueOrDefault("time_zone") is { } theirs && (theirs, zone) != UtcTwice
            ? $"the primary names its time zone only as {Quoted.Of(theirs)}, and the standby has {zone}; upgrade the primary's agents,"
                + " or run 'mysqlha config set time_zone=ZONE' on the standby"
            : null;
    }

    /// <summary>Null: the standby's rows are not in doubt.</summary>
    /// <param name="numbered">Null: there is none, or it <see cref="IsProved"/>.</param>
    /// <param name="proof">The standby's last comparison with the primary's backups; null: it has made none with its present data.</param>
    public static string? OfRows(NumberedRows? numbered, ProofStatus? proof)
    {
        if (proof is { Holds: false })
        {
            return proof.Differs
                ? "the standby's rows differ from the primary's backups; run 'mysqlha standby recopy' on the standby"
                : "the comparison with the primary's backups has failed; see 'mysqlha backup list'";
        }

        if (numbered is null)
        {
            return null;
        }

        var remedy = proof?.Copied?.Contains(numbered.Transaction) == true
            ? "the last comparison has skipped tables, so run 'mysqlha standby recopy' on the standby"
            : "run 'mysqlha backup now --queue' on the primary, and then 'mysqlha backup verify --queue' on the standby";
        return $"an ALTER TABLE has numbered the rows of {numbered.Table}, and the standby may have given them other numbers; {remedy}";
    }

    public static bool IsProved(NumberedRows numbered, ProofStatus? proof) =>
        proof is { Holds: true, Skips: false } && proof.Copied?.Contains(numbered.Transaction) == true;

    /// <summary>What an operator has chosen, or has to know; null: nothing.</summary>
    /// <param name="primary">Null: it has not sent its settings.</param>
    public static string? Caveat(SideSettings? primary, SideSettings standby, IReadOnlyList<SettingDifference> differences)
    {
        if (primary is null)
        {
            return "the primary has not sent its settings, as agents up to 0.5.0 never do; compare 'mysqlha config' on both sides";
        }

        var own = With(differences, DifferenceCause.Own) is [_, ..] chosen ? $"the standby has settings of its own: {Named(chosen)}" : null;
        var noWayBack = LacksWayBack(primary, standby)
            ? $"there is no way back, because MySQL {primary.Server} cannot follow {standby.Server}; upgrade the older side too"
            : null;
        return Joined(noWayBack, own);
    }

    /// <summary>The sentence that follows the result of a promotion with this caveat; empty without one.</summary>
    public static string AfterPromotion(string? caveat) =>
        caveat is null ? "" : $". When it was the standby, this was not in order: {caveat}";

    public static bool LacksWayBack(SideSettings? primary, SideSettings standby) =>
        MysqlVersions.CompareSeries(standby.Server, primary?.Server) > 0;

    /// <summary>Null: all are null.</summary>
    public static string? Joined(params string?[] texts) =>
        texts.OfType<string>().ToList() is [_, ..] given ? string.Join("; also, ", given) : null;

    private static List<SettingDifference> With(IReadOnlyList<SettingDifference> differences, DifferenceCause cause) =>
        [.. differences.Where(difference => difference.Cause == cause)];

    private static string Named(List<SettingDifference> differences)
    {
        var more = differences.Count > MostNamed ? $"; and {differences.Count - MostNamed} more" : "";
        return string.Join("; ", differences.Take(MostNamed)) + more;
    }
}
