using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace MySqlHa.Client.EntityFrameworkCore;

/// <summary>Distinguishes commits with an unknown outcome from other failures.</summary>
internal sealed class CommitInterceptor : IDbTransactionInterceptor, IDbCommandInterceptor, ISaveChangesInterceptor
{
    public static readonly CommitInterceptor Instance = new();

    private CommitInterceptor()
    {
    }

    public void TransactionFailed(DbTransaction transaction, TransactionErrorEventData eventData)
    {
        if (eventData.Action == "Commit" && Failures.MayBeCommitted(eventData.Exception))
        {
            throw new CommitUnknownException(eventData.Exception);
        }
    }

    public Task TransactionFailedAsync(
        DbTransaction transaction, TransactionErrorEventData eventData, CancellationToken cancellationToken = default)
    {
        TransactionFailed(transaction, eventData);
        return Task.CompletedTask;
    }

    /// <summary>Outside of a transaction, a statement that writes is its own commit.</summary>
    public void CommandFailed(DbCommand command, CommandErrorEventData eventData)
    {
        var reads = eventData.CommandSource
            is CommandSource.LinqQuery or CommandSource.FromSqlQuery or CommandSource.ValueGenerator or CommandSource.Scaffolding;
        if (!reads && command.Transaction is null && Failures.IsUnanswered(eventData.Exception))
        {
            throw new CommitUnknownException(eventData.Exception);
        }
    }

    public Task CommandFailedAsync(DbCommand command, CommandErrorEventData eventData, CancellationToken cancellationToken = default)
    {
        CommandFailed(command, eventData);
        return Task.CompletedTask;
    }

    /// <summary>By default EF Core saves a single row without a transaction, and reads the result without calling an interceptor.</summary>
    public InterceptionResult<int> SavingChanges(DbContextEventData eventData, InterceptionResult<int> result)
    {
        if (eventData.Context?.Database is { AutoTransactionBehavior: AutoTransactionBehavior.WhenNeeded } database)
        {
            database.AutoTransactionBehavior = AutoTransactionBehavior.Always;
        }

        return result;
    }

    public ValueTask<InterceptionResult<int>> SavingChangesAsync(
        DbContextEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default) =>
        ValueTask.FromResult(SavingChanges(eventData, result));
}
