using System.Data;
using System.Data.Common;
using System.Runtime.ExceptionServices;
using MySqlConnector;

namespace MySqlHa.Client;

public sealed partial class MySqlHaDataSource
{
    /// <summary>Reads on a new connection, and retries if the connection is lost.</summary>
    /// <typeparam name="T">The type of the result.</typeparam>
    /// <param name="read">May be called several times, so it must not write.</param>
    /// <param name="cancellationToken">Cancels all attempts.</param>
    public Task<T> ReadAsync<T>(Func<MySqlConnection, CancellationToken, Task<T>> read, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(read);
        return RetryAsync(
            async cancellation =>
            {
                var connection = await OpenOnceAsync(cancellation).ConfigureAwait(false);
                try
                {
                    return await read(connection, cancellation).ConfigureAwait(false);
                }
                finally
                {
                    await CloseAsync(connection).ConfigureAwait(false);
                }
            },
            cancellationToken);
    }

    /// <summary>
    /// Runs the work in a transaction and commits it. If it was certainly not committed, for example because of a deadlock or a leader
    /// change, it is retried on another connection.
    /// </summary>
    /// <param name="work">
    /// May be called several times, so it should have no effects that survive a rollback. It must not commit, and DDL commits implicitly.
    /// </param>
    /// <param name="wasCommitted">
    /// Checks whether the rows that the work wrote exist. Called if the connection was lost before the commit was answered. It must read in
    /// the supplied transaction, which waits for a commit that is still in progress. If null, the caller gets a
    /// <see cref="CommitUnknownException"/> instead.
    /// </param>
    /// <param name="isolationLevel">The isolation level. Default: repeatable read, as in MySqlConnector.</param>
    /// <param name="cancellationToken">Cancels all attempts. A commit that was sent is not cancelled.</param>
    /// <exception cref="CommitUnknownException">The transaction may have been committed or not.</exception>
    public Task ExecuteInTransactionAsync(
        Func<MySqlConnection, MySqlTransaction, CancellationToken, Task> work,
        Func<MySqlConnection, MySqlTransaction, CancellationToken, Task<bool>>? wasCommitted = null,
        IsolationLevel isolationLevel = IsolationLevel.Unspecified,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(work);
        return ExecuteInTransactionAsync(
            async (connection, transaction, cancellation) =>
            {
                await work(connection, transaction, cancellation).ConfigureAwait(false);
                return true;
            },
            wasCommitted,
            isolationLevel,
            cancellationToken);
    }

    /// <summary>The overload for work that returns a result.</summary>
    /// <typeparam name="T">The type of the result.</typeparam>
    /// <inheritdoc cref="ExecuteInTransactionAsync"/>
    public Task<T> ExecuteInTransactionAsync<T>(
        Func<MySqlConnection, MySqlTransaction, CancellationToken, Task<T>> work,
        Func<MySqlConnection, MySqlTransaction, CancellationToken, Task<bool>>? wasCommitted = null,
        IsolationLevel isolationLevel = IsolationLevel.Unspecified,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(work);
        return RetryAsync(
            async cancellation =>
            {
                var (result, lost) = await TryAsync(work, wasCommitted is null, isolationLevel, cancellation).ConfigureAwait(false);
                if (lost is not null && !await VerifyAsync(wasCommitted, lost, cancellation).ConfigureAwait(false))
                {
                    ExceptionDispatchInfo.Throw(lost);
                }

                return result;
            },
            cancellationToken);
    }

    /// <summary>Runs one attempt. Returns the exception instead of throwing it if the commit's outcome is unknown.</summary>
    private async Task<(T Result, Exception? Lost)> TryAsync<T>(
        Func<MySqlConnection, MySqlTransaction, CancellationToken, Task<T>> work,
        bool pingsBeforeCommit,
        IsolationLevel isolationLevel,
        CancellationToken cancellationToken)
    {
        var connection = await OpenOnceAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            var transaction = await connection.BeginTransactionAsync(isolationLevel, cancellationToken).ConfigureAwait(false);
            var result = await work(connection, transaction, cancellationToken).ConfigureAwait(false);
            if (pingsBeforeCommit)
            {
                // The commit cannot be verified later. So check now whether a leader change has closed the connection since the last
                // statement, while a retry is still safe.
                using var nothing = new MySqlCommand("DO 0", connection, transaction);
                _ = await nothing.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false);
            }

            try
            {
                await transaction.CommitAsync(CancellationToken.None).ConfigureAwait(false);
                return (result, null);
            }
            catch (Exception e) when (Failures.MayBeCommitted(e))
            {
                return (result, e);
            }
        }
        finally
        {
            await CloseAsync(connection).ConfigureAwait(false);
        }
    }

    private async Task<bool> VerifyAsync(
        Func<MySqlConnection, MySqlTransaction, CancellationToken, Task<bool>>? wasCommitted,
        Exception lost,
        CancellationToken cancellationToken)
    {
        if (wasCommitted is null)
        {
            throw new CommitUnknownException(lost);
        }

        try
        {
            var committed = await ReadAsync(
                async (connection, cancellation) =>
                {
                    // With this level each read waits for the locks of a commit that is under way, instead of overlooking it.
                    var transaction = await connection.BeginTransactionAsync(IsolationLevel.Serializable, cancellation)
                        .ConfigureAwait(false);
                    return await wasCommitted(connection, transaction, cancellation).ConfigureAwait(false);
                },
                cancellationToken).ConfigureAwait(false);
            ClientLog.Verified(_logger, lost.Message, committed);
            return committed;
        }
        catch (Exception e) when (e is DbException or IOException or OperationCanceledException)
        {
            throw new CommitUnknownException(lost);
        }
    }

    /// <summary>Rolls back what was not committed.</summary>
    private static async Task CloseAsync(MySqlConnection connection)
    {
        try
        {
            await connection.DisposeAsync().ConfigureAwait(false);
        }
        catch (Exception e) when (Failures.IsTransient(e))
        {
            // The connection is lost; its last statement reported that, or the next one will. The server rolls back.
        }
    }
}
