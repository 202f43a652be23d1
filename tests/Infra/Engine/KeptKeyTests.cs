using System.Text.Json.Nodes;
using MySqlHa.Infra.Components;
using MySqlHa.Machines.Engine;
using MySqlHa.Tests.Infra.Stacks;
using Pulumi.Utilities;
using Xunit;

namespace MySqlHa.Tests.Infra.Engine;

/// <summary>Replacing the ssh key would lock the stack out of its machines.</summary>
[Collection(PulumiCollection.Name)]
public sealed class KeptKeyTests : IDisposable
{
    private readonly EngineFixture _env = new();

    public void Dispose() => _env.Dispose();

    [Fact]
    public async Task A_key_pair_is_kept_if_its_command_or_the_workstation_changes()
    {
        var made = await PairAsync();
        Assert.StartsWith("ssh-ed25519 ", made.Public, StringComparison.Ordinal);

        // The state as the first release wrote it: a script and no interpreter.
        var state = new StateFile(_env.StatePath);
        var old = Assert.Single(state.Resources);
        state.Change(old, old with
        {
            Inputs = new JsonObject { ["create"] = "ssh-keygen -q -t ed25519", ["logging"] = "none", ["addPreviousOutputInEnv"] = false },
        });
        Assert.Equal(made, await PairAsync());
        Assert.Contains("Resources: 1 unchanged", _env.Log, StringComparison.Ordinal);

        // The state as another workstation wrote it.
        state = new StateFile(_env.StatePath);
        old = Assert.Single(state.Resources);
        var there = old.Inputs.DeepClone().AsObject();
        there["interpreter"] = new JsonArray("dotnet", @"C:\Users\me\infra.dll", "new-ssh-key");
        state.Change(old, old with { Inputs = there });
        Assert.Equal(made, await PairAsync());
        Assert.Contains("Resources: 1 unchanged", _env.Log, StringComparison.Ordinal);
    }

    private async Task<(string Private, string Public)> PairAsync()
    {
        SshKeyPair? pair = null;
        Assert.True(await _env.UpAsync(_ => pair = new SshKeyPair("login-ssh-key", Good.Plan(), protect: true)), _env.Log);
        return (await OutputUtilities.GetValueAsync(pair!.PrivateKey), await OutputUtilities.GetValueAsync(pair.PublicKey));
    }
}
