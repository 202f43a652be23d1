namespace MySqlHa.Model;

/// <summary>The line of the status commands that says where one flush is in force, and why not on the other members.</summary>
public static class OneFlushLine
{
    /// <summary>Null: no member reports that it is configured for one flush.</summary>
    public static string? Of(ClusterView view)
    {
        var members = view.Members.Where(m => m.IsMember()).OrderBy(m => m.Number).ToList();
        if (members.TrueForAll(m => m.OneFlush is null))
        {
            return null;
        }

        var parts =
            from alike in members.GroupBy(WhyNot)
            orderby alike.Key is not null
            let names = string.Join(", ", alike.Select(m => m.Name))
            select alike.Key is null ? $"in force on {names}" : $"not on {names} ({alike.Key})";
        return $"one flush: {string.Join("; ", parts)}";
    }

    private static string? WhyNot(MemberView member) => member switch
    {
        { OneFlush.InForce: true } => null,
        { OneFlush: { } state } => PlainText.OneLine(state.Reason),
        { Mysqld: MysqldState.Unknown } => "no recent report",
        _ => "it is switched off",
    };
}
