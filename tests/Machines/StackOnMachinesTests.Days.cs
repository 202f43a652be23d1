using System.Data.Common;
using System.Globalization;
using System.Text.RegularExpressions;
using MySqlHa.Machines.Hosts;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Machines;

/// <summary>Day-two operations, on the same machines.</summary>
public sealed partial class StackOnMachinesTests
{
    /// <summary>
    /// Publishes the machine's MySQL packages under a much higher version, with a mark. This archive replaces the machine's own, so the
    /// installed version is dropped, as Ubuntu drops it. The server still reports its old number.
    /// </summary>
    private const string OfferNewer =
        """
        set -eu
        rm -rf /srv/newer; mkdir /srv/newer; cd /srv/newer
        for deb in /var/cache/apt/archives/mysql-server-core*.deb /var/cache/apt/archives/mysql-client-core*.deb; do
            dpkg-deb -R "$deb" whole
            [ ! -e whole/usr/sbin/mysqld ] || printf newer >>whole/usr/sbin/mysqld
            sed -i -E 's/^(Version: [0-9]+[.][0-9]+[.]).*/\199-1/' whole/DEBIAN/control
            name=$(basename "${deb%%_*}").deb
            dpkg-deb -Znone -b whole "$name" >/dev/null
            { cat whole/DEBIAN/control; echo "Filename: ./$name"; echo "Size: $(stat -c %s "$name")"
              echo "SHA256: $(sha256sum "$name" | cut -d ' ' -f 1)"; echo; } >>Packages
            rm -rf whole
        done
        # From there its unattended upgrades take everything.
        printf 'Origin: Debian\nLabel: Debian\nSuite: testing\nCodename: %s\nDate: %s\nSHA256:\n %s %s Packages\n' \
            "$(lsb_release -sc)" "$(date -Ru)" "$(sha256sum Packages | cut -d ' ' -f 1)" "$(stat -c %s Packages)" >Release
        echo 'deb [trusted=yes] file:/srv/newer ./' >/etc/apt/newer.list
        echo 'Dir::Etc { SourceList "newer.list"; SourceParts "/dev/null"; };' >/etc/apt/apt.conf.d/99newer
        apt-get -q update >/dev/null
        dpkg-query -W -f '${Version}' mysql-server-core
        """;

    private const string Admin = "sudo /usr/local/bin/mysqlha";

    [Fact(Skip = "see tools/machine-root --can", SkipUnless = nameof(Has.Machines), SkipType = typeof(Has))]
    [Step(21)]
    [Trait(Tier.Name, Tier.Full)]
    public async Task A_setting_reaches_all_servers_by_one_command()
    {
        _ = await fixture.ExecAsync(fixture.Machines[1], $"{Admin} config set long_query_time=3.5");
        foreach (var machine in fixture.Machines)
        {
            _ = await Eventually.ReadAsync(
                $"{machine.Record.Name} has the setting", () => ReadAsync(machine, "@@GLOBAL.long_query_time"), time => time == "3.5",
                seconds: 20, every: StackFixture.Pause);
        }

        var refused = await fixture.SshAsync(fixture.Machines[1], $"{Admin} config set max_connections=many");
        Assert.False(refused.Good);
        Assert.Contains("max_connections", refused.Error, StringComparison.Ordinal);
    }

    [Fact(Skip = "see tools/machine-root --can", SkipUnless = nameof(Has.Machines), SkipType = typeof(Has))]
    [Step(22)]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_rolling_restart_and_a_reinit_lose_no_write()
    {
        await using var writer = await RowWriter.StartAsync(fixture);
        var before = await Task.WhenAll(fixture.Machines.Select(StartedAsync));
        _ = await fixture.ExecAsync(fixture.Machines[0], $"{Admin} restart-mysqld --rolling --all");
        var after = await Task.WhenAll(fixture.Machines.Select(StartedAsync));
        Assert.All(before.Zip(after), pair => Assert.NotEqual(pair.First, pair.Second));

        var follower = await FollowerAsync();
        var server = await ReadAsync(follower, "@@server_uuid");
        _ = await fixture.ExecAsync(follower, $"{Admin} reinit {follower.Record.Name} --yes");
        async Task<bool> IsAnewAsync() => await TryReadAsync(follower, "@@server_uuid") is { } now && now != server;
        await Eventually.HoldsAsync($"{follower.Record.Name} is made anew", IsAnewAsync, seconds: 90, every: StackFixture.Pause);
        await StackFixture.FollowsAsync(follower, within: 60);
        await writer.NothingIsLostAsync(atLeast: 100);
    }

