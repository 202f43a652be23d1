using System.Text.RegularExpressions;
using MySqlHa.Cli;
using MySqlHa.Machines.Engine;
using MySqlHa.Machines.Hosts;
using MySqlHa.SqlText;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Machines;

/// <summary>
/// Runs the program of infra/ on three machines with their own systemd, sshd and disks. The tests run in order and share state, so a
/// failure affects the following ones.
/// </summary>
[Collection("machines")]
[TestMethodOrderer(typeof(StoryOrder))]
public sealed partial class StackOnMachinesTests(StackFixture fixture) : IClassFixture<StackFixture>, IAsyncDisposable
{
    private const string ShowKeys = "sudo /usr/local/bin/mysqlha ring show /etc/mysqlha/ring.key";

    [Fact(Skip = "see tools/machine-root --can", SkipUnless = nameof(Has.Machines), SkipType = typeof(Has))]
    [Step(1)]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_failed_installation_reports_its_cause_and_the_next_up_continues()
    {
        var faults = new Dictionary<string, MachineFault>
        {
            ["node1"] = MachineFault.WrongArchitecture, ["node2"] = MachineFault.FullDisk, ["node3"] = MachineFault.NoNetwork,
        };
        var sentences = new Dictionary<string, string>
        {
            ["node1"] = "the processor is i686",
            ["node2"] = "the root disk .* has .* MiB free",
            ["node3"] = "the package archive is unreachable",
        };

        // The machines are created together, so any of them may fail first.
        while (sentences.Count > 0)
        {
            _ = sentences.Remove(await FailAndHealAsync(faults, sentences));
        }
    }

    [Fact(Skip = "see tools/machine-root --can", SkipUnless = nameof(Has.Machines), SkipType = typeof(Has))]
    [Step(2)]
    [Trait(Tier.Name, Tier.Full)]
    public async Task Up_creates_three_systemd_machines_and_working_outputs()
    {
        var (good, told) = await fixture.UpAsync();
        Assert.True(good, told);
        Assert.Equal(3, fixture.Machines.Count);
        foreach (var machine in fixture.Machines)
        {
            Assert.Equal("systemd", await fixture.ExecAsync(machine, "cat /proc/1/comm"));
            Assert.Equal("active", await fixture.ExecAsync(machine, "systemctl is-active mysqlha.service"));
            Assert.Equal("installed", await fixture.ExecAsync(machine, "dpkg-query -W -f '${db:Status-Status}' mysqlha"));
            _ = await fixture.ExecAsync(machine, "test /opt/mysqlha/tool/mysqlha -ef /opt/mysqlha/current/mysqlha");
            Assert.Equal("7", await ReadAsync(machine, "HOUR(CONVERT_TZ('2026-01-01 12:00', 'UTC', 'US/Eastern'))"));
        }

        Assert.Equal("", fixture.Output("mysqlUpdate"));
        await using var connection = await fixture.ConnectToLeaderAsync();
        await using var command = connection.CreateCommand();
        command.CommandText = "SELECT @@super_read_only + @@offline_mode";
        Assert.Equal("0", Convert.ToString(await command.ExecuteScalarAsync(), System.Globalization.CultureInfo.InvariantCulture));
        using var http = new HttpClient { Timeout = TimeSpan.FromSeconds(5) };
        var census = await http.GetStringAsync(new Uri(fixture.Output("censusUrl")));
        Assert.All(fixture.Machines, machine => Assert.Contains(machine.Record.Address, census, StringComparison.Ordinal));
        Assert.DoesNotContain(fixture.Output("adminPassword"), told, StringComparison.Ordinal);
        Assert.DoesNotContain("mha_", told, StringComparison.Ordinal);
        await fixture.AssertClosedAsync();
    }

    [Fact(Skip = "see tools/machine-root --can", SkipUnless = nameof(Has.Machines), SkipType = typeof(Has))]
    [Step(3)]
    [Trait(Tier.Name, Tier.Full)]
    public async Task A_second_up_changes_nothing()
    {
        var (good, told) = await fixture.UpAsync();
        Assert.True(good, told);
        Assert.Matches(@"Resources: \d+ unchanged \(", told);
    }

    [Fact(Skip = "see tools/machine-root --can", SkipUnless = nameof(Has.Machines), SkipType = typeof(Has))]
    [Step(4)]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task Each_step_can_be_run_again_and_nothing_restarts()
    {
        var before = await fixture.ProcessesAsync();
        var steps = fixture.State.Resources.Where(r => r.Type == "command:remote:Command").ToList();
        Assert.True(steps.Count > 12);
        foreach (var step in steps)
        {
            // The first step's connection has the host key of the user data, which is gone.
            var reach = steps.Find(other => other.Name == step.Name.Replace("-own-host-key", "-reach", StringComparison.Ordinal))!;
            using var ssh = await SshConnection.DialAsync(reach.Inputs["connection"]!.AsObject(), default);
            var again = await ssh.RunAsync((string)step.Inputs["create"]!, null, (string?)step.Inputs["stdin"], null, default);
            Assert.True(again.Good, $"{step.Name}: {again.Out}{again.Error}");
        }

        Assert.Equal(before, await fixture.ProcessesAsync());
    }

