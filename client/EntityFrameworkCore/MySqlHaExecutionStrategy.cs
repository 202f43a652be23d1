using System.Data;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.Logging.Abstractions;

namespace MySqlHa.Client.EntityFrameworkCore;

/// <summary>Retries operations that were certainly not committed, with the rules of <see cref="MySqlHaDataSource"/>.</summary>
internal sealed class MySqlHaExecutionStrategy(ExecutionStrategyDependencies dependencies, TimeSpan retryTimeout)
    : ExecutionStrategy(dependencies, maxRetryCount: int.MaxValue, maxRetryDelay: TimeSpan.FromSeconds(1))
{
    private Retries _retries = new(retryTimeout, NullLogger.Instance);
    private CommitUnknownException? _unknown;
    private bool _verified;

    public override TResult Execute<TState, TResult>(
        TState state, Func<DbContext, TState, TResult> operation, Func<DbContext, TState, ExecutionResult<TResult>>? verifySucceeded)
    {
        try
        {
            return base.Execute(state, operation, verifySucceeded is null ? null : Verify);
        }
        catch (Exception e) when (_unknown is not null && e is not CommitUnknownException)
        {
            throw _unknown;
        }

        ExecutionResult<TResult> Verify(DbContext context, TState its)
        {
            using var transaction = context.Database.BeginTransaction(IsolationLevel.Serializable);
            var result = verifySucceeded(context, its);
            MarkVerified();
            return result;
        }
    }

    public override async Task<TResult> ExecuteAsync<TState, TResult>(
        TState state,
        Func<DbContext, TState, CancellationToken, Task<TResult>> operation,
        Func<DbContext, TState, CancellationToken, Task<ExecutionResult<TResult>>>? verifySucceeded,
        CancellationToken cancellationToken = default)
    {
        try
        {
            return await base.ExecuteAsync(state, operation, verifySucceeded is null ? null : VerifyAsync, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (Exception e) when (_unknown is not null && e is not CommitUnknownException)
        {
            throw _unknown;
        }

        async Task<ExecutionResult<TResult>> VerifyAsync(DbContext context, TState its, CancellationToken cancellation)
        {
            // Each read waits for the locks of a commit that is still under way, instead of overlooking it.
            var transaction = await context.Database.BeginTransactionAsync(IsolationLevel.Serializable, cancellation).ConfigureAwait(false);
            await using var ending = transaction.ConfigureAwait(false);
            var result = await verifySucceeded(context, its, cancellation).ConfigureAwait(false);
            MarkVerified();
            return result;
        }
    }

    protected override void OnFirstExecution()
    {
        base.OnFirstExecution();
        (_retries, _unknown, _verified) = (new Retries(retryTimeout, NullLogger.Instance), null, false);
    }

    protected override bool ShouldVerifySuccessOn(Exception exception)
    {
        (_unknown, _verified) = (exception as CommitUnknownException, false);
        return _unknown is not null;
    }

    protected override bool ShouldRetryOn(Exception exception) =>
        exception is CommitUnknownException ? _verified : Failures.IsTransient(exception);

    protected override TimeSpan? GetNextDelay(Exception lastException) => _retries.Again(lastException)
        ? _retries.NextPause()
        : throw new RetryLimitExceededException($"The operation did not succeed within {retryTimeout}.", lastException);

    /// <summary>A connection belongs to one node, which may be the one that does not answer.</summary>
    protected override void OnRetry()
    {
        var context = Dependencies.CurrentContext.Context;
        var options = RelationalOptionsExtension.Extract(context.GetService<IDbContextOptions>());
        if (options is { Connection: null, ConnectionString: null } && context.Database.GetDbConnection().State == ConnectionState.Closed)
        {
            // The context takes another one from its data source.
            var timeout = context.Database.GetCommandTimeout();
            // After a transaction has failed to begin, EF Core still counts the connection as open, and would refuse to replace it.
            context.GetService<IRelationalConnection>().ResetState();
            context.Database.SetDbConnection(null, contextOwnsConnection: true);
            context.Database.SetCommandTimeout(timeout);
        }
    }

    private void MarkVerified() => (_unknown, _verified) = (null, true);
}
