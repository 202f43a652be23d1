using MySqlHa.Tests.Infra.DayTwo.Model;
using MySqlHa.Tests.Infra.Stacks;
using Xunit;

namespace MySqlHa.Tests.Infra.DayTwo;

[Collection(PulumiCollection.Name)]
public sealed class BackupRegionTests
{
    [Fact]
    public async Task A_bucket_is_never_replaced_and_a_new_one_may_be_in_another_region()
    {
        var stack = await LivingStack.CreateAsync();
        var elsewhere = new Dictionary<string, string?> { ["backupRegion"] = "eu-west-1" };
        Assert.False(await stack.UpAsync(elsewhere, preview: true));
        Assert.False(await stack.CheckedUpAsync(elsewhere));
        Assert.Contains("bucket is in eu-central-1", stack.Log, StringComparison.Ordinal);

        Assert.True(await stack.CheckedUpAsync(new Dictionary<string, string?> { ["backup"] = """{"to": "none"}""" }), stack.Log);
        Assert.True(await stack.UpAsync(elsewhere, preview: true), stack.Log);
        Assert.True(await stack.CheckedUpAsync(elsewhere), stack.Log);
        Assert.Equal("eu-west-1", $"{stack.State.Resources.Single(resource => resource.Type == Types.Bucket).Inputs["region"]}");

        Assert.False(await stack.CheckedUpAsync());
        Assert.Contains("bucket is in eu-west-1", stack.Log, StringComparison.Ordinal);
    }
}
