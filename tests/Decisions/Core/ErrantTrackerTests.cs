using MySqlHa.Core;
using MySqlHa.Model;
using Xunit;

namespace MySqlHa.Tests.Decisions.Core;

/// <summary>What a node reports about errant transactions that it holds.</summary>
public sealed class ErrantTrackerTests
{
    private const string Own = "11111111-1111-1111-1111-111111111111";
    private const string Other = "22222222-2222-2222-2222-222222222222";

    [Fact]
    public void Cloned_transactions_are_reported_as_unreadable()
    {
        var (tracker, cloned) = (new ErrantTracker(), GtidSet.Of(Other, 1));
        Assert.False(tracker.ToReport(cloned, cloned).Unreadable);

        tracker.Read(cloned, Own, new ErrantFindings(GtidSet.Empty, NotFound: cloned, []));
        var report = tracker.ToReport(cloned, cloned);
        Assert.Equal((cloned, true), (report.Unread, report.Unreadable));

        // The node's own transaction may have ended an XA transaction.
        var more = cloned.Union(GtidSet.Of(Own, 1));
        Assert.False(tracker.ToReport(more, more).Unreadable);
    }
}
