using System.Collections.Immutable;
using System.Diagnostics;
using MySqlHa.Model;
using MySqlHa.Notifications;
using MySqlHa.Runtime;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Fixtures.Telemetry;
using MySqlHa.Tests.Fixtures.Transport;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Notifications;

/// <summary>Exports the trace of a leader change over HTTP and gRPC, and decodes it as a collector does.</summary>
public sealed class ChangeTraceTests
{
    private const string Method = "/opentelemetry.proto.collector.trace.v1.TraceService/Export";
    private static readonly ClusterView View = SampleCluster.SeenByFollower; // node 2, the controller

    private readonly EventHistory _events = new(100);
    private readonly RecordedLog _log = new();
    private readonly WaitingClock _clock = new();

    private static EpochView Epoch => View.History[^1];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_change_and_each_phase_are_spans_with_wall_clock_times(bool grpc)
    {
        await using var receiver = new Receiver("127.0.61.41:9700", grpc);
        await using var publisher = Start(receiver.Host, grpc);
        AddEvent(_events);
        var request = Assert.Single(await receiver.UntilAsync("it is sent", r => r.Count == 1));
        var trace = OtlpTrace.Of(request.Body);
        var spans = trace.Spans;

        Assert.Equal(grpc ? Method : "/v1/traces", request.Path);
        Assert.Equal(grpc ? "application/grpc" : "application/x-protobuf", request.Headers["Content-Type"]);
        Assert.Equal(("mysqlha", "1.2.3"), (trace.Scope, trace.ScopeVersion));
        Assert.Equal(("mysqlha", "1.2.3"), (trace.Resource["service.name"], trace.Resource["service.version"]));
        Assert.Equal(SampleCluster.Id2.Hex, trace.Resource["service.instance.id"]);
        Assert.Equal(
            (View.ClusterId, "mysql.production"), (trace.Resource["mysqlha.cluster_id"], trace.Resource["mysqlha.service_group"]));

        // The epoch opened at 13:00:01, 46 ms after mysqld exited, so mysqld exited at 13:00:00.954.
        var zero = Epoch.OpenedAt.AddMilliseconds(-46);
        Assert.Equal(["change of leader", "detect", "close", "open", "writable", "established"], spans.Select(s => s.Name));
        Assert.Equal([0, 0, 4, 12, 46, 110], spans.Select(s => (int)(s.Start - zero).TotalMilliseconds));
        Assert.Equal([1234, 4, 12, 46, 110, 1234], spans.Select(s => (int)(s.End - zero).TotalMilliseconds));
        Assert.Equal("", spans[0].ParentId);
        Assert.All(spans.Skip(1), s => Assert.Equal(spans[0].SpanId, s.ParentId));
        _ = Assert.Single(spans.Select(s => s.TraceId).Distinct());
        Assert.All(spans, s => Assert.Equal((32, 16, 1, 1), (s.TraceId.Length, s.SpanId.Length, s.Kind, s.Status)));
        Assert.Equal(spans.Length, spans.Select(s => s.SpanId).Distinct().Count());
        Assert.Equal(46L, spans[3].Attributes["mysqlha.phase.until_ms"]);

        var facts = spans[0].Attributes;
        Assert.Equal(7L, facts["mysqlha.epoch"]);
        Assert.Equal(("db1", "db3"), (facts["mysqlha.leader.new"], facts["mysqlha.leader.old"]));
        Assert.Equal(SampleCluster.Id1.Hex, facts["mysqlha.leader.new.id"]);
        Assert.Equal("127.0.61.3", facts["mysqlha.leader.old.address"]);
        Assert.Equal("the leader of epoch 6 died", facts["mysqlha.reason"]);
        Assert.Equal("mysqld-end", facts["mysqlha.counted_from"]);
    }

    [Fact]
    public async Task The_trace_id_depends_on_the_epoch_and_not_on_the_controller()
    {
        await using var receiver = new Receiver("127.0.61.42:9700");
        foreach (var (epoch, view) in new[] { (Epoch, View), (Epoch, SampleCluster.SeenByLeader), (Epoch with { Number = 8 }, View) })
        {
            using var exporter = new TraceExporter(Target(receiver.Host, grpc: false), view);
            Assert.True((await exporter.PostOf(epoch, view, "phases")!.TryAsync(CancellationToken.None)).Taken);
        }

        var ids = receiver.Requests.Select(r => OtlpTrace.Of(r.Body).Spans[0].TraceId).ToList();
        Assert.Equal(ids[0], ids[1]);
        Assert.NotEqual(ids[0], ids[2]);
        // Older agents compute the same id.
        Assert.Equal("c461b6c74749485cb8c00f506117cdbb", ids[0]);
    }

