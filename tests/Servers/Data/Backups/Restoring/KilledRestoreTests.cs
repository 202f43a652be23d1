using MySqlHa.Linux;
using MySqlHa.Sandbox;
using MySqlHa.Supervision;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Backups.Restoring;

/// <summary>Proofs, base copies, rehearsals and a standby's copy start their temporary servers in the same way as a restore.</summary>
[Trait(Tier.Name, Tier.Full)]
public sealed class KilledRestoreTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    [Fact]
    public async Task The_server_of_a_killed_restore_ends_with_it_and_the_next_restore_goes_on()
    {
        await using var archived = await ArchivedServer.StartAsync(template, 70);
        _ = await archived.DoAsync("CREATE DATABASE shop");
        var target = Path.Combine(archived.Home, "target");
        string[] words =
        [
            "restore", "--backups", archived.Store, "--key", archived.WriteKeyFile(), "--mysqld", MysqldOnThisMachine.Mysqld,
            "--data", target,
        ];
        var killed = MysqlhaProgram.RunAsync(TimeSpan.FromMinutes(10), words);
        var server = await ProcessWithAsync($"--datadir={Path.Combine(target, ".restoring", "data")}", killed);
        try
        {
            // With a frozen server, neither it nor the restore can end by itself.
            Assert.True(Signal.Send(server, Signal.Stop));
            var restore = await ProcessWithAsync(target, killed);
            await Eventually.HoldsAsync("the restore has started its server", () => Watches(restore, server));
            Assert.True(Signal.Send(restore, Signal.Kill));
            await Eventually.HoldsAsync("the temporary server has ended", () => !server.Alive);
        }
        finally
        {
            _ = Signal.Send(server, Signal.Kill);
        }

        _ = await killed;
        var (exit, output, errors) = await MysqlhaProgram.RunAsync(TimeSpan.FromMinutes(10), words);
        Assert.True(exit == 0, output + errors);
        Assert.True(Directory.Exists(Path.Combine(target, "shop")));
    }

    private static async Task<LiveProcess> ProcessWithAsync(string argument, Task<(int Exit, string Output, string Errors)> restore)
    {
        var found = await Eventually.ReadAsync(
            $"a process has the argument {argument}",
            () => Task.FromResult(LiveProcess.All().FirstOrDefault(process => process.Arguments.Contains(argument))),
            process => process is not null || restore.IsCompleted,
            seconds: 600,
            every: TimeSpan.FromMilliseconds(20));
        return found
            ?? throw new InvalidOperationException($"the restore has ended before a process had the argument {argument}: {await restore}");
    }

    /// <summary>The last step of a start is the thread of <see cref="RunningMysqld"/>.</summary>
    private static bool Watches(LiveProcess owner, LiveProcess server) =>
        Directory.EnumerateDirectories($"/proc/{owner.Pid}/task")
            .Any(thread => LinuxProcess.Text($"{thread}/comm").Trim() == $"mysqld {server.Pid}");
}
