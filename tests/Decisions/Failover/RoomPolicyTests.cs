using MySqlHa.Failover;
using MySqlHa.Model;
using Xunit;

namespace MySqlHa.Tests.Decisions.Failover;

/// <summary>What is ended when a disk fills.</summary>
public sealed class RoomPolicyTests
{
    private static readonly RoomUser Alter = User(1, RoomEvidence.Certain) with { HasStatement = true };
    private static readonly RoomUser Report = User(2, RoomEvidence.Possible) with { HasStatement = true };
    private static readonly RoomUser Ordinary = User(3, RoomEvidence.None) with { HasStatement = true, KeepsRoom = true };
    private static readonly RoomUser Idle = User(4, RoomEvidence.Certain) with { KeepsRoom = true };

    [Fact]
    public void A_certain_cause_is_ended_before_a_possible_one_and_ordinary_clients_never()
    {
        Assert.Equal("statement 1", Decide([Alter, Report, Ordinary]));
        Assert.Equal("", Decide([Alter, Report, Ordinary], ended: (1, 0.1)));
        Assert.Equal("statement 2", Decide([Alter, Report, Ordinary], ended: (1, 0.3)));
        Assert.Equal("", Decide([Ordinary]));
    }

    [Fact]
    public void Nothing_is_ended_while_the_free_space_stays_as_it_is() => Assert.Equal("", Decide([Alter, Report, Idle], fills: false));

    [Fact]
    public void A_session_is_ended_only_if_the_end_of_its_statement_has_not_returned_the_room()
    {
        Assert.Equal("", Decide([Idle], fills: false, ended: (4, 0.5)));
        Assert.Equal("session 4", Decide([Idle], fills: false, ended: (4, 1.5)));
        Assert.Equal("", Decide([Idle], fills: false, ended: (4, 1.5), freeMiB: 500));
        Assert.Equal("session 4", Decide([Idle]));
    }

    [Fact]
    public void A_rollback_and_a_slow_cleanup_are_awaited()
    {
        Assert.Equal("", Decide([Idle with { RollsBack = true }], ended: (4, 600)));
        Assert.Equal("", Decide([Alter with { KeepsRoom = true }], ended: (1, 30)));
    }

    [Fact]
    public void A_client_that_goes_on_after_its_error_loses_its_session()
    {
        var next = Idle with { HasStatement = true, Session = Idle.Session with { Milliseconds = 260 } };
        Assert.Equal("session 4", Decide([next], ended: (4, 0.4)));
    }

    [Fact]
    public void The_reserve_is_used_only_for_a_full_disk_whose_room_will_return()
    {
        Assert.Equal("reserve", Decide([Idle with { RollsBack = true }], ended: (4, 2), freeMiB: 10));
        Assert.Equal("statement 2", Decide([Report, Ordinary], freeMiB: 10));
    }

    private static RoomUser User(long id, RoomEvidence evidence) => new(new ClientSession(id, "app@host", "", 60_000), evidence);

    private static string Decide(RoomUser[] users, bool fills = true, (long Id, double SecondsAgo)? ended = null, long freeMiB = 50)
    {
        Dictionary<long, TimeSpan> earlier = ended is var (id, ago) ? new() { [id] = TimeSpan.FromSeconds(ago) } : [];
        var remedy = RoomPolicy.Decide(new RoomUse(freeMiB << 20, [.. users]), fills, earlier, Timing.Lan);
        var kills = remedy.Statements.Select(s => $"statement {s.Id}").Concat(remedy.Sessions.Select(s => $"session {s.Id}"));
        return string.Join(", ", remedy.UsesReserve ? kills.Append("reserve") : kills);
    }
}
