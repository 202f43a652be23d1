using Microsoft.EntityFrameworkCore.Infrastructure;
using MySqlHa.Client;
using MySqlHa.Client.EntityFrameworkCore;

namespace Microsoft.EntityFrameworkCore;

/// <summary>Prepares a context for a cluster whose leader can change.</summary>
public static class MySqlHaDbContextOptionsBuilderExtensions
{
    /// <summary>
    /// Retries queries and <c>SaveChanges</c> that a leader change interrupted. An unanswered commit is never retried: it throws a
    /// <see cref="CommitUnknownException"/>.
    /// </summary>
    /// <remarks>
    /// <para>Call it after <c>UseMySql</c> of a provider that uses MySqlConnector, in place of <c>EnableRetryOnFailure</c>.</para>
    /// <para>
    /// As with every strategy that retries, transactions of your own run inside
    /// <c>Database.CreateExecutionStrategy().ExecuteInTransactionAsync</c>. Its parameter <c>verifySucceeded</c> looks for the rows of a
    /// commit without an answer; it has to read them through the same context.
    /// </para>
    /// </remarks>
    /// <param name="options">The context's options.</param>
    /// <param name="retryTimeout">How long an operation is retried. Default: 30 seconds.</param>
    public static TBuilder EnableMySqlHaRetries<TBuilder>(this TBuilder options, TimeSpan? retryTimeout = null)
        where TBuilder : DbContextOptionsBuilder
    {
        ArgumentNullException.ThrowIfNull(options);
        var timeout = retryTimeout ?? TimeSpan.FromSeconds(30);
        ArgumentOutOfRangeException.ThrowIfLessThan(timeout, TimeSpan.Zero, nameof(retryTimeout));
        var extension = RelationalOptionsExtension.Extract(options.Options)
            .WithExecutionStrategyFactory(dependencies => new MySqlHaExecutionStrategy(dependencies, timeout));
        ((IDbContextOptionsBuilderInfrastructure)options).AddOrUpdateExtension(extension);
        _ = options.AddInterceptors(CommitInterceptor.Instance);
        return options;
    }
}
