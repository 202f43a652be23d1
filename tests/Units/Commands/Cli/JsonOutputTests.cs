using System.Text.Json.Nodes;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Fixtures.Cli;
using MySqlHa.Tests.Support;
using MySqlHa.Transport;
using Xunit;

namespace MySqlHa.Tests.Units.Cli;

/// <summary>With <c>--json</c>, all of standard output is one document.</summary>
[Collection(CommandLineRun.Collection)]
public sealed class JsonOutputTests
{
    [Theory]
    [InlineData("role", "role", "follower")]
    [InlineData("top", "epoch", "7")]
    [InlineData("wait --self", "ready", "true")]
    [InlineData("dsn", "port", "6450")]
    [InlineData("dsn --read-write", "port", "6446")]
    [InlineData("dsn --sessions --driver go", "port", "6450")]
    [InlineData("reboot --rolling --dry-run", "outcome", "done")]
    public async Task A_command_prints_its_result_as_json(string command, string property, string value)
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.WithSessions(SampleCluster.SeenByFollower));

        var run = await CommandLineRun.AgainstAsync(api, $"{command} --json".Split(' '));

        Assert.Equal(value, Document(run)[property]!.ToString());
    }

    [Fact]
    public async Task A_new_token_comes_with_its_line()
    {
        var made = Document(await CommandLineRun.OfAsync("token", "new", "--name", "deploy", "--json"));

        Assert.Equal(TokenText.Line("deploy", Caller.Reader, (string)made["token"]!), (string?)made["line"]);
    }

    [Fact]
    public async Task A_rotation_lists_the_keys_as_ring_show_does()
    {
        using var directory = new TemporaryDirectory();
        var (file, next) = (directory.File("ring.key"), directory.File("new.key"));
        RingKey.Create("old").Save(file);
        RingKey.Create("new").Save(next);

        var rotated = await CommandLineRun.OfAsync(
            "ring", "rotate", "--ring-key", file, "--new", next, "--step", "accept", "--unchecked", "--json");

        Assert.Equal([true, false], Document(rotated)["keys"]!.AsArray().Select(key => (bool)key!["used"]!));
        Assert.Equal(rotated.Output, (await CommandLineRun.OfAsync("ring", "show", file, "--json")).Output);
    }

    private static JsonNode Document(CommandLineRun run)
    {
        run.Expect(0);
        return JsonNode.Parse(run.Output)!;
    }
}
