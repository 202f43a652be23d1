using System.Text.Json.Nodes;
using MySqlHa.Infra.Components;
using MySqlHa.Machines.Engine;
using MySqlHa.Tests.Unit.Infra;
using Pulumi.Utilities;
using Xunit;

namespace MySqlHa.Tests.Unit.Engine;

/// <summary>Replacing the ssh key would lock the stack out of its machines.</summary>
[Collection(PulumiCollection.Name)]
public sealed class KeptKeyTests : IDisposable
{
    private readonly EngineRoom _room = new();

    public void Dispose() => _room.Dispose();

    [Fact]
    public async Task A_key_pair_stays_whatever_made_it_and_wherever_the_next_run_is()
    {
        var made = await PairAsync();
        Assert.StartsWith("ssh-ed25519 ", made.Public, StringComparison.Ordinal);

        // The state as the first release wrote it: a script and no interpreter.
        var state = new StateFile(_room.StatePath);
        var old = Assert.Single(state.Resources);
        state.Change(old, old with
        {
            Inputs = new JsonObject { ["create"] = "ssh-keygen -q -t ed25519", ["logging"] = "none", ["addPreviousOutputInEnv"] = false },
        });
        Assert.Equal(made, await PairAsync());
        Assert.Contains("Resources: 1 unchanged", _room.Told, StringComparison.Ordinal);

        // The state as another workstation wrote it.
        state = new StateFile(_room.StatePath);
        old = Assert.Single(state.Resources);
        var there = old.Inputs.DeepClone().AsObject();
        there["interpreter"] = new JsonArray("dotnet", @"C:\Users\me\infra.dll", "new-ssh-key");
        state.Change(old, old with { Inputs = there });
        Assert.Equal(made, await PairAsync());
        Assert.Contains("Resources: 1 unchanged", _room.Told, StringComparison.Ordinal);
    }

    private async Task<(string Private, string Public)> PairAsync()
    {
        SshKeyPair? pair = null;
        Assert.True(await _room.UpAsync(_ => pair = new SshKeyPair("login-ssh-key", Good.Plan(), protect: true)), _room.Told);
        return (await OutputUtilities.GetValueAsync(pair!.PrivateKey), await OutputUtilities.GetValueAsync(pair.PublicKey));
    }
}
