using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using MySqlHa.Infra;
using MySqlHa.Infra.Census;
using MySqlHa.Machines.Engine;
using MySqlHa.Provisioning;
using MySqlHa.Tests.Infra.DayTwo;
using MySqlHa.Tests.Infra.DayTwo.Model;
using MySqlHa.Tests.Infra.Stacks;
using MySqlHa.Tests.Support;
using Pulumi;
using Pulumi.Testing;
using Pulumi.Utilities;
using Xunit;
using Ec2 = Pulumi.Aws.Ec2;

namespace MySqlHa.Tests.Infra.Cli;

/// <summary>Pulumi's own engine and the real AWS provider, against moto. No machine boots, so commands give prepared answers.</summary>
[Collection(PulumiCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class RealProviderTests
{
    internal static string Moto => Assert.IsType<string>(Programs.Tool("fetch-conda aws"));

    private static ICensus Census => (ICensus)Unbooted.Census(typeof(ICensus));

    [Fact(Skip = "needs tools/fetch-conda pulumi", SkipUnless = nameof(Has.PulumiCli), SkipType = typeof(Has))]
    public async Task A_network_a_security_group_and_two_clusters_are_created_and_destroyed_in_one_program()
    {
        await using var aws = await MotoAws.StartAsync(Moto);
        using var real = Provider(aws);
        var state = new StateFile(path: null);
        await using var pulumi = await PulumiCli.StartAsync(
            new ProviderService(Unbooted.Providers(real.For), state, real.Answer), () => Pulumi.Deployment.RunAsync(TwoClusters));
        _ = await pulumi.RunAsync("up --yes");

        var machines = state.Resources.Where(r => r.Type == Types.Instance);
        Assert.Equal(["10.9.0.253", "10.9.0.254"], machines.Select(r => $"{r.Inputs["privateIp"]}").Order(StringComparer.Ordinal));
        Assert.Empty(await pulumi.StepsAsync());
        _ = await pulumi.RunAsync("destroy --yes");
        Assert.All(state.Resources, left => Assert.Matches("^aws:(s3|secretsmanager)/", left.Type));
    }

    [Fact(Skip = "needs tools/fetch-conda pulumi", SkipUnless = nameof(Has.PulumiCli), SkipType = typeof(Has))]
    public async Task Every_resource_is_applied_and_a_preview_needs_only_the_documented_rights()
    {
        await using var aws = await MotoAws.StartAsync(Moto);
        using var real = Provider(aws);
        var state = new StateFile(path: null);
        await using var pulumi =
            await PulumiCli.OfStackAsync(new ProviderService(Unbooted.Providers(real.For), state, real.Answer), Census, ProgramRun.Archive);
        _ = await pulumi.RunAsync("config set-all --path --plaintext nodes=1 --plaintext loadBalancer=internal --plaintext dataGbMax=120"
            + " --plaintext clientsFrom[0]=10.9.0.0/16 --plaintext alarmsTo=oncall@example.com --plaintext loginSecret=true");

        Assert.DoesNotContain("AWS does not report", await pulumi.RunAsync("up --yes"), StringComparison.Ordinal);

        // The lock must leave the bucket as it is. The staged configuration waits for the bucket's rules, so a preview cannot know it.
        _ = await pulumi.RunAsync("config set --path backup.lock true");
        Assert.Equal(["create backups-lock", "update node1-stage"], await pulumi.StepsAsync());
        _ = await pulumi.RunAsync("up --yes");
        Assert.Equal([Types.AddressAssociation], Types.OfAws.Except(state.Resources.Select(r => r.Type)));
        Assert.Matches("\"secret\":\"arn:aws:secretsmanager:", $"{state.Resources.Single(r => r.Name == "node1-watch").Inputs["stdin"]}");

        aws.Calls.Clear();
        Assert.Empty(await pulumi.StepsAsync());
        var allowed = PreviewRightsTests.Allowed();
        Repository.None(aws.Calls.Distinct().Where(call => call.Split(' ') is ["s3:GET" or "s3:HEAD", var part]
            ? !allowed.Any(right => right.StartsWith("s3:", StringComparison.Ordinal)
                && right.Contains(part.Replace("-", "", StringComparison.Ordinal), StringComparison.OrdinalIgnoreCase))
            : !allowed.Contains(call)));
        _ = await pulumi.RunAsync("destroy --yes");
    }

    internal static RealAwsProvider Provider(MotoAws aws, string region = Good.Region)
    {
        _ = ThreadPool.SetMinThreads(64, 64); // look-ups block their threads
        var program = Directory.GetFiles(Path.GetFullPath("../../plugins", Moto), "terraform-provider-aws*", SearchOption.AllDirectories);
        return new RealAwsProvider(program.Single(), aws.Address, region);
    }

    private static void TwoClusters()
    {
        var vpc = new Ec2.Vpc("team", new() { CidrBlock = "10.9.0.0/16" });
        var subnet = new Ec2.Subnet("team", new() { VpcId = vpc.Id, CidrBlock = "10.9.0.0/24", AvailabilityZone = "eu-central-1a" });
        var group = new Ec2.SecurityGroup("application", new() { VpcId = vpc.Id });
        // The route comes well after the subnet, as that of a NAT gateway does.
        var late = subnet.Id.Apply(async id => await Task.Delay(TimeSpan.FromSeconds(10)).ContinueWith(_ => id, TaskScheduler.Default));
        var gateway = new Ec2.InternetGateway("team", new() { VpcId = vpc.Id });
        var route = new Ec2.Inputs.RouteTableRouteArgs { CidrBlock = "0.0.0.0/0", GatewayId = gateway.Id };
        var routes = new Ec2.RouteTable("team", new() { VpcId = vpc.Id, Routes = { route } });
        _ = new Ec2.RouteTableAssociation("team", new() { SubnetId = late, RouteTableId = routes.Id });
        Array.ForEach(["orders", "stock"], name => _ = new MySqlCluster(name, new MySqlClusterArgs
        {
            AgentArchive = ProgramRun.Archive,
            Nodes = 1,
            SubnetIds = { subnet.Id },
            ClientsFrom = { group.Id },
            PublicAddresses = true,
        }, Census));
    }
}
