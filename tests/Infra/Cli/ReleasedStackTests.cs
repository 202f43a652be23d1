using System.Text.Json.Nodes;
using Moq;
using MySqlHa.Infra;
using MySqlHa.Machines.Engine;
using MySqlHa.Tests.Infra.DayTwo.Model;
using MySqlHa.Tests.Infra.Stacks;
using MySqlHa.Tests.Support;
using Pulumi;
using Xunit;

namespace MySqlHa.Tests.Infra.Cli;

/// <summary>
/// A release's own program creates a stack under Pulumi's engine, with the real AWS provider against moto. Today's program takes it over.
/// </summary>
[Collection(PulumiCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class ReleasedStackTests
{
    private static readonly Version FirstWithSessionPort = new(0, 4, 0);
    private static readonly Version FirstThatKeepsRoutes = new(0, 5, 0);

    public static TheoryData<string, string> Releases =>
    [
        .. Repository.Lines("tests/Clusters/Node/Rolling/releases").Where(line => line is [not '#', ..])
            .Select(line => line.Split(' ')).Select(words => (words[0], words[1])),
    ];

    [Theory(Skip = "needs tools/fetch-conda pulumi", SkipUnless = nameof(Has.PulumiCli), SkipType = typeof(Has))]
    [MemberData(nameof(Releases))]
    public async Task An_upgrade_replaces_nothing_in_AWS_and_no_key_and_removes_no_route_or_rule(string version, string commit)
    {
        Assert.SkipUnless(Has.Git, "needs a git clone");
        using var folder = new TemporaryDirectory();
        var stack = await ReleasedProgram.BuildAsync(commit, folder);
        await using var aws = await MotoAws.StartAsync(RealProviderTests.Moto);
        using var real = RealProviderTests.Provider(aws);
        var state = new StateFile(path: null);
        var providers = new ProviderService(Unbooted.Providers(real.For), state, real.Answer);
        await using var pulumi = await PulumiCli.StartAsync(providers, () => RunAsync(stack), folder.File(""));
        _ = await pulumi.RunAsync("config set agentArchive", ProgramRun.Archive);
        if (Version.Parse(version) >= FirstWithSessionPort)
        {
            _ = await pulumi.RunAsync("config set-all --path --plaintext loadBalancer=internal --plaintext clientsFrom[0]=10.9.0.0/16");
        }

        _ = await pulumi.RunAsync("up --yes --skip-preview");
        var before = await LastingAsync(pulumi);
        Assert.Contains(before, line => line.StartsWith("login-ssh-key ", StringComparison.Ordinal));
        Assert.Contains(before, line => line.StartsWith("node3-data ", StringComparison.Ordinal));

        var byHand = new AddedByHand(aws);
        var table = state.Resources.Single(r => r.Type == Types.RouteTable);
        await byHand.PeerAsync($"{table.Inputs["vpcId"]}", table.Id);
        var wouldDeleteRoute = (await pulumi.StepsAsync()).Contains("update network-routes");
        Assert.Equal(Version.Parse(version) < FirstThatKeepsRoutes, wouldDeleteRoute);

        stack = typeof(ClusterStack);
        aws.Calls.Clear();
        if (Version.Parse(version) < MySqlHa.Infra.Plan.Release.OldestAgent)
        {
            Assert.Contains("acceptInterruption is not set", await pulumi.RefusedAsync("up --yes"), StringComparison.Ordinal);
            _ = await pulumi.RunAsync("config set acceptInterruption true");
        }

        _ = await pulumi.RunAsync("up --yes");
        Repository.None(byHand.Removals);
        Assert.Equal(["0.0.0.0/0", "10.20.0.0/16", AddedByHand.Applications], await byHand.RoutesAsync(table.Id));
        Repository.None(before.Except(await LastingAsync(pulumi)));
        Assert.Empty(await pulumi.StepsAsync());

        // A destroy leaves the bucket, and each data volume or its snapshot.
        var after = await pulumi.StateAsync();
        _ = Assert.Single(after, r => $"{r.Value["type"]}" == "aws:s3/bucket:Bucket" && (bool?)r.Value["retainOnDelete"] == true);
        Assert.All(
            after.Where(r => r.Key.EndsWith("-data", StringComparison.Ordinal)),
            r => Assert.NotEqual((bool?)r.Value["retainOnDelete"] == true, (bool?)r.Value["outputs"]!["finalSnapshot"] == true));
    }

    private static async Task<List<string>> LastingAsync(PulumiCli pulumi) =>
    [
        .. (await pulumi.StateAsync("--show-secrets"))
            .Where(r => $"{r.Value["type"]}".StartsWith("aws:", StringComparison.Ordinal)
                || r.Key is "login-ssh-key" or "ring-key" or "backup-key" || r.Key.EndsWith("host-key", StringComparison.Ordinal))
            .Select(r => $"{r.Key} {r.Value["id"]} {PrintedBy(r.Value)}"),
    ];

    /// <summary>A public key is no secret.</summary>
    private static JsonNode? PrintedBy(JsonNode resource) =>
        resource["outputs"]!["stdout"] is JsonObject secret ? secret["plaintext"] : resource["outputs"]!["stdout"];

    private static Task<int> RunAsync(Type stack)
    {
        var (services, create) = (new Mock<IServiceProvider>(), stack.GetConstructors().Single(c => c.GetParameters().Length == 2));
        _ = services.Setup(s => s.GetService(It.IsAny<Type>()))
            .Returns(() => create.Invoke([Unbooted.Census(create.GetParameters()[0].ParameterType), null]));
        return Deployment.RunAsync<Stack>(services.Object);
    }
}
