using System.Collections.Immutable;
using MySqlHa.Tests.Unit.Infra;
using Xunit;

namespace MySqlHa.Tests.Unit.DayTwo;

/// <summary>A production stack protects its data and keys from deletion, but still allows the documented changes.</summary>
[Collection(PulumiCollection.Name)]
public sealed class ProtectedStackTests
{
    private static readonly Dictionary<string, string?> Protected = new() { ["protectData"] = "true" };

    [Fact]
    public async Task Backups_can_be_ended()
    {
        var stack = await LivingStack.OfAsync(Protected);
        Assert.True(await stack.JudgedAsync(new Dictionary<string, string?> { ["backup"] = """{"to": "none"}""" }), stack.Told);
    }

    [Fact]
    public async Task An_own_ssh_key_can_take_the_place_of_the_first_one_and_the_protection_can_end_after_that()
    {
        var changes = Rows.All.First(row => row.Key == "sshPublicKey").Changes.ToDictionary();
        var stack = await LivingStack.OfAsync(Protected);
        stack.Cloud.Outside("an operator adds the key on each machine", now => now with
        {
            Hosts = now.Hosts.ToImmutableDictionary(host => host.Key, host => host.Value with { LoginKey = changes["sshPublicKey"]! }),
        });
        Assert.True(await stack.JudgedAsync(changes), stack.Told);
        changes["protectData"] = "false";
        Assert.True(await stack.JudgedAsync(changes), stack.Told);
    }
}