    [Fact(Skip = "see tools/machine-root --can", SkipUnless = nameof(Has.Machines), SkipType = typeof(Has))]
    [Step(5)]
    [Trait(Tier.Name, Tier.Full)]
    public async Task The_leaders_machine_loses_power_and_the_next_up_starts_it_and_shows_the_new_leader()
    {
        var old = fixture.Leader();
        await old.PowerOffAsync();
        var (good, told) = await fixture.UpAsync();
        Assert.True(good, told);
        Assert.Matches(@"Resources: 1 created, \d+ unchanged \(", told);
        Assert.NotEqual(old.Record.Id, fixture.Leader().Record.Id);
        await StackFixture.FollowsAsync(old, within: 60);
    }

    [Fact(Skip = "see tools/machine-root --can", SkipUnless = nameof(Has.Machines), SkipType = typeof(Has))]
    [Step(6)]
    [Trait(Tier.Name, Tier.Nightly)]
    [Trait(Lane.Name, Lane.Alone)]
    public async Task A_new_version_is_rolled_out_node_by_node_leader_last_without_losing_writes()
    {
        var leader = fixture.Leader().Record.Name;
        await using var writer = await RowWriter.StartAsync(fixture);
        await using var sessions = new SessionDrillClients(
            [.. fixture.Machines.Select(m => (m.Record.Address, 3306))], 6450, fixture.Output("clientUser"),
            fixture.Output("adminPassword"), 3);
        await sessions.PrepareAsync((fixture.Leader().Record.Address, 3306));
        sessions.Start();
        var (good, told) = await fixture.UpAsync(new Dictionary<string, string> { ["agentArchive"] = fixture.AnotherVersion() });
        Assert.True(good, told);

        // "starting release" and "running release" of one node, then of the next; the one that led is the last.
        var course = Course().Matches(told).Select(m => (Node: m.Groups[1].Value, Word: m.Groups[2].Value)).ToList();
        var starts = course.Where(c => c.Word == "starting").Select(c => c.Node).ToList();
        Assert.Equal(3, starts.Distinct().Count());
        Assert.Equal(3, starts.Count);
        Assert.Equal(leader, starts[^1]);
        foreach (var (step, index) in course.Select((c, i) => (c, i)).Where(p => p.c.Word == "starting"))
        {
            Assert.Equal((step.Node, "running"), course[index + 1]);
        }

        var versions = await Task.WhenAll(fixture.Machines.Select(m => fixture.ExecAsync(m, "readlink /opt/mysqlha/current")));
        _ = Assert.Single(versions.Distinct());
        await sessions.StopAsync();
        var answers = await sessions.CompareAsync((fixture.Leader().Record.Address, 3306));
        Assert.True(answers is { NoErrors: true, Ok: >= 100 }, answers.ToString());
        await writer.NothingIsLostAsync(atLeast: 100);
    }

    [Fact(Skip = "see tools/machine-root --can", SkipUnless = nameof(Has.Machines), SkipType = typeof(Has))]
    [Step(8)]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_deleted_machine_is_replaced_by_one_that_boots_slowly_and_gets_the_rotated_ring_key()
    {
        await RotateRingKeyOutsideOfStackAsync();
        var lost = fixture.Machines.First(m => m.Record.Id != fixture.Leader().Record.Id);
        await using var writer = await RowWriter.StartAsync(fixture);
        await lost.DeleteAsync();
        Dictionary<string, MachineFault> faults = new() { [lost.Record.Name] = MachineFault.SlowBoot };
        var (good, told) = await fixture.UpAsync(faults: faults);
        Assert.True(good, told);
        var next = fixture.At(lost.Record.Address);
        Assert.NotEqual(lost.Record.Id, next.Record.Id);
        await StackFixture.FollowsAsync(next, within: 60);
        Assert.Equal(3, fixture.Machines.Count);
        var keys = await Task.WhenAll(fixture.Machines.Select(m => fixture.ExecAsync(m, ShowKeys)));
        _ = Assert.Single(keys.Distinct()); // the rotated key, not the stack's original
        await writer.NothingIsLostAsync(atLeast: 100);
    }

