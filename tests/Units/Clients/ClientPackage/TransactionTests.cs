using MySqlConnector;
using MySqlHa.Client;
using Xunit;
using static MySqlHa.Tests.Units.ClientPackage.FakeMysqld;

namespace MySqlHa.Tests.Units.ClientPackage;

/// <summary>The client's retries, with the real driver and a fake server that fails on chosen statements.</summary>
public sealed class TransactionTests
{
    private const string Work = "INSERT INTO orders VALUES (1)";
    private const string Check = "SELECT COUNT(*) FROM orders WHERE id = 1";

    [Theory]
    [InlineData(1213, "Deadlock found when trying to get lock; try restarting transaction")]
    [InlineData(1205, "Lock wait timeout exceeded; try restarting transaction")]
    [InlineData(1290, "The MySQL server is running with the --super-read-only option so it cannot execute this statement")]
    [InlineData(1053, "Server shutdown in progress")]
    [InlineData(0, "the connection ends")]
    public async Task Rolled_back_work_is_retried(int number, string text)
    {
        await using var env = new ClientFixture();
        env.Once(Work, number == 0 ? Answer.HangUp : Answer.Error(number, text));
        Assert.Equal(2, await InsertAsync(env.Source));
        Assert.Equal(1, Count(env, "commit"));
    }

    [Theory]
    [InlineData(1062, "Duplicate entry '1' for key 'orders.PRIMARY'")]
    [InlineData(1290, "The MySQL server is running with the --secure-file-priv option so it cannot execute this statement")]
    [InlineData(1317, "Query execution was interrupted")]
    public async Task A_non_transient_error_is_thrown_at_once(int number, string text)
    {
        await using var env = new ClientFixture();
        env.Once(Work, Answer.Error(number, text));
        var error = await Assert.ThrowsAsync<MySqlException>(() => InsertAsync(env.Source));
        Assert.Equal(number, error.Number);
        Assert.Equal(1, Count(env, Work));
        Assert.Equal(1, Count(env, "rollback"));
    }

    [Fact]
    public async Task An_exception_in_the_callback_rolls_back()
    {
        await using var env = new ClientFixture();
        _ = await Assert.ThrowsAsync<FormatException>(
            () => env.Source.ExecuteInTransactionAsync((_, _, _) => throw new FormatException()));
        Assert.Equal(1, Count(env, "rollback"));
        Assert.Equal(0, Count(env, "commit"));
    }

    [Fact]
    public async Task An_unanswered_commit_is_reported_as_unknown_and_not_retried()
    {
        await using var env = new ClientFixture();
        env.Once("commit", Answer.HangUp);
        var unknown = await Assert.ThrowsAsync<CommitUnknownException>(() => InsertAsync(env.Source));
        Assert.False(unknown.IsTransient);
        Assert.NotNull(unknown.InnerException);
        Assert.Equal(1, Count(env, Work));
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 2)]
    public async Task An_unanswered_commit_is_retried_only_if_the_rows_are_missing(bool committed, int times)
    {
        await using var env = new ClientFixture();
        env[0].Answers = statement => statement == Check ? Answer.Number(committed ? 1 : 0) : null;
        env.Once("commit", Answer.HangUp);
        Assert.Equal(times, await InsertAsync(env.Source, CheckAsync));
        Assert.Equal(times, Count(env, Work));
        // A non-locking read would miss a commit that is still in progress.
        var before = env.Statements.TakeWhile(s => s != Check).Last(s => s.Contains("isolation level", StringComparison.Ordinal));
        Assert.Contains("serializable", before, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_commit_stays_unknown_if_the_check_fails()
    {
        await using var env = new ClientFixture();
        env[0].Answers = statement => statement == Check ? Answer.Error(1146, "Table 'orders' doesn't exist") : null;
        env.Once("commit", Answer.HangUp);
        _ = await Assert.ThrowsAsync<CommitUnknownException>(() => InsertAsync(env.Source, CheckAsync));
        Assert.Equal(1, Count(env, Work));
    }

    [Fact]
    public async Task A_commit_that_the_server_refused_is_retried_without_a_check()
    {
        await using var env = new ClientFixture();
        env.Once("commit", Answer.Error(1290, "The MySQL server is running with the --super-read-only option so it cannot execute this"));
        Assert.Equal(2, await InsertAsync(env.Source));
    }

    [Fact]
    public async Task A_connection_lost_before_the_commit_is_retried_without_a_check()
    {
        await using var env = new ClientFixture();
        env.Once("DO 0", Answer.HangUp);
        Assert.Equal(2, await InsertAsync(env.Source));
    }

    [Fact]
    public async Task A_read_is_retried_on_another_connection()
    {
        await using var env = new ClientFixture();
        env[0].Answers = statement => statement == Check ? Answer.Number(7) : null;
        env.Once(Check, Answer.HangUp);
        Assert.Equal(7L, await env.Source.ReadAsync(async (connection, cancellation) =>
        {
            await using var command = new MySqlCommand(Check, connection);
            return Convert.ToInt64(await command.ExecuteScalarAsync(cancellation), null);
        }));
        Assert.Equal(2, env[0].Logins);
    }

    [Fact]
    public async Task Retries_end_with_the_last_error_after_the_timeout()
    {
        await using var env = new ClientFixture(configure: options => options.RetryTimeout = TimeSpan.FromSeconds(5));
        env[0].Answers = statement => statement == Work ? Answer.Error(1213, "Deadlock found") : null;
        var error = await Assert.ThrowsAsync<MySqlException>(() => InsertAsync(env.Source));
        Assert.Equal(MySqlErrorCode.LockDeadlock, error.ErrorCode);
        Assert.InRange(Count(env, Work), 2, 40);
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

    private static async Task<bool> CheckAsync(MySqlConnection connection, MySqlTransaction transaction, CancellationToken cancellation)
    {
        await using var command = new MySqlCommand(Check, connection, transaction);
        return Convert.ToInt64(await command.ExecuteScalarAsync(cancellation), null) > 0;
    }

    private static int Count(ClientFixture env, string statement) => env.Statements.Count(s => s == statement);
}
