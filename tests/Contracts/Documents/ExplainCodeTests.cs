using System.Text.Json.Nodes;
using MySqlHa.ApiClient;
using MySqlHa.Tests.Fixtures.Cli;
using Xunit;

namespace MySqlHa.Tests.Contracts.Documents;

[Collection(CommandLineRun.Collection)]
public sealed class ExplainCodeTests
{
    [Theory]
    [InlineData("waiting-for-quorum", "remedy:  Start the missing voters")]
    [InlineData("lag-unknown", "page:    docs/operation/runbook.md#mysqlhafollowerlagging")]
    [InlineData("epoch-opened", "code:    epoch-opened\nevent:   A new leader was chosen\n")]
    public async Task A_code_is_explained_without_a_cluster(string code, string expected)
    {
        var run = await CommandLineRun.OfAsync("explain-code", code);

        run.Expect(ExitCodes.Ok);
        Assert.Contains(expected, run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Json_has_both_meanings_of_a_code_that_is_a_reason_and_an_event()
    {
        var run = await CommandLineRun.OfAsync("explain-code", "paused", "--json");

        var document = JsonNode.Parse(run.Output)!;
        Assert.Equal("Automatic failover is off", (string?)document["meaning"]);
        Assert.Equal("Automatic failover was switched off", (string?)document["event"]);
    }

    [Theory]
    [InlineData("waiting-for-qorum", "try 'waiting-for-quorum'")]
    [InlineData("nothing-like-any-code", "see docs/reference/codes.md")]
    public async Task An_unknown_code_is_refused_with_advice(string code, string advice)
    {
        var run = await CommandLineRun.OfAsync("explain-code", code);

        run.Expect(ExitCodes.Usage);
        Assert.Contains(advice, run.Error, StringComparison.Ordinal);
    }
}
