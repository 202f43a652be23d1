using System.Data.Common;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Linux;
using MySqlHa.Replication;
using MySqlHa.Sandbox;
using MySqlHa.Supervision;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Fixtures.Supervision;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Supervision;

[Trait(Tier.Name, Tier.Full)]
public sealed class SupervisionTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    [Fact]
    public async Task A_first_start_has_every_account_no_transaction_and_is_closed_in_every_respect()
    {
        await using var node = await TestNode.StartAsync(template, 1);
        var status = await node.StatusAsync();
        Assert.True(status is { SuperReadOnly: true, ReadOnly: true, OfflineMode: true }, status.ToString());
        Assert.True(status.SemiSync is { SourceEnabled: false, ReplicaEnabled: false });
        Assert.Equal(ReplicationState.None, status.Receiver.State);
        Assert.True(status.Executed.IsEmpty, status.Executed.ToString());
        _ = await Assert.ThrowsAnyAsync<DbException>(node.ClientAsync);
        var arguments = await File.ReadAllTextAsync($"/proc/{node.Mysqld.Pid}/cmdline");
        Assert.DoesNotContain(MysqldTemplate.Accounts.Agent.Password, arguments);
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(node.Options.ConfigFile));
        Assert.Empty(Directory.EnumerateFiles($"{template.Options.DataDirectory}/..", "init.sql", SearchOption.AllDirectories));
    }

    [Fact]
    public async Task A_mysqld_is_adopted_by_the_next_agent_and_its_exit_is_detected_at_once()
    {
        await using var node = await TestNode.StartAsync(template, 1);
        var adopted = MysqldProcess.TryAdopt(node.Options);
        Assert.NotNull(adopted);
        Assert.True(adopted is { WasAdopted: true } && adopted.Pid == node.Mysqld.Pid && adopted.StartTime == node.Mysqld.StartTime);

        // mysqld has its own session, so signals to the agent's session do not reach it.
        var session = (await File.ReadAllTextAsync($"/proc/{adopted.Pid}/stat")).Split(") ")[1].Split(' ')[3];
        Assert.Equal($"{adopted.Pid}", session);

        // Without the record file, the process is found by its arguments.
        File.Delete(node.Options.RecordFile);
        Assert.Equal(node.Mysqld.Pid, MysqldProcess.TryAdopt(node.Options)?.Pid);
        Assert.True(File.Exists(node.Options.RecordFile));

        adopted.Kill();
        var report = await node.Mysqld.Exited.WaitAsync(TestNode.Within(40));
        _ = await adopted.Exited.WaitAsync(TestNode.Within(40));
        Assert.Equal(9, report.Signal);
        Assert.Null(MysqldProcess.TryAdopt(node.Options));
        adopted.Kill(); // harmless

        // The killed server left its socket and lock file behind; they do not affect the next start.
        Assert.True(File.Exists(node.Options.Socket + ".lock"));
        await node.StartAgainAsync();
        Assert.True((await node.StatusAsync()).SuperReadOnly);
    }

    [Fact]
    public async Task Temporary_files_are_beside_the_data_and_are_removed_after_a_kill()
    {
        await using var node = await TestNode.StartAsync(template, 1);
        await using (var agent = MysqlDriver.Local(
            node.Options.Socket, MysqldTemplate.Accounts.Agent.User, MysqldTemplate.Accounts.Agent.Password))
        {
            await MysqlDriver.OpenAsync(agent);
            var place = (await agent.RowAsync("SELECT @@tmpdir AS value")).Text("value");
            Assert.Equal(node.Options.TemporaryDirectory, Path.TrimEndingDirectorySeparator(place));
        }

        var left = Path.Combine(node.Options.TemporaryDirectory, "#sql-left.ibd");
        await File.WriteAllTextAsync(left, "");
        await node.KillAsync();
        await node.StartAgainAsync();
        Assert.False(File.Exists(left));
        Assert.True(Directory.Exists(node.Options.TemporaryDirectory));
    }

    [Fact]
    public async Task A_process_that_reuses_the_pid_of_a_dead_mysqld_is_not_adopted()
    {
        var options = template.NodeOptions(1);
        _ = Directory.CreateDirectory(options.RunDirectory);
        using var stranger = Process.Start("sleep", ["60"]);
        try
        {
            var boot = File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim();
            var start = LinuxProcess.StartTime(stranger.Id);
            await File.WriteAllTextAsync(options.RecordFile, $$"""{"Pid":{{stranger.Id}},"StartTime":{{start}},"BootId":"{{boot}}"}""");
            Assert.Null(MysqldProcess.TryAdopt(options));
            Assert.False(stranger.HasExited);
        }
        finally
        {
            stranger.Kill();
            Directory.Delete(Path.GetDirectoryName(options.DataDirectory)!, recursive: true);
        }
    }

    [Fact]
    public async Task A_second_mysqld_on_the_same_data_or_port_is_refused_with_the_reason()
    {
        await using var node = await TestNode.StartAsync(template, 1);
        Assert.Equal(SupervisionError.DataInUse, (await RefusedAsync(node.Options)).Error);

        var other = template.NodeOptions(2) with { Host = node.Options.Host };
        template.CopyTo(other);
        Assert.Equal(SupervisionError.PortTaken, (await RefusedAsync(other)).Error);

        // If the agent's own checks miss a problem, the error quotes mysqld's message.
        var broken = other with { Host = $"{template.Block}.2", Settings = other.Settings.Add("no_such_setting", "1") };
        var refused = await RefusedAsync(broken);
        Assert.Equal(SupervisionError.ExitedDuringStart, refused.Error);
        Assert.Contains("no_such_setting", refused.Message, StringComparison.Ordinal);
        Directory.Delete(Path.GetDirectoryName(other.DataDirectory)!, recursive: true);
    }

    [Fact]
    public async Task A_start_is_repeated_if_another_program_takes_the_administrative_port_meanwhile()
    {
        var options = template.NodeOptions(1);
        template.CopyTo(options);
        var starting = TestNode.StartAsync(options);
        var chosen = AdminPort.Of(options)!.Value;
        using var other = new TcpListener(IPAddress.Loopback, chosen);
        other.Start();

        await using var node = await starting;

        Assert.NotEqual(chosen, AdminPort.Of(options));
        Assert.True((await node.StatusAsync()).SuperReadOnly);
    }

    [Fact]
    public async Task A_start_fails_if_another_program_takes_the_port_for_clients_meanwhile()
    {
        var options = template.NodeOptions(6);
        template.CopyTo(options);
        var starting = RefusedAsync(options);
        using var other = new TcpListener(IPAddress.Parse(options.Host), options.Port);
        other.Start();

        var refused = await starting;

        Assert.Equal(SupervisionError.PortTaken, refused.Error);
        Assert.StartsWith($"{options.Host}:3306 is taken: mysqld could not listen", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_server_that_is_set_to_load_no_cache_does_not_report_that_it_loads_one()
    {
        await using var node = await TestNode.StartAsync(
            template, 1, options => options with { Settings = options.Settings.SetItem("innodb_buffer_pool_load_at_startup", "OFF") });
        Assert.False((await node.StatusAsync()).LoadsCache);
    }

    [Fact]
    public async Task Foreign_data_is_left_alone_and_a_half_initialised_directory_is_recreated()
    {
        var options = template.NodeOptions(5);
        _ = Directory.CreateDirectory(options.DataDirectory);
        var file = Path.Combine(options.DataDirectory, "ibdata1");
        await File.WriteAllTextAsync(file, "somebody's");
        Assert.Equal(DataDirectoryState.ForeignData, DataDirectory.Inspect(options.DataDirectory));
        var init = await Assert.ThrowsAsync<SupervisionException>(() => MysqldProcess.InitialiseAsync(options, "", TestNode.Within(30)));
        Assert.Equal(SupervisionError.ForeignData, init.Error);
        Assert.Equal(SupervisionError.ForeignData, (await RefusedAsync(options)).Error);
        Assert.Equal("somebody's", await File.ReadAllTextAsync(file));
        Directory.Delete(options.DataDirectory, recursive: true);

        // A crash during initialisation leaves this behind.
        _ = Directory.CreateDirectory(options.DataDirectory + ".initialising/data/mysql");
        Assert.Equal(DataDirectoryState.HalfInitialised, DataDirectory.Inspect(options.DataDirectory));
        Assert.Equal(SupervisionError.NotInitialised, (await RefusedAsync(options)).Error);
        var wrong = await Assert.ThrowsAsync<SupervisionException>(() =>
            MysqldProcess.InitialiseAsync(options, "GRANT NONSENSE;\n", TestNode.Within(60)));
        Assert.Equal(SupervisionError.InitialisationFailed, wrong.Error);
        Assert.Equal(DataDirectoryState.HalfInitialised, DataDirectory.Inspect(options.DataDirectory));
        await MysqldProcess.InitialiseAsync(options, BootstrapSql.Render(MysqldTemplate.Accounts), TestNode.Within(60));
        Assert.Equal(DataDirectoryState.OurData, DataDirectory.Inspect(options.DataDirectory));
        Assert.False(Directory.Exists(options.DataDirectory + ".initialising"));
    }

    [Fact]
    public async Task A_frozen_mysqld_costs_a_probe_no_more_than_its_deadline_and_answers_again_when_thawed()
    {
        await using var node = await TestNode.StartAsync(template, 1);
        Signals.Send(node.Mysqld.Pid, Signal.Stop);
        for (var i = 0; i < 10; i++)
        {
            var started = Stopwatch.GetTimestamp();
            Assert.IsType<ProbeOutcome.Hangs>(await node.Server.ProbeAsync(TestNode.Within(0.1)));
            Assert.True(Stopwatch.GetElapsedTime(started) < TimeSpan.FromSeconds(3));
        }

        var fence = await node.Server.CloseToClientsAsync(TestNode.Within(0.1));
        Assert.IsType<Outcome<Nothing>.Unknown>(fence);
        Signals.Send(node.Mysqld.Pid, Signal.Continue);
        _ = await Eventually.ReadAsync(
            "it answers again", () => node.Server.ProbeAsync(TestNode.Within(1)), probe => probe is ProbeOutcome.Answered, seconds: 40);
    }

    [Fact]
    public async Task The_version_of_the_binary_is_detected()
    {
        var binary = await MysqldBinary.InspectAsync(MysqldOnThisMachine.Mysqld, TestNode.Within(40));
        Assert.True(binary.Version >= MysqldBinary.Oldest);
    }

    private static Task<SupervisionException> RefusedAsync(MysqldOptions options) =>
        Assert.ThrowsAsync<SupervisionException>(() => MysqldProcess.StartAsync(options, TestNode.Within(30)));
}