    [Fact]
    public void An_unmeasured_change_has_no_trace_and_other_sources_are_not_traced()
    {
        using var exporter = new TraceExporter(Target("127.0.61.43:9", grpc: false), View);
        Assert.Null(exporter.PostOf(View.History[0], View, "phases"));
        Assert.Null(exporter.PostOf(Epoch with { Phases = Epoch.Phases! with { Open = null } }, View, "phases"));

        using var ours = new ActivitySource("mysqlha");
        Assert.True(ours.HasListeners());
        foreach (var other in new[] { "Microsoft.AspNetCore", "System.Net.Http", "MySqlConnector", "" })
        {
            using var source = new ActivitySource(other);
            Assert.False(source.HasListeners(), other);
        }
    }

    [Theory]
    [InlineData(false, 503, "it answers 503")]
    [InlineData(true, 14, "it answers Unavailable")]
    public async Task Only_the_controller_sends_a_trace_and_retries_until_the_collector_recovers(bool grpc, int status, string why)
    {
        await using var receiver = new Receiver("127.0.61.44:9700", grpc) { Answer = n => n < 2 ? status : grpc ? 0 : 200 };
        var follows = new EventHistory(100);
        await using var one = Start(receiver.Host, grpc);
        // Node 1 is not the controller.
        await using var other = EventPublisher.Start(
            follows, () => SampleCluster.SeenByLeader, [], Target(receiver.Host, grpc), _log, _clock)!;
        AddEvent(follows);
        AddEvent(_events);

        // The counter is updated before the log.
        await RetryUntilAsync(
            "the trace is accepted", () => Count(one, "sent") == 1 && _log.All.Contains("accepts events again", StringComparison.Ordinal));
        Assert.Equal(3, receiver.Requests.Count);
        Assert.Equal((2, 0, 0), (Count(one, "failed"), Count(one, "given_up"), Count(one, "refused")));
        Assert.Equal(0, Count(other, "sent"));
        // Retries are identical, including the spans, so a collector whose response was lost can recognise duplicates.
        Assert.All(receiver.Requests, r => Assert.Equal(receiver.Requests.First().Body, r.Body));
        Assert.Contains($"The collector at http://127.0.61.44:9700 does not accept an event: {why}; the agent tries for an hour", _log.All);
        Assert.Contains("accepts events again", _log.All);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_collector_that_starts_late_gets_the_trace(bool grpc)
    {
        const string Host = "127.0.61.45:9700";
        await using var publisher = Start(Host, grpc);
        AddEvent(_events);
        await RetryUntilAsync("it failed twice", () => Count(publisher, "failed") >= 2);

        await using var receiver = new Receiver(Host, grpc);
        await RetryUntilAsync("the trace is accepted", () => Count(publisher, "sent") == 1);
        Assert.Equal("change of leader", OtlpTrace.Of(receiver.Requests.Single().Body).Spans[0].Name);
        Assert.Contains("does not accept an event: it does not answer (ConnectionError); the agent tries for an hour", _log.All);
    }

    [Theory]
    [InlineData(false, 400, "400")]
    [InlineData(false, 404, "404")]
    [InlineData(true, 3, "InvalidArgument")]
    [InlineData(true, 12, "Unimplemented")]
    [InlineData(true, 16, "Unauthenticated")]
    public async Task A_refused_trace_is_dropped_after_a_few_attempts_and_the_next_is_sent(bool grpc, int status, string why)
    {
        await using var receiver = new Receiver("127.0.61.46:9700", grpc)
        {
            Answer = n => n < DeliveryQueue.MaxRefusals ? status : grpc ? 0 : 200,
        };
        await using var publisher = Start(receiver.Host, grpc);
        AddEvent(_events);
        AddEvent(_events);
        await RetryUntilAsync("the next trace is accepted", () => Count(publisher, "sent") == 1);
        Assert.Equal(DeliveryQueue.MaxRefusals + 1, receiver.Requests.Count);
        Assert.Equal((5, 1, 1), (Count(publisher, "failed"), Count(publisher, "given_up"), Count(publisher, "refused")));
        Assert.Contains($"refused phases (the trace of epoch 7) 5 times (it answers {why}): the event is dropped", _log.All);
    }

    [Theory]
    [InlineData(false, 429)]
    [InlineData(false, 500)]
    [InlineData(false, 302)]
    [InlineData(true, 2)]
    [InlineData(true, 8)]
    [InlineData(true, 13)]
    public async Task Transient_errors_are_retried_beyond_the_refusal_limit(bool grpc, int status)
    {
        const int Times = DeliveryQueue.MaxRefusals + 2;
        await using var receiver = new Receiver("127.0.61.47:9700", grpc) { Answer = n => n < Times ? status : grpc ? 0 : 200 };
        await using var publisher = Start(receiver.Host, grpc);
        AddEvent(_events);
        await RetryUntilAsync("the trace is accepted", () => Count(publisher, "sent") == 1);
        Assert.Equal((Times, 0, 0), (Count(publisher, "failed"), Count(publisher, "given_up"), Count(publisher, "refused")));
    }

    /// <summary>The collector expects gRPC and gets HTTP, or the reverse.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_protocol_mismatch_delivers_nothing_and_is_logged(bool grpc)
    {
        await using var receiver = new Receiver("127.0.61.48:9700", grpc: !grpc);
        await using var publisher = Start(receiver.Host, grpc);
        AddEvent(_events);
        // The first failure is logged after it is counted, and before the second one.
        await RetryUntilAsync("it failed twice", () => Count(publisher, "failed") > 1);
        Assert.Equal(0, Count(publisher, "sent"));
        Assert.Contains("The collector at http://127.0.61.48:9700 does not accept an event: it ", _log.All);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Headers_are_sent_as_they_are_and_never_logged(bool grpc)
    {
        await using var receiver = new Receiver("127.0.61.49:9700", grpc) { Answer = n => n < 1 ? grpc ? 14 : 503 : grpc ? 0 : 200 };
        var headers = ImmutableSortedDictionary<string, string>.Empty.Add("X-Key", "hidden=a, b%20c").Add("User-Agent", "own");
        await using var publisher = Start(receiver.Host, grpc, headers);
        AddEvent(_events);
        await RetryUntilAsync("the trace is accepted", () => Count(publisher, "sent") == 1);
        Assert.All(receiver.Requests, r => Assert.Equal(("hidden=a, b%20c", "own"), (r.Headers["x-key"], r.Headers["user-agent"])));
        Assert.DoesNotContain("hidden", _log.All);
    }

    /// <summary>The agent stops in time, regardless of the collector.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait(Tier.Name, Tier.Full)]
    public async Task An_unresponsive_collector_does_not_delay_shutdown(bool grpc)
    {
        var never = new TaskCompletionSource();
        await using var receiver = new Receiver("127.0.61.50:9700", grpc) { Held = never.Task };
        var publisher = Start(receiver.Host, grpc);
        AddEvent(_events);
        await receiver.UntilAsync("the request arrives", r => r.Count == 1);
        var since = Stopwatch.GetTimestamp();
        await publisher.DisposeAsync();
        Assert.InRange(Stopwatch.GetElapsedTime(since), TimeSpan.Zero, SendResult.Timeout / 2);
        Assert.Equal(0, Count(publisher, "failed"));
    }

    private static void AddEvent(EventHistory events) =>
        events.Add(DateTimeOffset.UtcNow, [new("phases", "x", EventScope.Cluster, SampleCluster.Id1, 7) { Index = 130 }]);

    private static int Count(EventPublisher publisher, string what) => (int)publisher.Counters.Single(c => c.Key == $"traces_{what}").Value;

    private static TraceTarget Target(string host, bool grpc, ImmutableSortedDictionary<string, string>? headers = null) => new(
        new Uri($"http://{host}" + (grpc ? "" : "/v1/traces")), grpc, headers ?? ImmutableSortedDictionary<string, string>.Empty, "1.2.3");

    /// <summary>Lets the pauses between attempts pass, of which the longest is a minute.</summary>
    private Task RetryUntilAsync(string what, Func<bool> condition) =>
        _clock.RunUntilAsync(what, TimeSpan.FromMinutes(1), condition, seconds: 20);

    private EventPublisher Start(string host, bool grpc, ImmutableSortedDictionary<string, string>? headers = null) =>
        EventPublisher.Start(_events, () => View, [], Target(host, grpc, headers), _log, _clock)!;
}
