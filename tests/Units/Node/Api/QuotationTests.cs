using System.Net.Http.Headers;
using MySqlHa.Api;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Api;
using Xunit;

namespace MySqlHa.Tests.Units.Api;

/// <summary>Quoted output of other programs is shown only to callers with a token, on every path.</summary>
public sealed class QuotationTests
{
    private const string Secret = "S3CRET";
    private static readonly Reason Quote = new("unsuitable", $"it ended with 3: {Quoted.Of(Secret)}");

    private static readonly string[] Paths =
    [
        .. V1.All.Where(o => o.Read is not null).Select(o => o.Path.Replace("{member}", "db1", StringComparison.Ordinal)),
        "/view", "/history", "/explain", "/census", "/services", "/services/mysql/production", "/services/mysql/production/health",
        "/health", "/leader", "/follower", "/read-only", "/readiness", "/liveness", "/raft/status", "/metrics", "/",
    ];

    /// <summary>A view with the quotation in every field that can hold one.</summary>
    private static readonly ClusterView ViewWithQuotes = SampleCluster.SeenByLeader.WithoutLeader().With(SampleCluster.Id1, m => m with
    {
        Health = MemberHealth.Critical,
        Problems = [Quote],
        Activity = Quote.Text,
    }) with
    {
        Reasons = [Quote],
        Explanation = SampleCluster.SeenByLeader.Explanation! with { Obstacles = [Quote], Why = Quote },
        Audit = [new AuditView(1, DateTimeOffset.UnixEpoch, "anna", "admin", "10.0.0.5", "db1", "pause", OperatorOutcome.Refused, Quote)],
        History = [SampleCluster.SeenByLeader.History[0] with { CloseReason = Quote.Text }],
    };

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Quoted_output_is_hidden_without_a_token(bool readNeedsToken)
    {
        await using var api = await StartAsync(readNeedsToken);
        api.Client.DefaultRequestHeaders.Authorization = null;
        foreach (var path in Paths)
        {
            foreach (var accept in new[] { "application/json", "text/plain" })
            {
                var (_, body, _) = await api.SendAsync(HttpMethod.Get, path, accept);
                Assert.False(body.Contains(Secret, StringComparison.Ordinal), $"{path}: {body}");
            }
        }

        if (!readNeedsToken)
        {
            using var response = await api.Client.SendAsync(
                new HttpRequestMessage(HttpMethod.Get, "/v1/events") { Headers = { { "Accept", "text/event-stream" } } },
                HttpCompletionOption.ResponseHeadersRead);
            using var lines = new StreamReader(await response.Content.ReadAsStreamAsync());
            var line = "";
            while (!line.StartsWith("data:", StringComparison.Ordinal))
            {
                line = await lines.ReadLineAsync().WaitAsync(TimeSpan.FromSeconds(20)) ?? throw new EndOfStreamException();
            }

            Assert.Contains("it ended with 3", line, StringComparison.Ordinal);
            Assert.DoesNotContain(Secret, line, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("/v1/members/db1")]
    [InlineData("/services/mysql/production/health")]
    [InlineData("/health")]
    [InlineData("/v1/events")]
    [InlineData("/census")]
    [InlineData("/explain")]
    public async Task Quoted_output_is_shown_with_a_valid_token(string path)
    {
        await using var api = await StartAsync(readNeedsToken: true);
        var (_, body, _) = await api.SendAsync(HttpMethod.Get, path);
        Assert.Contains(Secret, body, StringComparison.Ordinal);
        api.Client.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", "mha_wrong");
        (_, body, _) = await api.SendAsync(HttpMethod.Get, path);
        Assert.DoesNotContain(Secret, body, StringComparison.Ordinal);
    }

    private static async Task<RunningApi> StartAsync(bool readNeedsToken)
    {
        var access = new AccessOptions { RingTokens = [RunningApi.Token], ReadNeedsToken = readNeedsToken };
        var api = await RunningApi.StartAsync(ViewWithQuotes, access);
        api.EventLog.Add(DateTimeOffset.UnixEpoch, [new ClusterEvent("suitability", Quote.Text, EventScope.Node)]);
        return api;
    }
}
