using System.Text.Json;
using MySqlHa.Tests.Infra.DayTwo.Model;
using MySqlHa.Tests.Infra.Stacks;
using Xunit;

namespace MySqlHa.Tests.Infra.DayTwo;

/// <summary>The rules of the ports 6450, 6451 and 9631 move to a second security group and back, on a running cluster.</summary>
[Collection(PulumiCollection.Name)]
public sealed class SecondGroupTests
{
    private static readonly int[] ClientPorts = [3306, 6446, 6447, 6450, 6451, 9631];

    [Fact]
    public async Task Eighteen_clients_fit_and_no_rule_leaves_a_group_before_each_machine_has_it_in_the_other()
    {
        var stack = await LivingStack.CreateAsync(Clients(8));
        var parts = stack.Cloud.State.Parts.Keys.ToHashSet();
        var first = Assert.Single(stack.Cloud.Of(Types.SecurityGroup), HasRules);

        Assert.True(await stack.CheckedUpAsync(Clients(18)), stack.Log);
        Assert.Equal(RulesOf(first), RulesOf(stack.Cloud.State.Parts[first.Id]));
        AssertOpen(stack, 18, 6450, 6451, 9631);

        Assert.True(await stack.CheckedUpAsync(Clients(18)), stack.Log);
        Assert.Equal(1, stack.Cloud.Operations);
        AssertOpen(stack, 18, ClientPorts);

        Assert.True(await stack.CheckedUpAsync(), stack.Log);
        AssertOpen(stack, 8, ClientPorts);
        Assert.Equal(parts, stack.Cloud.State.Parts.Keys.ToHashSet());
    }

    [Fact]
    public async Task A_new_stack_with_eighteen_clients_needs_one_run() =>
        AssertOpen(await LivingStack.CreateAsync(Clients(18)), 18, ClientPorts);

    private static IEnumerable<string> Ranges(int count) => Enumerable.Range(100, count).Select(n => $"10.{n}.0.0/16");

    private static Dictionary<string, string?> Clients(int count) => new() { ["clientsFrom"] = JsonSerializer.Serialize(Ranges(count)) };

    private static bool HasRules(Part group) => group.Name != "firewall-custom";

    private static IEnumerable<string> RulesOf(Part group) => group.Inputs["ingress"]!.AsArray()
        .SelectMany(rule => (rule!["cidrBlocks"]?.AsArray() ?? []).DefaultIfEmpty().Select(range => $"{rule["fromPort"]} {range}"));

    private static void AssertOpen(LivingStack stack, int clients, params int[] ports)
    {
        var wanted = ports.SelectMany(port => Ranges(clients).Select(range => $"{port} {range}")).ToList();
        foreach (var machine in stack.Cloud.Of(Types.Instance))
        {
            var groups = machine.Inputs["vpcSecurityGroupIds"]!.AsArray().Select(id => stack.Cloud.State.Parts[$"{id}"])
                .Where(HasRules).ToList();
            Assert.All(groups, group => Assert.InRange(RulesOf(group).Count(), 1, 60));
            Assert.Empty(wanted.Except(groups.SelectMany(RulesOf)));
        }
    }
}
