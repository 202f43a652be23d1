using System.Text.Json.Nodes;
using MySqlHa.Linux;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Fixtures.Standbys;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Backups;

/// <summary>A frozen temporary server gives the proof of small data the time of a large one.</summary>
[CollectionDefinition(nameof(BackupTurnsTests), DisableParallelization = true)]
[Collection(nameof(BackupTurnsTests))]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class BackupTurnsTests
{
    [Fact]
    public async Task During_a_long_proof_the_other_follower_makes_the_base_copy_and_its_own_proof_waits()
    {
        await using var regions = new RegionPair();
        await regions.PrepareAsync();
        var cluster = regions.Primary;
        cluster.Configure(nodes: 3, $"backup: {{to: {regions.Folder}, key: {regions.Key}}}");
        await cluster.StartAsync();
        await RegionPair.OpenShopAsync(cluster);
        var leader = await cluster.LeaderAsync();
        var other = cluster.Nodes.First(node => node != leader);
        var proving = cluster.Nodes.Last(node => node != leader);

        _ = await cluster.RunAsync("backup", "verify", "--queue", "--node", proving.Name, "--no-wait");
        var server = await FreezeTemporaryServerAsync(proving.Data);

        // Without its manifests the cluster has no base copy, so one is due. The proof has read its own already.
        Array.ForEach(Directory.GetFiles(regions.Folder, "manifest", SearchOption.AllDirectories), File.Delete);
        await cluster.UntilAsync("the other follower has made a copy", async () =>
        {
            var backups = JsonNode.Parse(await cluster.RunAsync("backup", "list", "--json"))!["backups"]!;
            await Task.Delay(2000);
            return backups["copies"]!.AsArray().Any(copy => $"{copy!["node"]}" == other.Name);
        }, seconds: 200);

        var second = cluster.RunAsync("backup", "verify", "--wait", "--queue", "--node", other.Name);
        await cluster.UntilViewAsync(
            "the second proof waits", view => view.Members.Any(member => member.Activity == $"waiting for the proof on {proving.Name}"));
        Assert.False(Directory.Exists(Path.Combine(other.Data, "backup-proof")));
        _ = Signal.Send(server, Signal.Continue);
        Assert.Contains($"the proof on {other.Name} has ended", await second, StringComparison.Ordinal);
    }

    private static async Task<LiveProcess> FreezeTemporaryServerAsync(string data)
    {
        var argument = $"--datadir={Path.Combine(data, "backup-proof", "data")}";
        var pid = await Eventually.ReadAsync(
            "the temporary server runs",
            () => Task.FromResult(LinuxProcess.All().FirstOrDefault(process => LinuxProcess.CommandLine(process).Contains(argument))),
            found => found != 0,
            seconds: 120);
        var server = LiveProcess.Read(pid)!;
        _ = Signal.Send(server, Signal.Stop);
        return server;
    }
}
