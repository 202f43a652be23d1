using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using MySqlHa.Model;
using MySqlHa.Notifications;
using MySqlHa.Runtime;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Fixtures.Telemetry;
using MySqlHa.Tests.Fixtures.Transport;
using Xunit;
using static MySqlHa.Tests.Fixtures.Telemetry.WebhookSignature;

namespace MySqlHa.Tests.Units.Notifications;

/// <summary>Events posted to a real listener.</summary>
public sealed class WebhookTests
{
    private const string Secret = "a-secret-of-the-test";
    private readonly EventHistory _history = new(100);
    private readonly RecordedLog _log = new();
    private readonly WaitingClock _clock = new();
    private ClusterView _view = SampleCluster.SeenByFollower; // node 2, the controller

    [Fact]
    public async Task An_event_is_posted_with_all_fields_and_a_signature()
    {
        await using var receiver = new Receiver("127.0.61.31:9700");
        await using var publisher = Start(receiver);
        Add(new ClusterEvent("epoch-opened", "epoch 7: db1 leads", EventScope.Cluster, SampleCluster.Id1, 7) { Index = 120 });

        var request = (await receiver.UntilAsync("one post", r => r.Count == 1))[0];
        Assert.Equal("/hook", request.Path);
        Assert.Equal("epoch-opened", request.Headers["MySqlHa-Event"]);
        var body = JsonElement.Parse(request.Body);
        Assert.Equal($"{_view.ClusterId}-120-epoch-opened", body.GetProperty("id").GetString());
        Assert.Equal(body.GetProperty("id").GetString(), request.Headers["MySqlHa-Id"]);
        Assert.Equal("epoch 7: db1 leads", body.GetProperty("text").GetString());
        Assert.Equal("cluster", body.GetProperty("scope").GetString());
        Assert.Equal("db1", body.GetProperty("node").GetProperty("name").GetString());
        Assert.Equal("db2", body.GetProperty("sentBy").GetProperty("name").GetString());
        Assert.Equal(7, body.GetProperty("epoch").GetInt64());
        Assert.True(IsSigned(request, Secret));
        Assert.False(IsSigned(request, "another-secret-here"));
        Assert.False(IsSigned(request with { Body = [.. request.Body, 32] }, Secret));
    }

