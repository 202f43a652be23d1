namespace MySqlHa.Tests.Fixtures.ClusterHarness;

/// <summary>
/// Compares the results that clients received with the final rows on each node. It knows nothing of agents, epochs or replication, only
/// writes, their times on the clients' shared clock, and rows.
/// </summary>
internal static class RowCheck
{
    /// <summary>Returns one sentence for each violation.</summary>
    public static IReadOnlyList<string> Violations(IReadOnlyCollection<Write> writes, IReadOnlyList<HeldRows> nodes) =>
    [
        .. nodes.SelectMany(node => Rows(writes, node)),
        .. ConcurrentLeaders(writes),
        .. nodes.Take(1).SelectMany(node => Order(writes, node)),
        .. Differences(nodes),
    ];

    /// <summary>Every acknowledged row is there exactly once, and none that was refused.</summary>
    private static IEnumerable<string> Rows(IReadOnlyCollection<Write> writes, HeldRows node)
    {
        var times = node.Rows.CountBy(r => r.Id).ToDictionary();
        List<string> Of(WriteOutcome status, bool there) =>
            [.. writes.Where(w => w.Outcome == status && times.ContainsKey(w.Id) == there).Select(w => $"{w.Id} (by node {w.Node})")];
        var lost = Of(WriteOutcome.Acknowledged, there: false);
        var refused = Of(WriteOutcome.Refused, there: true);
        var doubled = times.Where(t => t.Value > 1).Select(t => $"{t.Key} ({t.Value} times)").ToList();
        var foreign = times.Keys.Except(writes.Select(w => w.Id)).Select(id => $"{id}").ToList();
        return Summarise($"node {node.Node} lost acknowledged rows", lost)
            .Concat(Summarise($"node {node.Node} has rows whose write was refused", refused))
            .Concat(Summarise($"node {node.Node} has rows more than once", doubled))
            .Concat(Summarise($"node {node.Node} has rows that nobody wrote", foreign));
    }

    /// <summary>
    /// Two nodes must never acknowledge concurrently. A replaced leader ends its clients' sessions. So if a session gets acknowledgements
    /// both before and after another node acknowledged a write, there were two leaders.
    /// </summary>
    private static IEnumerable<string> ConcurrentLeaders(IReadOnlyCollection<Write> writes)
    {
        var done = writes.Where(w => w.Outcome == WriteOutcome.Acknowledged).OrderBy(w => w.Sent).ToList();
        foreach (var session in done.GroupBy(w => w.Session))
        {
            // Use the widest interval, so that a late reply within it hides nothing.
            var (before, after) = (session.MinBy(w => w.Ended)!, session.Last());
            if (Between(done, before, after) is { } other)
            {
                return [$"nodes {before.Node} and {other.Node} acknowledged at once: session {session.Key} of node {before.Node} was told"
                    + $" of row {before.Id} and then {after.Id}, and another one in between of row {other.Id} by node {other.Node}"];
            }
        }

        return [];
    }

    /// <summary>
    /// Finds a write on another node that was sent after the first write ended and acknowledged before the second was sent.
    /// </summary>
    private static Write? Between(List<Write> done, Write before, Write after)
    {
        var first = done.BinarySearch(before with { Sent = before.Ended }, Comparer<Write>.Create((a, b) => a.Sent.CompareTo(b.Sent)));
        for (var i = first < 0 ? ~first : first; i < done.Count && done[i].Sent < after.Sent; i++)
        {
            if (done[i].Node != before.Node && done[i].Sent > before.Ended && done[i].Ended < after.Sent)
            {
                return done[i];
            }
        }

        return null;
    }

    /// <summary>
    /// A row that was acknowledged before another was sent must precede it, whichever nodes wrote them. A replaced leader that still
    /// acknowledges writes would add them to a closed history.
    /// </summary>
    private static IEnumerable<string> Order(IReadOnlyCollection<Write> writes, HeldRows node)
    {
        var done = writes.Where(w => w.Outcome == WriteOutcome.Acknowledged).ToDictionary(w => w.Id);
        Write? earliest = null; // among all later rows
        foreach (var (_, id) in node.Rows.OrderByDescending(r => r.Count))
        {
            if (!done.TryGetValue(id, out var write))
            {
                continue;
            }

            if (earliest is not null && earliest.Ended < write.Sent)
            {
                return [$"row {write.Id} (by node {write.Node}) was sent when row {earliest.Id} (by node {earliest.Node}) was acknowledged,"
                    + " and stands before it"];
            }

            earliest = earliest is null || write.Ended < earliest.Ended ? write : earliest;
        }

        return [];
    }

    private static IEnumerable<string> Differences(IReadOnlyList<HeldRows> nodes) =>
        from node in nodes
        where !node.Rows.SequenceEqual(nodes[0].Rows) || node.Checksum != nodes[0].Checksum || node.Checksum is "" or "NULL"
        select $"nodes {nodes[0].Node} and {node.Node} differ: {nodes[0].Rows.Count} rows with checksum {nodes[0].Checksum},"
            + $" {node.Rows.Count} with {node.Checksum}";

    private static IEnumerable<string> Summarise(string what, List<string> which) =>
        which.Count == 0 ? [] : [$"{what}: {which.Count}, as {string.Join(", ", which.Take(10))}"];
}
