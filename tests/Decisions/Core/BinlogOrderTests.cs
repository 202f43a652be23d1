using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Model;
using Xunit;

namespace MySqlHa.Tests.Decisions.Core;

public sealed class BinlogOrderTests
{
    private const string Source = "3e11fa47-71ca-11e1-9e33-c80aa9429562";
    private static readonly NodeId Other = NodeId.Parse(new string('a', 32));
    private static readonly NodeId Self = NodeId.Parse(new string('b', 32));

    [Theory]
    [InlineData(0, 100, 0, 100, true)]
    [InlineData(10, 300, 0, 100, true)]
    [InlineData(null, 100, 0, 100, true)]
    [InlineData(11, 100, 0, 100, false)]
    [InlineData(11, 100, 60, 100, true)]
    [InlineData(0, 990, 0, 100, false)]
    [InlineData(0, 990, 11, 100, true)]
    public void A_node_serves_readers_itself_unless_it_lags_or_has_much_shorter_logs_than_another_follower(
        int? lag, int purged, int othersLag, int othersPurged, bool servesItself)
    {
        var order = BinlogOrder.Of([(Other, Status(othersLag, othersPurged)), (Self, Status(lag, purged))], Self, TimeSpan.FromSeconds(10));

        Assert.Equal(servesItself ? [Self, Other] : [Other, Self], order);
    }

    private static MysqldStatus Status(int? lag, int purged) => new()
    {
        ServerUuid = "a",
        LagSeconds = lag,
        Executed = GtidSet.Parse($"{Source}:1-1000"),
        Purged = GtidSet.Parse($"{Source}:1-{purged}"),
    };
}
