using System.Text.Json;
using MySqlHa.Backups;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Runtime;

/// <summary>Work that blocks on a disk must not starve the agent's ring and API of threads.</summary>
[Collection(AgentCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class BlockedThreadsTests : OwnCluster
{
    private const double Timeout = 120; // on a busy machine
    private const int Readers = 4;
    private static readonly int[] Lasts = [184, 185, 186];

    /// <summary>Two cores. Thread pool starvation becomes permanent instead of lasting a few seconds.</summary>
    private static readonly string[] SmallMachine = ["env", "DOTNET_PROCESSOR_COUNT=2", "DOTNET_ThreadPool_DisableStarvationDetection=1"];

    [Fact]
    public async Task A_follower_whose_backup_verification_hangs_in_every_read_still_takes_part_in_a_switchover()
    {
        var (folder, key) = (Directory.CreateDirectory(Path.Combine(Home, "backups")).FullName, Path.Combine(Home, "backup.key"));
        BackupKeyFile.Create(key, new BackupKeys([BackupKey.Make()]));
        var backup = $"backup: {{to: {JsonSerializer.Serialize(folder)}, key: {JsonSerializer.Serialize(key)}, rate: 10000}}";
        AddNodes(Lasts, backup);
        Nodes.ForEach(node => node.Program = [.. SmallMachine, .. TestedAgent.ByteCode(AppContext.BaseDirectory)]);

        var leader = await StartAllAsync();
        var (next, proving) = (Nodes.First(n => n != leader), Nodes.Last(n => n != leader));
        await RunCliAsync(leader, "backup", "now", "--no-wait", "--node", proving.Host);
        string[] Manifests() => Directory.GetFiles(folder, "manifest", SearchOption.AllDirectories);
        await proving.UntilAsync("a base copy is complete", () => Task.FromResult(Manifests().Length > 0), Timeout);

        // A read from a named pipe waits for as long as the pipe is open for writing.
        var parts = Directory.GetFiles(Path.GetDirectoryName(Manifests()[0])!, "0*").Order().Take(Readers).ToList();
        parts.ForEach(File.Delete);
        _ = await new ProgramCall("mkfifo", parts).RunAsync();
        var pipes = parts.ConvertAll(part => File.OpenHandle(part, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite));
        try
        {
            await RunCliAsync(leader, "backup", "verify", "--node", proving.Host, "--no-wait");
            await proving.UntilAsync(
                "all readers hang", () => Task.FromResult(OpenFilesOf(proving).Count(parts.Contains) == Readers), Timeout);

            await RunCliAsync(leader, "switchover", "--to", next.Host);
            await proving.UntilAsync(
                "it follows the next leader",
                async () => await proving.LeaderAsync() == next.Host && await proving.FollowersAsync() == 2,
                Timeout);
        }
        finally
        {
            pipes.ForEach(pipe => pipe.Dispose());
        }
    }

    private static IEnumerable<string> OpenFilesOf(AgentNode node) =>
        Directory.GetFileSystemEntries($"/proc/{node.Pid}/fd").Select(entry => new FileInfo(entry).LinkTarget ?? "");

    /// <summary>Repeats a command that is refused, because the node may still be busy with the step before.</summary>
    private static Task RunCliAsync(AgentNode node, params string[] words) => node.UntilAsync(
        $"'{string.Join(' ', words)}' is done",
        async () => (await node.TryCliAsync(words)).Code == 0,
        Timeout);
}
