using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>R29: a node that alone has the right ids of an <see cref="UnprovedTable"/> keeps its data, and leads to put it back.</summary>
internal static class RightIds
{
    /// <summary>Why another node should lead: it can put back a table that is set aside. Null: none can.</summary>
    public static Reason? AgainstLeading(ControllerInput input, MemberReport node)
    {
        if (node.Checks?.Unproved is not { } unproved || !input.Rules.LeadWithRightIds)
        {
            return null;
        }

        var reasons =
            from other in input.Reports.Values
            where other is { Mysqld: MysqldState.Running, Defect: null, Checks.Unproved: null }
            from held in other.Checks!.Held ?? []
            where unproved.Any(one => one.Table == held.Table)
            select new Reason(ReasonCodes.UnprovedIds, PlainText.OneLine(
                $"{input.NameOf(node.Node)} may have other ids in {held.Former}, and {input.NameOf(other.Node)} has the right ones"));
        return reasons.FirstOrDefault();
    }

    /// <summary>Why this node keeps its rows: it has numbered or proved a table that the leader has not. Null: it need not.</summary>
    public static MysqldAction.Hold? Keep(MysqldInput input, EpochRecord open, Reason why)
    {
        if (input.ReinitAsked || !input.Rules.KeepRightIds || input.Mysqld.Status is not { } status)
        {
            return null;
        }

        var own = (input.ReportOf(input.Self)?.Checks?.Unproved ?? []).Select(one => one.Transaction);
        var kept = (input.ReportOf(open.Leader)?.Checks?.Unproved ?? [])
            .FirstOrDefault(one => one.Transaction is { } numbering && status.Executed.Contains(numbering) && !own.Contains(numbering));
        return kept is null ? null : Holding.Hold(ReasonCodes.UnprovedIds, PlainText.OneLine(
            $"{why.Text}; it keeps its data, because it has the right ids of {kept.Table}:"
            + " dump that table here, and load it into the cluster"));
    }
}
