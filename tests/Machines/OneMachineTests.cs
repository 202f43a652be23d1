using System.Globalization;
using MySqlHa.Machines.Hosts;
using MySqlHa.SqlText;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Machines;

/// <summary>A standalone node grows its disk online and then becomes the first of three. The tests run in order and share state.</summary>
[Collection("machines")]
[TestMethodOrderer(typeof(StoryOrder))]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class OneMachineTests(StackFixture fixture) : IClassFixture<StackFixture>
{
    private const string Mysqld =
        "for p in /proc/[0-9]*; do [ \"$(cat $p/comm)\" != mysqld ] || cut -d ' ' -f 1,22 $p/stat; done 2>/dev/null";

    [Fact(Skip = "see tools/machine-root --can", SkipUnless = nameof(Has.Machines), SkipType = typeof(Has))]
    [Step(1)]
    public async Task A_single_node_leads_and_a_second_up_changes_nothing()
    {
        if (!MayGrowExt4())
        {
            await FormatXfsAsync();
        }

        var (good, told) = await fixture.UpAsync(new Dictionary<string, string> { ["nodes"] = "1" });
        Assert.True(good, told);
        var machine = Assert.Single(fixture.Machines);
        Assert.Equal(machine.Record.Id, fixture.Leader().Record.Id);
        Assert.Contains("alone", await fixture.ExecAsync(machine, "sudo mysqlha explain"), StringComparison.Ordinal);
        (good, told) = await fixture.UpAsync();
        Assert.True(good, told);
        Assert.Matches(@"Resources: \d+ unchanged \(", told);
    }

    [Fact(Skip = "see tools/machine-root --can", SkipUnless = nameof(Has.Machines), SkipType = typeof(Has))]
    [Step(2)]
    public async Task The_volume_grows_under_writes_and_shrinking_is_refused_in_a_preview()
    {
        var machine = fixture.Machines.Single();
        var mysqld = await fixture.ExecAsync(machine, Mysqld);
        var before = await SizeAsync();
        await using (var writer = await RowWriter.StartAsync(fixture))
        {
            var (good, told) = await fixture.UpAsync(new Dictionary<string, string> { ["dataGb"] = "13" });
            Assert.True(good, told);
            Assert.Contains($"grew the {Kind} file system to 13 GiB on data volume vol-", told, StringComparison.Ordinal);
            Assert.InRange(await SizeAsync() - before, 2.7 * (1 << 30), 3.3 * (1 << 30));

            var prepare = fixture.State.Resources.Single(r => r.Name == "node1-prepare");
            var again = await fixture.SshAsync(machine, (string)prepare.Inputs["create"]!, (string)prepare.Inputs["stdin"]!);
            Assert.True(again.Good, again.Error);
            Assert.DoesNotContain("grew the", again.Out, StringComparison.Ordinal);
            await writer.NothingIsLostAsync(atLeast: 10);
        }

        Assert.Equal(mysqld, await fixture.ExecAsync(machine, Mysqld));
        foreach (var preview in new[] { true, false })
        {
            var (good, told) = await fixture.UpAsync(new Dictionary<string, string> { ["dataGb"] = "12" }, preview: preview);
            Assert.False(good, told);
            Assert.Matches(@"(?m)^  dataGb '12': mysql\.production-node1-data \(vol-\w+\) has 13 GiB, and an EBS volume can", told);
        }

        async Task<long> SizeAsync() =>
            long.Parse(
                await fixture.ExecAsync(machine, "df --output=size -B 1 /var/lib/mysqlha | tail -n 1"), CultureInfo.InvariantCulture);
    }

    [Fact(Skip = "see tools/machine-root --can", SkipUnless = nameof(Has.Machines), SkipType = typeof(Has))]
    [Step(3)]
    public async Task One_node_grows_to_three_online_but_three_cannot_shrink_to_one()
    {
        var mysqld = await fixture.ExecAsync(fixture.Machines.Single(), Mysqld);
        await using var writer = await RowWriter.StartAsync(fixture);
        var (good, told) = await fixture.UpAsync(new Dictionary<string, string> { ["nodes"] = "3", ["dataGb"] = "13" });
        Assert.True(good, told);
        Assert.Equal(3, fixture.Machines.Count);
        await fixture.VoteAsync(3, within: 60);
        Assert.Equal("node1", fixture.Leader().Record.Name);
        Assert.Equal(mysqld, await fixture.ExecAsync(fixture.Named("node1"), Mysqld));
        foreach (var name in new[] { "node2", "node3" })
        {
            await StackFixture.FollowsAsync(fixture.Named(name), within: 60);
        }

        await writer.NothingIsLostAsync(atLeast: 100);

        (good, told) = await fixture.UpAsync(new Dictionary<string, string> { ["nodes"] = "1" }, preview: true);
        Assert.False(good, told);
        Assert.Contains("and a cluster does not shrink to one node", told, StringComparison.Ordinal);
        (good, told) = await fixture.UpAsync();
        Assert.True(good, told);
        Assert.Matches(@"Resources: \d+ unchanged \(", told);
    }

    private static string Kind => MayGrowExt4() ? "ext4" : "xfs";

    /// <summary>Whether this host may grow a mounted ext4, which needs CAP_SYS_RESOURCE. Growing xfs does not.</summary>
    internal static bool MayGrowExt4()
    {
        const int SysResource = 24;
        var line = File.ReadLines("/proc/self/status").Single(l => l.StartsWith("CapEff:", StringComparison.Ordinal));
        return ((ulong.Parse(line.Split('\t')[1], NumberStyles.HexNumber, CultureInfo.InvariantCulture) >> SysResource) & 1) == 1;
    }

    /// <summary>Reformats a half-prepared machine's volume as xfs, which the stack then keeps.</summary>
    private async Task FormatXfsAsync()
    {
        var faults = new Dictionary<string, MachineFault> { ["node1"] = MachineFault.NoNetwork };
        var (good, told) = await fixture.UpAsync(new Dictionary<string, string> { ["nodes"] = "1" }, faults);
        Assert.False(good, told);
        Assert.Equal(0, (await fixture.ActAsync(actions => actions.HealAsync("node1", default))).Exit);
        var machine = fixture.Machines.Single();
        var made = await fixture.SshAsync(
            machine,
            "sudo apt-get -q update && sudo apt-get -q install -y --no-install-recommends xfsprogs && sudo umount /var/lib/mysqlha"
            + " && sudo sed -i '/mysqlha/d' /etc/fstab && sudo mkfs.xfs -q -f /dev/nvme1n1");
        Assert.True(made.Good, made.Out + made.Error);
    }
}
