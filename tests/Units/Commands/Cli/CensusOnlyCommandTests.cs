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
}
