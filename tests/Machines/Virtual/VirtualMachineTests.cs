using System.Data.Common;
using System.Globalization;
using MySqlHa.Connections;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Machines.Virtual;

/// <summary>What containers cannot show, because they share the host's kernel. The tests run in order and share the machine.</summary>
[Collection("machines")]
[TestMethodOrderer(typeof(StoryOrder))]
[Trait(Tier.Name, Tier.Nightly)]
[Trait(Lane.Name, Lane.Alone)]
[Trait(Lane.Offline, "yes")]
public sealed class VirtualMachineTests(VirtualStack stack) : IClassFixture<VirtualStack>, IAsyncDisposable
{
    private const string Needs = "run tools/virtual-machine, and then this class through 'tests/lane ordinary'";
    private const string Mysqld = "$(cat /var/lib/mysqlha/run/mysqld.pid)";
    private const string BootId = "cat /proc/sys/kernel/random/boot_id";
    private const int FirstGib = 10;
    private const int GrownGib = 13;

    [Fact(Skip = Needs, SkipUnless = nameof(Has.VirtualMachine), SkipType = typeof(Has))]
    [Step(1)]
    public async Task A_new_node_survives_a_power_cut_right_after_the_rollout()
    {
        const string Installed =
            "find /etc/mysqlha /etc/fstab /etc/systemd/system /opt/mysqlha /etc/apparmor.d/local ! -type d -printf '%p %s %l\\n' | sort";
        await stack.OpenAsync();
        var told = await stack.UpAsync(FirstGib);
        Assert.DoesNotContain("cannot open", told, StringComparison.Ordinal);
        var files = await stack.RunAsync(Installed);

        stack.Machine.CutPower();
        stack.Machine.SetSize(stack.DataVolume, GrownGib);
        await stack.Machine.SwitchOnAsync();

        Assert.Equal(files.Split('\n'), (await stack.RunAsync(Installed)).Split('\n'));
        await using var client = await stack.ConnectAsync();
        await client.ExecuteAsync("CREATE DATABASE shop");
        await client.ExecuteAsync("CREATE TABLE shop.orders (id INT PRIMARY KEY)");
        await WriteAsync(client);
    }

    [Fact(Skip = Needs, SkipUnless = nameof(Has.VirtualMachine), SkipType = typeof(Has))]
    [Step(2)]
    public async Task Cloud_init_named_the_machine_and_grew_its_root_and_each_volume_is_in_its_place()
    {
        Assert.Equal("node1", await stack.RunAsync("hostname"));
        Assert.True(await GibAsync("/") > 7);
        var disks = await stack.RunAsync("""
            for place in /var/lib/mysqlha /var/lib/mysqlha-scratch; do lsblk -rno TRAN,FSTYPE,SERIAL "$(findmnt -no SOURCE $place)"; done
            """);
        Assert.Matches($@"\Anvme ext4 vol{stack.DataVolume[4..]}\nnvme ext4 vol\w+\z", disks);
    }

    [Fact(Skip = Needs, SkipUnless = nameof(Has.VirtualMachine), SkipType = typeof(Has))]
    [Step(3)]
    public async Task Only_agent_and_guard_are_protected_when_memory_runs_out()
    {
        var scores = await stack.RunAsync($"""
            for pid in {Mysqld} $(pgrep -f 'mysqlha proxy') $(systemctl show -P MainPID mysqlha mysqlha-guard); do
                cat /proc/$pid/oom_score_adj
            done
            """);
        Assert.Equal("0\n0\n-600\n-900", scores);
        Assert.Equal($"{64 << 20}", await stack.RunAsync("cat /sys/fs/cgroup/mysqlha-guard.service/memory.min"));
    }

    [Fact(Skip = Needs, SkipUnless = nameof(Has.VirtualMachine), SkipType = typeof(Has))]
    [Step(4)]
    public async Task A_backup_is_made_and_proved_under_the_distributions_AppArmor_profile()
    {
        Assert.Equal("/usr/sbin/mysqld (enforce)", await stack.RunAsync($"cat /proc/{Mysqld}/attr/apparmor/current"));
        _ = await stack.RunAsync("""
            mysqlha backup now --queue
            mysqlha backup verify --queue --no-wait
            until mysqlha backup list | grep ': [1-9][0-9]* tables are equal'; do sleep 5; done
            """);
    }

    [Fact(Skip = Needs, SkipUnless = nameof(Has.VirtualMachine), SkipType = typeof(Has))]
    [Step(5)]
    public async Task The_mounted_ext4_grows_under_writes_and_all_local_AppArmor_rules_stay()
    {
        const string Unchanged = $"echo {Mysqld}; cat /etc/apparmor.d/local/usr.sbin.mysqld";
        var before = await stack.RunAsync(Unchanged);
        Assert.InRange(await GibAsync("/var/lib/mysqlha"), FirstGib - 1, FirstGib);
        await using var client = await stack.ConnectAsync();

        var up = stack.UpAsync(GrownGib);
        while (!await up.EndsWithinAsync(TimeSpan.FromMilliseconds(1000)))
        {
            await WriteAsync(client);
        }

        _ = await up;
        Assert.InRange(await GibAsync("/var/lib/mysqlha"), GrownGib - 1, GrownGib);
        Assert.Equal(before, await stack.RunAsync(Unchanged));
        Assert.Contains("/srv/of-the-administrator/", before, StringComparison.Ordinal);
    }

