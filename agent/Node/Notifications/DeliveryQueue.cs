using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using Polly;
using Polly.Retry;

namespace MySqlHa.Notifications;

/// <summary>
/// Sends posts to one receiver, one after the other, and repeats each until it is accepted. A post is dropped after an hour, or earlier if
/// the receiver keeps refusing it with client errors. If the queue is full, the oldest post is dropped. Callers never wait.
/// </summary>
internal sealed class DeliveryQueue : IAsyncDisposable
{
    /// <summary>Length of the queue. An event takes some hundred bytes, a trace some thousand.</summary>
    public const int MaxWaiting = 1000;

    /// <summary>A post is dropped after this many refusals: if the receiver refuses it now, it would do the same an hour later.</summary>
    public const int MaxRefusals = 5;

    /// <summary>The pause before the first retry; it doubles up to a minute, with jitter.</summary>
    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(0.5);

    private static readonly TimeSpan Timeout = TimeSpan.FromHours(1);
    private readonly string _shown;
    private readonly ILogger _logger;
    private readonly Channel<Post> _posts;
    private readonly ResiliencePipeline<SendResult> _pipeline;
    private readonly CancellationTokenSource _ends = new();
    private readonly Task _sending;
    private long _sent;
    private long _failed;
    private long _givenUp;
    private long _refused;
    private bool _failing;

    /// <param name="what">"webhook", "collector".</param>
    /// <param name="url">Only scheme, host and port are ever logged, because path and query may be secret.</param>
    /// <param name="time">The clock of the pauses between attempts.</param>
    public DeliveryQueue(string what, Uri url, ILogger logger, TimeProvider time)
    {
        _logger = logger;
        _shown = $"{what} at {url.GetLeftPart(UriPartial.Authority)}";
        _posts = Channel.CreateBounded<Post>(
            new BoundedChannelOptions(MaxWaiting) { FullMode = BoundedChannelFullMode.DropOldest, SingleReader = true }, Dropped);
        _pipeline = new ResiliencePipelineBuilder<SendResult> { TimeProvider = time }.AddRetry(new RetryStrategyOptions<SendResult>
        {
            ShouldHandle = static args => ValueTask.FromResult(args.Outcome.Result is { Taken: false, IsLast: false }),
            MaxRetryAttempts = int.MaxValue,
            Delay = FirstPause,
            MaxDelay = TimeSpan.FromMinutes(1),
            BackoffType = DelayBackoffType.Exponential,
            UseJitter = true,
            OnRetry = args =>
            {
                NoteFailure(args.Outcome.Result!);
                return ValueTask.CompletedTask;
            },
        }).Build();
        _sending = Task.Run(() => SendAllAsync(_ends.Token));
    }

    /// <summary>
    /// Number of accepted posts, of failed attempts, of dropped posts, and of those dropped because the receiver refused them.
    /// </summary>
    public (long Sent, long Failed, long GivenUp, long Refused) Counts => (
        Interlocked.Read(ref _sent), Interlocked.Read(ref _failed), Interlocked.Read(ref _givenUp), Interlocked.Read(ref _refused));

    /// <summary>Never waits.</summary>
    public void Send(Post post) => _posts.Writer.TryWrite(post);

    public async ValueTask DisposeAsync()
    {
        await _ends.CancelAsync();
        await _sending;
        _ends.Dispose();
    }

    private async Task SendAllAsync(CancellationToken ends)
    {
        try
        {
            await foreach (var post in _posts.Reader.ReadAllAsync(ends))
            {
                await SendAsync(post, ends);
            }
        }
        catch (OperationCanceledException) when (ends.IsCancellationRequested)
        {
            // The agent is stopping, and posts still in the queue are lost.
        }
    }

    private async Task SendAsync(Post post, CancellationToken ends)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(ends);
        timeout.CancelAfter(Timeout);
        try
        {
            var refusals = 0;
            var last = await _pipeline.ExecuteAsync(
                async cancellation =>
                {
                    var tried = await post.TryAsync(cancellation);
                    refusals += tried.IsRefusal ? 1 : 0;
                    return tried with { IsLast = refusals == MaxRefusals };
                },
                timeout.Token);
            if (!last.Taken)
            {
                NoteFailure(last);
                _ = Interlocked.Increment(ref _givenUp);
                _ = Interlocked.Increment(ref _refused);
                TelemetryLog.ReceiverRefuses(_logger, _shown, post.Code, post.Id, last.Why, MaxRefusals);
                return;
            }

            _ = Interlocked.Increment(ref _sent);
            if (_failing)
            {
                _failing = false;
                TelemetryLog.ReceiverTakesAgain(_logger, _shown);
            }
        }
        catch (OperationCanceledException) when (!ends.IsCancellationRequested)
        {
            _ = Interlocked.Increment(ref _givenUp);
            TelemetryLog.ReceiverGivenUp(_logger, _shown, post.Code, post.Id);
        }
    }

    private void NoteFailure(SendResult failed)
    {
        _ = Interlocked.Increment(ref _failed);
        if (!_failing)
        {
            _failing = true;
            TelemetryLog.ReceiverFails(_logger, _shown, failed.Why, failed.IsRefusal ? $"{MaxRefusals} times in all" : "for an hour");
        }
    }

    private void Dropped(Post post)
    {
        _ = Interlocked.Increment(ref _givenUp);
        TelemetryLog.ReceiverFull(_logger, _shown, MaxWaiting, post.Code, post.Id);
    }
}