    [Fact(Skip = "see tools/machine-root --can", SkipUnless = nameof(Has.Machines), SkipType = typeof(Has))]
    [Step(9)]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task The_cluster_scales_from_three_nodes_to_five_and_back_online()
    {
        await using var writer = await RowWriter.StartAsync(fixture);
        foreach (var count in new[] { 5, 3 })
        {
            var nodes = count.ToString(System.Globalization.CultureInfo.InvariantCulture);
            var (good, told) = await fixture.UpAsync(new Dictionary<string, string> { ["nodes"] = nodes });
            Assert.True(good, told);
            Assert.Equal(count, fixture.Machines.Count);
            await fixture.VoteAsync(count, within: 60);
        }

        await writer.NothingIsLostAsync(atLeast: 100);
    }

    [Fact(Skip = "see tools/machine-root --can", SkipUnless = nameof(Has.Machines), SkipType = typeof(Has))]
    [Step(10)]
    [Trait(Tier.Name, Tier.Nightly)]
    [Trait(Lane.Name, Lane.Alone)]
    public async Task A_stopped_machine_is_started_by_the_next_up_while_a_majority_serves()
    {
        var stopped = fixture.Leader();
        await using var writer = await RowWriter.StartAsync(fixture);
        await using var watch = new MysqldWatch(fixture);
        await stopped.PowerOffAsync();
        var (good, told) = await fixture.UpAsync();
        Assert.True(good, told);
        await StackFixture.FollowsAsync(stopped, within: 60);
        await watch.AssertMajorityRanAsync();
        await writer.NothingIsLostAsync(atLeast: 20);
    }

    [Fact(Skip = "see tools/machine-root --can", SkipUnless = nameof(Has.Machines), SkipType = typeof(Has))]
    [Step(99)]
    [Trait(Tier.Name, Tier.Full)]
    public async Task Destroy_leaves_no_machine_interface_mount_device_group_table_or_process()
    {
        var home = fixture.Place.Home;
        var (exit, told) = await fixture.ActAsync(actions => actions.DownAsync(force: false, default));
        Assert.True(exit == 0, told);
        Assert.False(Directory.Exists(home));
        Assert.False(Directory.Exists(fixture.Place.ControlGroup));
        Assert.False(Directory.Exists(fixture.Place.MirroredGroup));
        Assert.DoesNotContain(fixture.Place.Name, await Shell.MustAsync("ip", "-o", "link"), StringComparison.Ordinal);
        Assert.DoesNotContain(fixture.Place.Name, await Shell.MustAsync("nft", "list", "tables"), StringComparison.Ordinal);
        var files = await Shell.MustAsync("losetup", "--list", "--noheadings", "--output", "BACK-FILE");
        Assert.DoesNotContain(home, files, StringComparison.Ordinal);
        foreach (var process in Directory.GetDirectories("/proc").Where(d => int.TryParse(Path.GetFileName(d), out _)))
        {
            Assert.DoesNotContain(home, Read(Path.Combine(process, "cmdline")), StringComparison.Ordinal);
            Assert.DoesNotContain(home, Read(Path.Combine(process, "mountinfo")), StringComparison.Ordinal);
        }
    }

    private static string Read(string path)
    {
        try
        {
            return File.ReadAllText(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return ""; // it ended meanwhile
        }
    }

    [GeneratedRegex(@": (node\d): (starting|running) release ")]
    private static partial Regex Course();

    /// <summary>Returns the node that failed.</summary>
    private async Task<string> FailAndHealAsync(Dictionary<string, MachineFault> faults, Dictionary<string, string> sentences)
    {
        var (good, told) = await fixture.UpAsync(faults: faults);
        Assert.False(good, told);
        var node = Regex.Match(told, "(?m)^error: command:remote:Command (node[0-9])-").Groups[1].Value;
        Assert.True(sentences.TryGetValue(node, out var sentence), told);
        Assert.True(Regex.IsMatch(told, $@"(?m)^{node} \([0-9.]+\): {sentence}"), told);
        Assert.Equal(0, (await fixture.ActAsync(actions => actions.HealAsync(node, default))).Exit);
        return node;
    }

    public ValueTask DisposeAsync() => fixture.ExplainFailureAsync();

    private async Task RotateRingKeyOutsideOfStackAsync()
    {
        var machines = fixture.Machines;
        var key = await fixture.ExecAsync(machines[0], "mysqlha ring new --name rotated");
        foreach (var machine in machines)
        {
            var put = await fixture.SshAsync(machine, "sudo sh -c 'umask 077; cat >/etc/mysqlha/new.key'", key);
            Assert.True(put.Good, put.Error);
        }

        foreach (var step in new[] { "accept", "use", "finish" })
        {
            foreach (var machine in machines)
            {
                _ = await fixture.ExecAsync(machine, $"sudo /usr/local/bin/mysqlha ring rotate --new /etc/mysqlha/new.key --step {step}");
            }
        }

        Assert.Contains("rotated-", await fixture.ExecAsync(machines[0], ShowKeys), StringComparison.Ordinal);
    }
}
