using MySqlHa.Model;

namespace MySqlHa.Runtime;

/// <summary>The sums of the statements in some slices. Its memory does not depend on their number.</summary>
internal sealed class SpanTotals
{
    private const int MostKinds = 5_000;

    public Dictionary<(string? Schema, string Text), PastStatement> Statements { get; private set; } = [];

    public double Milliseconds { get; private set; }

    /// <summary>For how long the node was watched that a comparison depends on: the leader, or the one that was asked for.</summary>
    public TimeSpan Watched { get; private set; }

    public void Add(PackedSlice head, HistorySlice slice, bool isOnlyNode)
    {
        Milliseconds += slice.Milliseconds;
        if (slice.Led || isOnlyNode)
        {
            Watched += slice.Unseen.Aggregate(head.Until - head.From, (seen, gap) => seen - (gap.Until - gap.From));
        }

        string[] nodes = [slice.Name];
        foreach (var listed in slice.Statements)
        {
            var one = listed with { Nodes = nodes };
            Statements[(one.Schema, one.Text)] = Statements.GetValueOrDefault((one.Schema, one.Text))?.Plus(one) ?? one;
        }

        if (Statements.Count > 2 * MostKinds)
        {
            Statements = Statements.OrderByDescending(kind => kind.Value.Milliseconds).Take(MostKinds).ToDictionary();
        }
    }
}
