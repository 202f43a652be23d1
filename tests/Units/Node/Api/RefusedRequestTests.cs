using System.Text;
using MySqlHa.Api;
using MySqlHa.Tests.Fixtures.Api;
using Xunit;

namespace MySqlHa.Tests.Units.Api;

/// <summary>A refusal names the value and its place, unless the value may be a secret.</summary>
public sealed class RefusedRequestTests
{
    private const string Link = """{"verb":"link","seenEpoch":7,"action":"start",""";

    [Theory]
    [InlineData(Link + """ "password":4711}""", "password: a number (not shown) is not allowed; allowed: a text")]
    [InlineData(Link + """ "from":"admin:4711@db"}""", "from: a text (not shown) is not allowed; allowed: USER@HOST")]
    [InlineData(Link + """ "ca":["4711"]}""", "ca: a list (not shown) is not allowed")]
    [InlineData("""{"verb":"keep-backup-key","answer":"4711"}""", "answer: a text (not shown) is not allowed")]
    [InlineData("""[{"password":"4711"}]""", "it is a list; allowed: an object")]
    [InlineData(""" "{\"password\":\"4711\"}" """, "it is a text; allowed: an object")]
    [InlineData("""{"password":"4711","password":"4711"}""", "a property appears twice")]
    [InlineData("""{"password":"4711" "4711"}""", "the JSON is invalid")]
    [InlineData("""{"verb":"4711\ud800"}""", "a string is not valid Unicode")]
    public void A_value_that_may_be_secret_is_not_quoted(string body, string expected)
    {
        var refusal = RefusalOf(body);

        Assert.StartsWith(expected, refusal, StringComparison.Ordinal);
        Assert.DoesNotContain("4711", refusal, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"verb":step-down}""", "the JSON is invalid or nested too deeply at byte 8 of line 1")]
    [InlineData("""{"verb":"standby","seenEpoch":7,"action":"rejoin","force":true}""", "apply only to promote, not to rejoin")]
    [InlineData("""{"verb":"backup","seenEpoch":7,"node":"00000000000000000000000000000001","keepDays":7}""", "send 'name' too")]
    public void The_place_of_a_mistake_is_named(string body, string expected) =>
        Assert.Contains(expected, RefusalOf(body), StringComparison.Ordinal);

    [Fact]
    public async Task A_wrong_header_is_named_with_its_value()
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByLeader);
        using var text = new StringContent("{}");
        using var notJson = await api.Client.PutAsync(new Uri("/v1/pause", UriKind.Relative), text);
        api.Client.DefaultRequestHeaders.Add("Last-Event-ID", "seven");
        var noId = await api.SendAsync(HttpMethod.Get, "/v1/events", EventsEndpoint.Stream);

        Assert.Equal((415, 400), ((int)notJson.StatusCode, noId.Status));
        Assert.Matches("Content-Type is .*text/plain", await notJson.Content.ReadAsStringAsync());
        Assert.Matches("Last-Event-ID: .*seven", noId.Body);
    }

    private static string RefusalOf(string body) =>
        Assert.Throws<FormatException>(() => OperatorBody.Read(Encoding.UTF8.GetBytes(body))).Message;
}
