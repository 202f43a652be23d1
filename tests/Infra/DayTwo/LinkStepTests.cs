using MySqlHa.Tests.Infra.DayTwo.Model;
using MySqlHa.Tests.Infra.Stacks;
using Xunit;

namespace MySqlHa.Tests.Infra.DayTwo;

/// <summary>After a link has ended, its source may be gone. No later run may need it.</summary>
[Collection(PulumiCollection.Name)]
public sealed class LinkStepTests
{
    [Fact]
    public async Task The_step_runs_until_it_has_succeeded_once()
    {
        var stack = await LivingStack.CreateAsync();
        var keys = new Dictionary<string, string?>
        {
            ["linkFrom"] = "admin@shop.example.com", ["linkPassword"] = "wrong", ["linkCa"] = "unverified",
        };
        var obstacle = new Fault(operation => operation.Name == "link");
        Assert.False(await stack.CheckedUpAsync(keys, obstacle), stack.Log);
        Assert.False(await stack.CheckedUpAsync(keys, obstacle), stack.Log);
        keys["linkPassword"] = "right";
        Assert.True(await stack.CheckedUpAsync(keys), stack.Log);
        (keys["linkPassword"], keys["waitSeconds"], keys["instanceType"]) = ("rotated", "600", "m7g.xlarge");
        Assert.True(await stack.CheckedUpAsync(keys, obstacle), stack.Log);
    }
}