    [Fact(Skip = Needs, SkipUnless = nameof(Has.VirtualMachine), SkipType = typeof(Has))]
    [Step(6)]
    public async Task Without_AppArmor_SQL_can_neither_write_outside_nor_read_beside_the_keys()
    {
        // Only the agent's account may name files. Each pair of statements differs only in the folder.
        var results = await stack.RunAsync("""
            printf /usr/sbin/mysqld >/sys/kernel/security/apparmor/.remove
            cd /var/lib/mysqlha/run
            read -r user MYSQL_PWD < <(sed -nE "s/^ALTER USER '([^']+)'.* BY '([^']+)'.*/\1 \2/p" start.sql)
            export MYSQL_PWD
            try() { mysql --no-defaults -S mysql.sock -u "$user" -e "$1" 2>&1 </dev/null && echo done || true; }
            for folder in /var/tmp "$PWD"; do
                try "SET GLOBAL general_log_file = '$folder/probe.log'; SET GLOBAL general_log = ON; SET GLOBAL general_log = OFF"
            done
            for folder in /etc/mysqlha /etc/ssl; do
                install -m 0644 tls/ca.pem "$folder/probe.pem"
                try "SET sql_log_bin = 0; SET GLOBAL ssl_ca = '$folder/probe.pem'; ALTER INSTANCE RELOAD TLS"
            done
            """);
        TestContext.Current.TestOutputHelper?.WriteLine(results);
        Assert.Matches(@"\AERROR .*Permission denied.*\ndone\nERROR .*Permission denied.*\ndone\z", results);
    }

    [Fact(Skip = Needs, SkipUnless = nameof(Has.VirtualMachine), SkipType = typeof(Has))]
    [Step(7)]
    public async Task Old_names_of_time_zones_are_known()
    {
        _ = await stack.RunAsync("mysqlha wait --timeout 300");
        await using var client = await stack.ConnectAsync();
        var time = await client.RowAsync("SELECT HOUR(CONVERT_TZ('2026-01-15 12:00:00', 'CET', 'US/Eastern')) AS hour");
        Assert.Equal("6", time.Text("hour"));
    }

    [Fact(Skip = Needs, SkipUnless = nameof(Has.VirtualMachine), SkipType = typeof(Has))]
    [Step(8)]
    public async Task A_reboot_by_the_agent_unmounts_the_volumes_and_the_node_returns()
    {
        var boot = await stack.RunAsync(BootId);
        _ = await stack.RunAsync("systemd-run mysqlha reboot --rolling --all --interrupt-writes");
        await stack.Machine.UntilBootedAsync(times: 2);

        Assert.NotEqual(boot, await stack.RunAsync(BootId));
        Assert.DoesNotContain("Failed unmounting", stack.Machine.Console, StringComparison.Ordinal);
        await HasAllRowsAsync();
    }

    [Fact(Skip = Needs, SkipUnless = nameof(Has.VirtualMachine), SkipType = typeof(Has))]
    [Step(9)]
    public async Task A_power_cut_under_writes_loses_no_acknowledged_row()
    {
        await using var client = await stack.ConnectAsync();
        var enough = stack.Rows + 50;
        var writing = Task.Run(async () =>
        {
            while (client.State == System.Data.ConnectionState.Open)
            {
                await WriteAsync(client);
            }
        });
        await Eventually.HoldsAsync($"{enough} rows are written", () => stack.Rows >= enough, VirtualMachine.Patience.TotalSeconds);

        stack.Machine.CutPower();
        _ = await Assert.ThrowsAnyAsync<DbException>(() => writing);
        await stack.Machine.SwitchOnAsync();

        await HasAllRowsAsync();
    }

    public async ValueTask DisposeAsync()
    {
        if (TestContext.Current.TestState?.Result == TestResult.Failed)
        {
            TestContext.Current.TestOutputHelper?.WriteLine(await stack.DiagnoseAsync());
        }
    }

    /// <summary>REPLACE, because a commit without an answer may have happened.</summary>
    private async Task WriteAsync(DbConnection client)
    {
        await client.ExecuteAsync($"REPLACE INTO shop.orders VALUES ({stack.Rows + 1})");
        stack.Rows++;
    }

    private async Task HasAllRowsAsync()
    {
        await using var client = await stack.ConnectAsync();
        await WriteAsync(client);
        Assert.Equal(stack.Rows, (await client.RowAsync("SELECT COUNT(*) AS n FROM shop.orders")).Number("n"));
    }

    private async Task<double> GibAsync(string place) =>
        double.Parse(await stack.RunAsync($"findmnt -bno SIZE {place}"), CultureInfo.InvariantCulture) / (1 << 30);
}
