using System.Collections.Immutable;
using MySqlHa.Tests.Infra.Stacks;
using Xunit;

namespace MySqlHa.Tests.Infra.DayTwo;

/// <summary>A production stack protects its data and keys from deletion, but still allows the documented changes.</summary>
[Collection(PulumiCollection.Name)]
public sealed class ProtectedStackTests
{
    private static readonly Dictionary<string, string?> Protected = new() { ["protectData"] = "true" };

    [Fact]
    public async Task Backups_can_be_disabled()
    {
        var stack = await LivingStack.CreateAsync(Protected);
        Assert.True(await stack.CheckedUpAsync(new Dictionary<string, string?> { ["backup"] = """{"to": "none"}""" }), stack.Log);
    }

    [Fact]
    public async Task A_custom_ssh_key_can_replace_the_first_one_and_protection_can_then_be_disabled()
    {
        var changes = Rows.All.First(row => row.Key == "sshPublicKey").Changes.ToDictionary();
        var stack = await LivingStack.CreateAsync(Protected);
        stack.Cloud.ChangeExternally("an operator adds the key on each machine", now => now with
        {
            Hosts = now.Hosts.ToImmutableDictionary(host => host.Key, host => host.Value with { LoginKey = changes["sshPublicKey"]! }),
        });
        Assert.True(await stack.CheckedUpAsync(changes), stack.Log);
        changes["protectData"] = "false";
        Assert.True(await stack.CheckedUpAsync(changes), stack.Log);
    }
}
