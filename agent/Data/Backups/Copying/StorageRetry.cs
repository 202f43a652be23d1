using Polly;
using Polly.Retry;

namespace MySqlHa.Backups;

/// <summary>
/// Retries calls for five minutes while the storage is unavailable, so that a short outage does not end a copy that takes hours.
/// </summary>
internal static class StorageRetry
{
    private static readonly RetryStrategyOptions Retries = new()
    {
        ShouldHandle = new PredicateBuilder()
            .Handle<BackupStorageException>(e => e.Problem == StorageProblem.Unavailable),
        BackoffType = DelayBackoffType.Exponential,
        Delay = TimeSpan.FromSeconds(0.5),
        MaxDelay = TimeSpan.FromSeconds(20),
        MaxRetryAttempts = 19,
    };

    private static readonly ResiliencePipeline Pipeline =
        new ResiliencePipelineBuilder().AddRetry(Retries).Build();

    public static async Task<T> RunAsync<T>(
        Func<CancellationToken, Task<T>> attempt, CancellationToken cancellation) =>
        await Pipeline.ExecuteAsync(async ending => await attempt(ending), cancellation);

    public static async Task RunAsync(
        Func<CancellationToken, Task> attempt, CancellationToken cancellation) =>
        await Pipeline.ExecuteAsync(async ending => await attempt(ending), cancellation);
}
