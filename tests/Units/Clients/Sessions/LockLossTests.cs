using System.Text;
using MySqlHa.Packets;
using MySqlHa.Sessions;
using Xunit;

namespace MySqlHa.Tests.Units.Sessions;

public sealed class LockLossTests
{
    [Theory]
    [InlineData("COMMIT", true, true)]
    [InlineData("UPDATE t SET n = 1", false, true)]
    [InlineData("ALTER TABLE t ADD n INT", true, true)]
    [InlineData("UPDATE t SET n = 1", true, false)]
    [InlineData("SELECT * FROM t", false, false)]
    [InlineData("INSERT t VALUES (GET_LOCK('a', 10))", false, false)]
    [InlineData("DELETE FROM t; DELETE FROM u", false, false)]
    [InlineData("CALL p()", false, false)]
    public void Only_one_change_that_may_commit_is_left_to_its_server(string sql, bool enclosed, bool expected) =>
        Assert.Equal(expected, LockLoss.LetsFinish(Query(sql), enclosed));

    [Theory]
    [InlineData((byte)CommandCode.Query, true)]
    [InlineData((byte)CommandCode.Execute, true)]
    [InlineData((byte)CommandCode.Prepare, true)]
    [InlineData((byte)CommandCode.Ping, false)]
    [InlineData((byte)CommandCode.ResetConnection, false)]
    [InlineData((byte)CommandCode.LongData, false)]
    public void Only_statements_get_an_outcome(byte code, bool expected)
    {
        using var state = new SessionState();
        var command = new ClientCommand((CommandCode)code, new[] { code }, SqlFacts.None);
        Assert.Equal(expected, LockLoss.GetsOutcome(command, state));
    }

    [Fact]
    public void A_session_whose_state_is_unknown_gets_no_outcome()
    {
        using var untracked = new SessionState { IsUntracked = true };
        using var unconfirmed = new SessionState { Context = { IsUnconfirmed = true } };
        Assert.False(LockLoss.GetsOutcome(Query("COMMIT"), untracked));
        Assert.False(LockLoss.GetsOutcome(Query("COMMIT"), unconfirmed));
    }

    private static ClientCommand Query(string sql)
    {
        byte[] payload = [(byte)CommandCode.Query, .. Encoding.UTF8.GetBytes(sql)];
        return new ClientCommand(CommandCode.Query, payload, SqlFacts.Of(payload.AsSpan(1)));
    }
}
