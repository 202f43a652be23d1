using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Text;
using MySqlHa.Api;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Api;

public sealed class EventStreamTests
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(20);

    [Fact]
    public async Task Events_are_streamed_live_and_a_stream_resumes_after_its_last_id()
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByLeader);
        Publish(api, "first");
        using (var stream = await OpenAsync(api))
        {
            Assert.Equal("first", await NextAsync(stream));
            Publish(api, "second");
            Assert.Equal("second", await NextAsync(stream));
        }

        Publish(api, "third");
        using var resumed = await OpenAsync(api, lastId: 2);
        Assert.Equal("third", await NextAsync(resumed));
        Assert.Equal("[]", (await api.SendAsync(HttpMethod.Get, "/v1/events?after=3")).Body);
        Assert.Equal(400, (await api.SendAsync(HttpMethod.Get, "/v1/events?after=-3")).Status);
    }

    [Fact]
    public async Task The_number_of_streams_is_limited_and_closing_one_frees_a_slot()
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByLeader);
        var open = new List<StreamReader>();
        try
        {
            for (var i = 0; i < EventsEndpoint.MaxStreams; i++)
            {
                open.Add(await OpenAsync(api));
            }

            Assert.Equal(503, (await api.SendAsync(HttpMethod.Get, "/v1/events", EventsEndpoint.Stream)).Status);
            Assert.Equal(200, (await api.SendAsync(HttpMethod.Get, "/leader")).Status);
            open[0].Dispose();
            open.RemoveAt(0);
            open.Add(await OpenWhenAsync("the node notices that the client is gone", api));
        }
        finally
        {
            open.ForEach(o => o.Dispose());
        }
    }

    /// <summary>Without events the node cannot detect whether clients read, so a new stream evicts the oldest.</summary>
    [Fact]
    public async Task A_new_stream_evicts_the_oldest_idle_stream()
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByLeader, streamTimeout: TimeSpan.FromSeconds(1));
        var open = new List<StreamReader>();
        try
        {
            for (var i = 0; i < EventsEndpoint.MaxStreams; i++)
            {
                open.Add(await OpenAsync(api));
            }

            open.Add(await OpenWhenAsync("the oldest stream is old enough", api));

            Publish(api, "first");
            Assert.Equal("the end", await NextAsync(open[0]));
            Assert.Equal("first", await NextAsync(open[1]));
            Assert.Equal("first", await NextAsync(open[^1]));
        }
        finally
        {
            open.ForEach(o => o.Dispose());
        }
    }

    /// <summary>The client requests the stream but never reads, so its socket buffers fill up.</summary>
    [Fact]
    public async Task A_connection_that_does_not_read_is_closed()
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByLeader, streamTimeout: TimeSpan.FromSeconds(1));
        using var client = new TcpClient();
        await client.ConnectAsync(api.Address.Host, api.Address.Port);
        var stream = client.GetStream();
        await stream.WriteAsync(Encoding.ASCII.GetBytes(
            $"GET /v1/events HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer {RunningApi.Token}\r\nAccept: {EventsEndpoint.Stream}\r\n\r\n"));
        var text = new string('x', 100_000);
        api.EventLog.Add(DateTimeOffset.UnixEpoch, Enumerable.Repeat(new ClusterEvent("long", text, EventScope.Cluster), 300));

        // A write fails after the server has closed the connection, so the test detects the close without reading.
        Task<Exception?> WriteAsync() =>
            Record.ExceptionAsync(() => stream.WriteAsync("."u8.ToArray()).AsTask().WaitAsync(Deadline)).AsTask();
        var failure = await Eventually.ReadAsync("a write fails", WriteAsync, e => e is not null, Deadline.TotalSeconds);
        _ = Assert.IsAssignableFrom<IOException>(failure);
    }

    [Fact]
    public async Task A_stream_gets_no_more_events_after_its_token_is_removed()
    {
        using var directory = new TemporaryDirectory();
        var options = new AccessOptions { RingTokens = [RunningApi.Token], TokensPath = directory.File("tokens") };
        await File.WriteAllTextAsync(options.TokensPath, TokenText.Line("graphs", "read", "mha_reader"));
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByLeader, options);
        api.Client.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", "mha_reader");
        using var stream = await OpenAsync(api);
        Publish(api, "before");
        Assert.Equal("before", await NextAsync(stream));

        await File.WriteAllTextAsync(options.TokensPath, "");
        Publish(api, "behind");
        Assert.Equal("the end", await NextAsync(stream));
    }

    [Fact]
    public async Task An_event_id_from_another_node_starts_the_stream_from_the_beginning()
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByLeader);
        Publish(api, "first");
        using var stream = await OpenAsync(api, lastId: 1_795_409_798_382_027);
        Assert.Equal("first", await NextAsync(stream));
    }

    private static void Publish(RunningApi api, string code) =>
        api.EventLog.Add(DateTimeOffset.UnixEpoch, [new ClusterEvent(code, $"{code} happened", EventScope.Cluster)]);

    private static async Task<StreamReader> OpenAsync(RunningApi api, long lastId = 0)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, "/v1/events");
        request.Headers.Accept.ParseAdd(EventsEndpoint.Stream);
        if (lastId > 0)
        {
            request.Headers.Add("Last-Event-ID", $"{lastId}");
        }

        var response = await api.Client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        _ = response.EnsureSuccessStatusCode();
        return new StreamReader(await response.Content.ReadAsStreamAsync());
    }

    private static async Task<StreamReader> OpenWhenAsync(string what, RunningApi api)
    {
        var stream = await Eventually.ReadAsync(what, TryOpenAsync, opened => opened is not null, Deadline.TotalSeconds);
        return stream!;

        async Task<StreamReader?> TryOpenAsync()
        {
            try
            {
                return await OpenAsync(api);
            }
            catch (HttpRequestException)
            {
                return null;
            }
        }
    }

    /// <summary>The name of the next event.</summary>
    private static async Task<string> NextAsync(StreamReader stream)
    {
        using var timeout = new CancellationTokenSource(Deadline);
        while (await stream.ReadLineAsync(timeout.Token) is { } line)
        {
            if (line.StartsWith("event: ", StringComparison.Ordinal))
            {
                return line["event: ".Length..];
            }
        }

        return "the end";
    }
}
