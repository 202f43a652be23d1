using MySqlConnector;
using MySqlHa.Client;
using Xunit;
using static MySqlHa.Tests.Unit.Client.FakeMysqld;

namespace MySqlHa.Tests.Unit.Client;

/// <summary>The client's retries, with the real driver and a fake server that fails on chosen statements.</summary>
public sealed class TransactionTests
{
    private const string Work = "INSERT INTO orders VALUES (1)";
    private const string Look = "SELECT COUNT(*) FROM orders WHERE id = 1";

    [Theory]
    [InlineData(1213, "Deadlock found when trying to get lock; try restarting transaction")]
    [InlineData(1205, "Lock wait timeout exceeded; try restarting transaction")]
    [InlineData(1290, "The MySQL server is running with the --super-read-only option so it cannot execute this statement")]
    [InlineData(1053, "Server shutdown in progress")]
    [InlineData(0, "the connection ends")]
    public async Task Work_that_was_rolled_back_is_done_again(int number, string text)
    {
        await using var room = new ClientRoom();
        room.Once(Work, number == 0 ? Answer.HangUp : Answer.Error(number, text));
        Assert.Equal(2, await InsertAsync(room.Source));
        Assert.Equal(1, Count(room, "commit"));
    }

    [Theory]
    [InlineData(1062, "Duplicate entry '1' for key 'orders.PRIMARY'")]
    [InlineData(1290, "The MySQL server is running with the --secure-file-priv option so it cannot execute this statement")]
    [InlineData(1317, "Query execution was interrupted")]
    public async Task An_error_that_would_come_again_is_told_at_once(int number, string text)
    {
        await using var room = new ClientRoom();
        room.Once(Work, Answer.Error(number, text));
        var error = await Assert.ThrowsAsync<MySqlException>(() => InsertAsync(room.Source));
        Assert.Equal(number, error.Number);
        Assert.Equal(1, Count(room, Work));
        Assert.Equal(1, Count(room, "rollback"));
    }

    [Fact]
    public async Task An_exception_of_the_work_itself_rolls_back()
    {
        await using var room = new ClientRoom();
        _ = await Assert.ThrowsAsync<FormatException>(
            () => room.Source.ExecuteInTransactionAsync((_, _, _) => throw new FormatException()));
        Assert.Equal(1, Count(room, "rollback"));
        Assert.Equal(0, Count(room, "commit"));
    }

    [Fact]
    public async Task A_commit_without_an_answer_is_told_as_unknown_and_not_repeated()
    {
        await using var room = new ClientRoom();
        room.Once("commit", Answer.HangUp);
        var unknown = await Assert.ThrowsAsync<CommitUnknownException>(() => InsertAsync(room.Source));
        Assert.False(unknown.IsTransient);
        Assert.NotNull(unknown.InnerException);
        Assert.Equal(1, Count(room, Work));
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 2)]
    public async Task A_commit_without_an_answer_is_repeated_only_if_the_rows_are_not_there(bool committed, int times)
    {
        await using var room = new ClientRoom();
        room[0].Answers = statement => statement == Look ? Answer.Number(committed ? 1 : 0) : null;
        room.Once("commit", Answer.HangUp);
        Assert.Equal(times, await InsertAsync(room.Source, LookAsync));
        Assert.Equal(times, Count(room, Work));
        // A non-locking read would miss a commit that is still in progress.
        var before = room.Statements.TakeWhile(s => s != Look).Last(s => s.Contains("isolation level", StringComparison.Ordinal));
        Assert.Contains("serializable", before, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_commit_stays_unknown_if_the_look_fails()
    {
        await using var room = new ClientRoom();
        room[0].Answers = statement => statement == Look ? Answer.Error(1146, "Table 'orders' doesn't exist") : null;
        room.Once("commit", Answer.HangUp);
        _ = await Assert.ThrowsAsync<CommitUnknownException>(() => InsertAsync(room.Source, LookAsync));
        Assert.Equal(1, Count(room, Work));
    }

    [Fact]
    public async Task A_commit_that_the_server_refused_is_repeated_without_a_look()
    {
        await using var room = new ClientRoom();
        room.Once("commit", Answer.Error(1290, "The MySQL server is running with the --super-read-only option so it cannot execute this"));
        Assert.Equal(2, await InsertAsync(room.Source));
    }

    [Fact]
    public async Task A_connection_that_was_closed_before_the_commit_leaves_nothing_unknown()
    {
        await using var room = new ClientRoom();
        room.Once("DO 0", Answer.HangUp);
        Assert.Equal(2, await InsertAsync(room.Source));
    }

    [Fact]
    public async Task Reading_is_repeated_on_another_connection()
    {
        await using var room = new ClientRoom();
        room[0].Answers = statement => statement == Look ? Answer.Number(7) : null;
        room.Once(Look, Answer.HangUp);
        Assert.Equal(7L, await room.Source.ReadAsync(async (connection, cancellation) =>
        {
            await using var command = new MySqlCommand(Look, connection);
            return Convert.ToInt64(await command.ExecuteScalarAsync(cancellation), null);
        }));
        Assert.Equal(2, room[0].Logins);
    }

    [Fact]
    public async Task Tries_end_with_the_last_error_when_their_time_is_over()
    {
        await using var room = new ClientRoom(configure: options => options.RetryTimeout = TimeSpan.FromSeconds(5));
        room[0].Answers = statement => statement == Work ? Answer.Error(1213, "Deadlock found") : null;
        var error = await Assert.ThrowsAsync<MySqlException>(() => InsertAsync(room.Source));
        Assert.Equal(MySqlErrorCode.LockDeadlock, error.ErrorCode);
        Assert.InRange(Count(room, Work), 2, 40);
    }

    /// <returns>The number of attempts.</returns>
    private static async Task<int> InsertAsync(
        MySqlHaDataSource source, Func<MySqlConnection, MySqlTransaction, CancellationToken, Task<bool>>? wasCommitted = null)
    {
        var times = 0;
        return await source.ExecuteInTransactionAsync(
            async (connection, transaction, cancellation) =>
            {
                times++;
                await using var command = new MySqlCommand(Work, connection, transaction);
                _ = await command.ExecuteNonQueryAsync(cancellation);
                return times;
            },
            wasCommitted);
    }

    private static async Task<bool> LookAsync(MySqlConnection connection, MySqlTransaction transaction, CancellationToken cancellation)
    {
        await using var command = new MySqlCommand(Look, connection, transaction);
        return Convert.ToInt64(await command.ExecuteScalarAsync(cancellation), null) > 0;
    }

    private static int Count(ClientRoom room, string statement) => room.Statements.Count(s => s == statement);
}
