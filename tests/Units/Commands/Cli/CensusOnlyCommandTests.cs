using MySqlHa.Api;
using MySqlHa.Cli;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Fixtures.Cli;
using MySqlHa.Tests.Support;
using MySqlHa.Transport;
using Xunit;

namespace MySqlHa.Tests.Units.Cli;

/// <summary>Commands on a node find its ring key, and so can read nodes that show only their census to others.</summary>
[Collection(CommandLineRun.Collection)]
public sealed class CensusOnlyCommandTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Status_works_with_the_key_of_the_node_even_before_it_is_configured(bool isConfigured)
    {
        using var folder = new TemporaryDirectory();
        var key = RingKey.Create("cli");
        key.Save(folder.File(isConfigured ? "configured.key" : "usual.key"));
        await File.WriteAllTextAsync(folder.File("agent.yaml"), $"ring-key: {folder.File("configured.key")}\n");
        using var certificate = ApiCertificate.Mint(key, ["127.0.61.10"]);
        var access = new AccessOptions { RingTokens = [key.ApiToken], RingCertificate = certificate, CensusOnly = true };
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByLeader, access);

        var found = Credentials.KeyPath(isConfigured ? folder.File("agent.yaml") : null, [], folder.File("usual.key"));

        (await CommandLineRun.OfAsync(["status", "--address", api.Address.Authority, "--ring-key", found!])).Expect(0);
        (await CommandLineRun.OfAsync(["status", "--address", api.Address.Authority, "--plain"])).Expect(1);
    }

    [Fact]
    public async Task The_rings_read_token_is_always_the_same_and_shows_everything_but_changes_nothing()
    {
        using var folder = new TemporaryDirectory();
        var key = RingKey.Create("cli");
        key.Save(folder.File("ring.key"));
        await using var api = await RunningApi.StartAsync(
            SampleCluster.SeenByLeader, new AccessOptions { RingTokens = [key.ApiToken], CensusOnly = true });
        string[] read = ["token", "read", "--ring-key", folder.File("ring.key")];
        string[] reader = ["--address", api.Address.Authority, "--token-file", folder.File("token")];

        var printed = await CommandLineRun.OfAsync(read);
        await File.WriteAllTextAsync(folder.File("token"), printed.Output);

        Assert.Contains(printed.Output.Trim(), (await CommandLineRun.OfAsync([.. read, "--json"])).Output, StringComparison.Ordinal);
        (await CommandLineRun.OfAsync(["status", .. reader])).Expect(0);
        Assert.Contains("has the role read", (await CommandLineRun.OfAsync(["pause", .. reader])).Error, StringComparison.Ordinal);
        Assert.Empty(api.Asked);
        (await CommandLineRun.OfAsync("token", "read", "--ring-key", folder.File("missing"))).Expect(1);
    }
}
