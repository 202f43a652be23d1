using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Model;
using Xunit;
using static MySqlHa.Tests.Decisions.Core.LoneNode;

namespace MySqlHa.Tests.Decisions.Core;

/// <summary>The parts that free disk space.</summary>
public sealed class DiskPartsTests
{
    private static readonly RoomUse Filling = new(DiskSpace.MiB * 2, [new RoomUser(Session, RoomEvidence.Certain) { HasStatement = true }]);
    private readonly LoneNode _node = new(leads: true);

    [Fact]
    public void The_statement_that_fills_the_disk_is_ended_and_the_leader_gets_time()
    {
        var pressure = new DiskPressure(_node.State);
        _node.BeginsNothing(pressure);
        pressure.DiskFills();
        var search = _node.Begins<FindDiskConsumers>(pressure);
        _node.BeginsNothing(pressure);

        _node.Answers(search, Filling);

        Assert.Equal([Session], _node.Begun<EndClients>().Remedy.Statements);
        Assert.True(pressure.MayReturn);
        _node.Waits(_node.Lease * 2);
        Assert.False(pressure.MayReturn);
    }

    [Fact]
    public void Sessions_that_were_found_before_mysqld_ended_are_not_ended_on_the_next_one()
    {
        var pressure = new DiskPressure(_node.State);
        pressure.DiskFills();
        var search = _node.Begins<FindDiskConsumers>(pressure);

        pressure.MysqldExited();

        Assert.False(_node.Ends(search, search.Returns(Filling)));
        _node.BeginsNothing(pressure);
    }

    [Fact]
    public void Only_logs_that_every_member_has_are_purged_and_a_failure_is_not_repeated_at_once()
    {
        var purger = new BinlogPurger(_node.State, new HostConditions(_node.State));
        var behind = GtidSet.Parse($"{Uuid}:1-4");
        _node.Hears(Self, report => report);
        _node.Hears(Peer, report => report with { Status = Healthy with { Executed = behind } });
        _node.BeginsNothing(purger);

        purger.Measured(new RoomNoted(DiskRoom.Low, "little is free"));
        var purge = _node.Begins<PurgeLogs>(purger);
        Assert.Equal(behind, purge.Had);

        _node.Fails(purge);
        Assert.Equal([EventCodes.EffectFailed.Name], _node.Events());
        Assert.Equal(_node.State.Now + TimeSpan.FromMinutes(10), purger.NextDeadline);
    }
}