    [Fact(Skip = "see tools/machine-root --can", SkipUnless = nameof(Has.Machines), SkipType = typeof(Has))]
    [Step(23)]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task System_updates_leave_mysqld_alone_and_mysqlVersion_is_rolled_out_node_by_node()
    {
        const string Planned = "sudo unattended-upgrade --dry-run --verbose 2>&1";
        var old = "";
        foreach (var machine in fixture.Machines)
        {
            var offered = await fixture.SshAsync(machine, "sudo bash -s", OfferNewer);
            Assert.True(offered.Good, offered.Error);
            old = offered.Out.Trim();
        }

        var series = string.Join('.', old.Split('.')[..2]);
        var newer = $"{series}.99";
        Assert.DoesNotContain("mysql-server-core.deb", await fixture.ExecAsync(fixture.Machines[0], Planned), StringComparison.Ordinal);
        _ = await fixture.ExecAsync(fixture.Machines[0], "sudo apt-mark unhold mysql-server-core");
        Assert.Contains("mysql-server-core.deb", await fixture.ExecAsync(fixture.Machines[0], Planned), StringComparison.Ordinal);
        _ = await fixture.ExecAsync(fixture.Machines[0], "sudo apt-mark hold mysql-server-core");

        var (good, told) = await fixture.UpAsync(new Dictionary<string, string> { ["mysqlVersion"] = "9.99.1" });
        Assert.False(good, told);
        Assert.Contains($"mysqlVersion '9.99.1': {old}", told, StringComparison.Ordinal);

        Assert.DoesNotContain(
            old, await fixture.ExecAsync(fixture.Machines[0], "apt-cache madison mysql-server-core"), StringComparison.Ordinal);
        (good, told) = await fixture.UpAsync(new Dictionary<string, string> { ["mysqlVersion"] = $"{series}.0-0" });
        Assert.True(!good && told.Contains($"this machine has no copy of {series}.0-0", StringComparison.Ordinal), told);

        var leader = await LeaderAsync();
        await using var writer = await RowWriter.StartAsync(fixture);
        foreach (var version in new[] { newer, old })
        {
            (good, told) = await fixture.UpAsync(new Dictionary<string, string> { ["mysqlVersion"] = version });
            Assert.True(good, told);
            Assert.Single(Changes().Matches(told));
            Assert.NotEqual(leader.Record.Name, (await LeaderAsync()).Record.Name);
            Assert.Contains($"node3: running MySQL {await ReadAsync(fixture.Named("node3"), "@@version")}", told, StringComparison.Ordinal);
            await AllRunAsync(version, newer, old);
            leader = await LeaderAsync();
        }

        Assert.StartsWith($"MySQL {newer} is available", fixture.Output("mysqlUpdate"), StringComparison.Ordinal);
        await AnUnfinishedUpgradeIsUndoneAsync(leader, newer, old);
        await writer.NothingIsLostAsync(atLeast: 100);
    }

    /// <summary>Breaks the leader's new program after the check, so the upgrade stops when the other nodes have changed.</summary>
    private async Task AnUnfinishedUpgradeIsUndoneAsync(Machine leader, string version, string former)
    {
        var breaking = fixture.ExecAsync(
            leader,
            $"until {Admin} upgrade --json | grep -q '\"phase\":\"rolling\"'; do sleep 0.5; done;"
            + $" sudo install /usr/bin/false /opt/mysqlha/mysql/{version}/usr/sbin/mysqld");
        var (good, told) = await fixture.UpAsync(new Dictionary<string, string> { ["mysqlVersion"] = version });
        Assert.True(!good && told.Contains($"the mysqld of {leader.Record.Name} does not start", StringComparison.Ordinal), told);
        _ = await breaking;
        Assert.Contains($"/{version}/", await ReadAsync(await LeaderAsync(), "@@plugin_dir"), StringComparison.Ordinal);

        (good, told) = await fixture.UpAsync(new Dictionary<string, string> { ["mysqlVersion"] = former });
        Assert.True(good && told.Contains("undoing an unfinished upgrade", StringComparison.Ordinal), told);
        await AllRunAsync(former, version, former);
    }

    private async Task AllRunAsync(string version, string newer, string old)
    {
        foreach (var machine in fixture.Machines)
        {
            Assert.Equal($"/opt/mysqlha/mysql/{version}/usr/lib/mysql/plugin/", await ReadAsync(machine, "@@plugin_dir"));
            var end = await fixture.ExecAsync(machine, "sudo tail -c 5 /proc/$(sudo cat /var/lib/mysqlha/run/mysqld.pid)/exe");
            Assert.Equal(version == newer, end == "newer");
            Assert.Equal($"{old}\n{newer}", await fixture.ExecAsync(machine, "ls /opt/mysqlha/mysql | sort -V"));
            Assert.StartsWith(
                newer, await fixture.ExecAsync(machine, "dpkg-query -W -f '${Version}' mysql-server-core"), StringComparison.Ordinal);
            Assert.Contains("mysql-server-core", await fixture.ExecAsync(machine, "apt-mark showhold"), StringComparison.Ordinal);
        }
    }

    [GeneratedRegex(@": node\d: upgrading all nodes to /")]
    private static partial Regex Changes();

    private async Task<Machine> LeaderAsync() => await fixture.FindLeaderAsync() ?? throw new InvalidOperationException("no node leads");

    private async Task<Machine> FollowerAsync()
    {
        var leader = await LeaderAsync();
        return fixture.Machines.First(m => m.Record.Id != leader.Record.Id);
    }

    /// <summary>The start time of the machine's mysqld, in kernel ticks.</summary>
    private Task<string> StartedAsync(Machine machine) =>
        fixture.ExecAsync(machine, "cut -d ' ' -f 22 /proc/$(sudo cat /var/lib/mysqlha/run/mysqld.pid)/stat");

    private async Task<string> ReadAsync(Machine machine, string expression)
    {
        await using var connection = await fixture.ConnectAsync(machine.Record.Address);
        await using var command = connection.CreateCommand();
#pragma warning disable CA2100 // the test's own statements
        command.CommandText = $"SELECT {expression}";
#pragma warning restore CA2100
        return Convert.ToString(await command.ExecuteScalarAsync(), CultureInfo.InvariantCulture)!;
    }

    private async Task<string?> TryReadAsync(Machine machine, string expression)
    {
        try
        {
            return await ReadAsync(machine, expression);
        }
        catch (Exception e) when (e is DbException or TimeoutException or IOException)
        {
            return null;
        }
    }
}