    [Fact]
    public async Task A_failed_post_is_retried_in_order_with_the_same_id_and_no_secret_is_logged()
    {
        await using var receiver = new Receiver("127.0.61.32:9700") { Answer = n => n < 3 ? 503 : 204 };
        await using var publisher = Start(receiver, "/hook?token=" + "hidden");
        Add(Node("a"), Node("b"));

        await RetryUntilAsync("both are accepted", () => receiver.Requests.Count == 5);
        var all = receiver.Requests.ToList();
        Assert.Equal(["a", "a", "a", "a", "b"], all.Select(r => r.Headers["MySqlHa-Event"]));
        _ = Assert.Single(all.Take(4).Select(r => r.Headers["MySqlHa-Id"]).Distinct());
        await receiver.UntilAsync("it is counted", _ => publisher.Counters.Single(c => c.Key == "webhooks_sent").Value == 2);
        Assert.Equal(3, publisher.Counters.Single(c => c.Key == "webhooks_failed").Value);
        var words = _log.All;
        Assert.Contains("The webhook at http://127.0.61.32:9700 does not accept an event: it answers 503", words, StringComparison.Ordinal);
        Assert.Contains("accepts events again", words, StringComparison.Ordinal);
        Assert.DoesNotContain("hidden", words, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(400)]
    [InlineData(401)]
    [InlineData(404)]
    [InlineData(413)]
    [InlineData(422)]
    public async Task A_refused_event_is_logged_and_dropped_after_a_few_attempts_and_the_next_is_sent(int status)
    {
        await using var receiver = new Receiver("127.0.61.35:9700") { Answer = n => n < DeliveryQueue.MaxRefusals ? status : 204 };
        await using var publisher = Start(receiver);
        Add(Node("refused"), Node("next"));

        await RetryUntilAsync("the next is posted", () => receiver.Requests.Any(p => p.Headers["MySqlHa-Event"] == "next"));
        var all = receiver.Requests.ToList();
        Assert.Equal(DeliveryQueue.MaxRefusals, all.Count(r => r.Headers["MySqlHa-Event"] == "refused"));
        await receiver.UntilAsync("it is counted", _ => Count(publisher, "sent") == 1);
        Assert.Equal((5L, 1L, 1L), (Count(publisher, "failed"), Count(publisher, "given_up"), Count(publisher, "refused")));
        var words = _log.All;
        Assert.Contains($"does not accept an event: it answers {status}; the agent tries 5 times in all", words, StringComparison.Ordinal);
        Assert.Contains("The webhook at http://127.0.61.35:9700 refused refused (", words, StringComparison.Ordinal);
        Assert.Contains($") 5 times (it answers {status}): the event is dropped, and the next is sent", words, StringComparison.Ordinal);
    }

    /// <summary>Overload, too early, server errors and redirects count as transient, however often they occur.</summary>
    [Theory]
    [InlineData(408)]
    [InlineData(425)]
    [InlineData(429)]
    [InlineData(500)]
    [InlineData(503)]
    [InlineData(302)]
    public async Task Transient_errors_are_retried_beyond_the_refusal_limit(int status)
    {
        const int Times = DeliveryQueue.MaxRefusals + 2;
        await using var receiver = new Receiver("127.0.61.36:9700") { Answer = n => n < Times ? status : 204 };
        await using var publisher = Start(receiver);
        Add(Node("a"), Node("b"));
        await RetryUntilAsync("both are accepted", () => receiver.Requests.Count == Times + 2);
        var all = receiver.Requests.ToList();
        Assert.Equal([.. Enumerable.Repeat("a", Times + 1), "b"], all.Select(r => r.Headers["MySqlHa-Event"]));
        await receiver.UntilAsync("it is counted", _ => Count(publisher, "sent") == 2);
        Assert.Equal((0L, 0L), (Count(publisher, "given_up"), Count(publisher, "refused")));
    }

    /// <summary>The receiver is unavailable between its refusals. Those attempts do not count as refusals.</summary>
    [Fact]
    public async Task Only_refusals_are_counted_as_such()
    {
        await using var receiver = new Receiver("127.0.61.37:9700") { Answer = n => n == 8 ? 204 : n % 2 == 0 ? 404 : 503 };
        await using var publisher = Start(receiver);
        Add(Node("a"));
        await RetryUntilAsync("the event is accepted", () => Count(publisher, "sent") == 1);
        Assert.Equal((8L, 0L), (Count(publisher, "failed"), Count(publisher, "refused")));
    }

    [Fact]
    public async Task Only_subscribed_events_are_posted()
    {
        await using var receiver = new Receiver("127.0.61.33:9700");
        await using var publisher = Start(receiver, "/", "b");
        Add(Node("a"), Node("b"), Node("c"), Node("b"));
        var all = await receiver.UntilAsync("two posts", r => r.Count >= 2);
        Assert.Equal(["b", "b"], all.Select(r => r.Headers["MySqlHa-Event"]));
        Assert.Equal(2, all.Select(r => r.Headers["MySqlHa-Id"]).Distinct().Count());
    }

    [Fact]
    public async Task An_unreachable_receiver_has_a_bounded_queue_and_blocks_nothing()
    {
        var target = new WebhookTarget(new Uri("http://127.0.61.34:9/"), [], []);
        await using var publisher = EventPublisher.Start(_history, () => _view, [target], traces: null, _log, _clock)!;
        for (var i = 0; i < DeliveryQueue.MaxWaiting + 500; i++)
        {
            Add(Node("a"));
        }

        await RetryUntilAsync("it failed three times", () => publisher.Counters.Single(c => c.Key == "webhooks_failed").Value > 2);
        // The history keeps 1,000 events, so the publisher may have missed some. It counts those that it saw and dropped.
        var given = publisher.Counters.Single(c => c.Key == "webhooks_given_up").Value;
        Assert.InRange(given, 0, 500);
        const string Expected = "http://127.0.61.34:9 does not accept an event: it does not answer";
        Assert.Contains(_log.Lines, l => l.Text.Contains(Expected, StringComparison.Ordinal));
    }

    [Fact]
    public void The_controller_sends_cluster_events_and_a_new_controller_repeats_recent_ones()
    {
        var controls = false;
        var filter = new EventDeduplicator(() => controls);
        var at = DateTimeOffset.UnixEpoch;
        ClusterEvent One(string code, EventScope scope, int second, long id) =>
            new(code, "", scope) { At = at.AddSeconds(second), Id = id };

        Assert.Equal(["own"], Codes(filter.SelectToSend([One("old", EventScope.Cluster, 0, 1), One("own", EventScope.Node, 0, 2)])));
        Assert.Empty(filter.SelectToSend([One("closed", EventScope.Cluster, 11, 3)]));
        controls = true;
        Assert.Equal(["closed", "controller"], Codes(filter.SelectToSend([One("controller", EventScope.Node, 12, 4)])));
        Assert.Equal(["opened"], Codes(filter.SelectToSend([One("opened", EventScope.Cluster, 12, 5)])));
        controls = false;
        Assert.Empty(filter.SelectToSend([One("phases", EventScope.Cluster, 13, 6)]));
        controls = true;
        Assert.Equal(["own"], Codes(filter.SelectToSend([One("own", EventScope.Node, 30, 7)])));
    }

    private static ClusterEvent Node(string code) => new(code, "it happened", EventScope.Node, SampleCluster.Id2);

    private static IEnumerable<string> Codes(IEnumerable<ClusterEvent> events) => events.Select(e => e.Code);

    private static long Count(EventPublisher publisher, string what) => publisher.Counters.Single(c => c.Key == $"webhooks_{what}").Value;

    /// <summary>Lets the pauses between attempts pass, of which the longest is a minute.</summary>
    private Task RetryUntilAsync(string what, Func<bool> condition) =>
        _clock.RunUntilAsync(what, TimeSpan.FromMinutes(1), condition, seconds: 20);

    private EventPublisher Start(Receiver receiver, string path = "/hook", params string[] events)
    {
        var target = new WebhookTarget(new Uri($"http://{receiver.Host}{path}"), [.. events], [.. Encoding.UTF8.GetBytes(Secret)]);
        return EventPublisher.Start(_history, () => _view, [target], traces: null, _log, _clock)!;
    }

    private void Add(params ClusterEvent[] events) => _history.Add(DateTimeOffset.UtcNow, events);
}
