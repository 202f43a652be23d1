using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using MySqlHa.Model;

namespace MySqlHa.Notifications;

/// <summary>Sends the node's events to webhooks, and traces of leader changes to a collector. The node's loop never waits for it.</summary>
public sealed class EventPublisher : IAsyncDisposable
{
    private readonly IEventSource _events;
    private readonly Func<ClusterView> _view;
    private readonly ImmutableArray<(WebhookPoster Poster, DeliveryQueue Queue)> _hooks;
    private readonly TraceTarget? _traces;
    private readonly DeliveryQueue? _collector;
    private readonly CancellationTokenSource _ends = new();
    private readonly Task _publishing;
    private TraceExporter? _exporter;

    private EventPublisher(
        IEventSource events,
        Func<ClusterView> view,
        ImmutableArray<WebhookTarget> hooks,
        TraceTarget? traces,
        ILogger logger,
        TimeProvider time)
    {
        _events = events;
        _view = view;
        _traces = traces;
        _hooks = [.. hooks.Select(h => (new WebhookPoster(h), new DeliveryQueue("webhook", h.Url, logger, time)))];
        _collector = traces is null ? null : new DeliveryQueue("collector", traces.Url, logger, time);
        _publishing = Task.Run(() => PublishAsync(_ends.Token));
    }

    /// <summary>Null: there are no receivers.</summary>
    /// <param name="view">Returns the latest view; called when there are new events.</param>
    /// <param name="traces">The collector for traces of leader changes; null: none.</param>
    /// <param name="time">The clock of the pauses between attempts; null: the system's.</param>
    public static EventPublisher? Start(
        IEventSource events,
        Func<ClusterView> view,
        ImmutableArray<WebhookTarget> hooks,
        TraceTarget? traces,
        ILogger logger,
        TimeProvider? time = null) =>
        hooks.IsEmpty && traces is null ? null
            : new EventPublisher(events, view, hooks, traces, logger, time ?? TimeProvider.System);

    /// <summary>Names and values for the metrics.</summary>
    public IEnumerable<KeyValuePair<string, long>> Counters
    {
        get
        {
            var all = _hooks.Select(h => h.Queue.Counts).ToList();
            yield return KeyValuePair.Create("webhooks_sent", all.Sum(c => c.Sent));
            yield return KeyValuePair.Create("webhooks_failed", all.Sum(c => c.Failed));
            yield return KeyValuePair.Create("webhooks_given_up", all.Sum(c => c.GivenUp));
            yield return KeyValuePair.Create("webhooks_refused", all.Sum(c => c.Refused));
            if (_collector?.Counts is { } traces)
            {
                yield return KeyValuePair.Create("traces_sent", traces.Sent);
                yield return KeyValuePair.Create("traces_failed", traces.Failed);
                yield return KeyValuePair.Create("traces_given_up", traces.GivenUp);
                yield return KeyValuePair.Create("traces_refused", traces.Refused);
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _ends.CancelAsync();
        await _publishing;
        foreach (var queue in _hooks.Select(h => h.Queue).Append(_collector).OfType<DeliveryQueue>())
        {
            await queue.DisposeAsync();
        }

        foreach (var (poster, _) in _hooks)
        {
            poster.Dispose();
        }

        _exporter?.Dispose();
        _ends.Dispose();
    }

    private async Task PublishAsync(CancellationToken ends)
    {
        try
        {
            ClusterView? view = null;
            var deduplicator = new EventDeduplicator(() => view!.Controller == view.Self);
            for (var last = 0L; ;)
            {
                var learned = await _events.WaitAsync(last, ends);
                last = learned[^1].Id;
                view = _view();
                foreach (var one in deduplicator.SelectToSend(learned))
                {
                    Publish(one, view);
                }
            }
        }
        catch (OperationCanceledException) when (ends.IsCancellationRequested)
        {
            // The agent is stopping.
        }
    }

    private void Publish(ClusterEvent one, ClusterView view)
    {
        WebhookMessage? message = null;
        foreach (var (poster, queue) in _hooks)
        {
            if (poster.Target.Wants(one))
            {
                message ??= WebhookBody.Of(one, view).ToMessage();
                queue.Send(poster.PostOf(message));
            }
        }

        if (one.Code == EventCodes.Phases.Name && _traces is not null
            && view.History.FirstOrDefault(e => e.Number == one.Epoch) is { } epoch)
        {
            PublishTrace(epoch, view, one.Code);
        }
    }

    /// <summary>A method of its own, because OpenTelemetry's library is loaded when it runs.</summary>
    private void PublishTrace(EpochView epoch, ClusterView view, string code)
    {
        _exporter ??= new TraceExporter(_traces!, view);
        if (_exporter.PostOf(epoch, view, code) is { } post)
        {
            _collector!.Send(post);
        }
    }
}
