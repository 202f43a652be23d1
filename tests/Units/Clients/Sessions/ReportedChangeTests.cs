using System.Text;
using MySqlHa.Model;
using MySqlHa.Packets;
using MySqlHa.Sessions;
using Xunit;

namespace MySqlHa.Tests.Units.Sessions;

/// <summary>A server reports a change of the session's state, without its cause, for a statement that was prepared in "shop".</summary>
public sealed class ReportedChangeTests
{
    private const string Insert = "INSERT t VALUES (1)";

    /// <summary>No rows, no id, autocommit, no warnings, no text, and one tracker.</summary>
    private static readonly byte[] OkWithChange = [Packet.Ok, 0, 0, 0x02, 0x40, 0, 0, 0, 3, (byte)Tracker.StateChange, 1, (byte)'1'];

    [Theory]
    [InlineData(Insert, "other", SqlTraits.None, null)]
    [InlineData("SELECT * FROM t", "other", SqlTraits.None, null)]
    [InlineData(Insert, "shop", SqlTraits.None, CloseReasons.UnknownState)]
    [InlineData(Insert, "other", SqlTraits.HidesState, CloseReasons.UnknownState)]
    [InlineData("SELECT sys.format_statement('')", "other", SqlTraits.None, CloseReasons.UnknownState)]
    [InlineData("CALL p()", "other", SqlTraits.None, CloseReasons.UnknownState)]
    public void Another_present_schema_explains_it_unless_stored_code_may_hide_state(
        string sql, string presentSchema, SqlTraits ofStoredCode, string? closesInCrash)
    {
        var facts = SqlFacts.Of(Encoding.UTF8.GetBytes(sql), schema: "shop").ExecutedIn(presentSchema);
        var command = new ClientCommand(CommandCode.Execute, default, facts) { Reached = new ReachedCode(ofStoredCode, []) };
        using var state = new SessionState();

        state.BeginCommand();
        state.Track(OkPacket.Read(OkWithChange));
        state.EndCommand(command, wasInTransaction: false, recorded: false, failed: false);

        Assert.Equal(closesInCrash, Obstacles.ReasonToClose(state, locksAreCopied: false));
    }

    [Fact]
    public void An_execution_in_another_schema_explains_nothing_for_the_next()
    {
        var prepared = SqlFacts.Of(Encoding.UTF8.GetBytes(Insert), schema: "shop");
        Assert.True(prepared.ExecutedIn("other").NamesStateChange);
        Assert.False(prepared.ExecutedIn("shop").NamesStateChange);
    }
}
