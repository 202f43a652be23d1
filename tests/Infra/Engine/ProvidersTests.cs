using System.Text.Json.Nodes;
using MySqlHa.Machines.Engine;
using MySqlHa.Machines.Hosts;
using MySqlHa.Tests.Infra.Stacks;
using Xunit;
using StackRun = MySqlHa.Tests.Infra.Stacks.StackRun;

namespace MySqlHa.Tests.Infra.Engine;

/// <summary>Which resources the stack on local machines creates, and which it only records.</summary>
[Collection(PulumiCollection.Name)]
public sealed class ProvidersTests
{
    [Fact]
    public async Task Every_resource_of_a_stack_with_all_its_options_has_a_provider()
    {
        var run = await StackRun.OfAsync(
            new Dictionary<string, string> { ["loadBalancer"] = "internal", ["clientsFrom"] = """["10.9.0.0/16"]""" });
        var (place, log) = (new MachinePlace(Path.GetTempPath()), new EngineLog(TextWriter.Null));
        var all = Providers.All(place, new MachineRoot(""), network: "10.20.0.0/16", new Dictionary<string, MachineFault>(), log);
        var made = run.Resources.Select(r => r.Type).Where(type => !type.StartsWith("mysqlha:", StringComparison.Ordinal));
        Assert.Empty(made.Distinct().Except(all.Keys));
    }

    [Fact]
    public async Task A_bucket_is_refused_because_the_agents_would_contact_the_real_S3()
    {
        var state = new StateFile(path: null);
        var refused = await Assert.ThrowsAsync<MachinesException>(() => new AbsentProvider().CreateAsync("b", [], state, default));
        Assert.StartsWith("backup.to 'new': there is no S3 without AWS: set backup.to to none ", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_recorded_load_balancer_has_an_unresolvable_name()
    {
        var state = new StateFile(Path.Combine(Path.GetTempPath(), $"mha-{Guid.NewGuid():N}.json"));
        var provider = new RecordedProvider("aws:lb/loadBalancer:LoadBalancer");
        var (id, outputs) = await provider.CreateAsync("b", new JsonObject(), state, default);
        Assert.StartsWith("arn:aws:elasticloadbalancing:", id, StringComparison.Ordinal);
        Assert.Equal((id, "b.invalid"), ((string?)outputs["arn"], (string?)outputs["dnsName"]));
    }
}
