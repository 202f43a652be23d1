using System.Collections.Immutable;
using MySqlHa.Infra.Plan;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Infra.Stacks;

/// <summary>A data volume grows with <c>dataGb</c>, and the file system on it with the volume. It never shrinks.</summary>
[Collection(PulumiCollection.Name)]
public sealed class DataVolumeTests
{
    private static readonly ExistingVolume[] Made =
    [
        new("vol-1", "mysql.production-node1-data", 100), new("vol-2", "mysql.production-node2-data", 150),
        new("vol-3", "mysql.production-node3-data", 100), new("vol-9", "somebody's copy", 900),
    ];

    [Theory]
    [InlineData("150")]
    [InlineData("16384")]
    public async Task A_larger_size_is_passed_to_the_volume_and_to_the_machine(string size)
    {
        var run = await StackRun.OfAsync(new Dictionary<string, string> { ["dataGb"] = size }, volumes: Made);
        Assert.All(run.DataVolumes, v => Assert.Equal(double.Parse(size), v.Inputs["size"]));
        Assert.All(
            new[] { 1, 2, 3 },
            n => Assert.Contains($"\nGB='{size}'\n", run.Named($"node{n}-prepare").Text("stdin"), StringComparison.Ordinal));
        Assert.True(run.Named("node2-data").Position < run.Named("node2-prepare").Position);
    }

    [Fact]
    public async Task A_smaller_size_is_refused_in_a_preview_before_anything_is_registered() => Assert.Equal(
        "The configuration cannot be used (1 to fix):\n  dataGb '149': mysql.production-node2-data (vol-2) has 150 GiB, and an EBS "
        + "volume can grow, not shrink: use a whole number from 150 to 16384",
        await StackRun.RefusedAsync(new Dictionary<string, string> { ["dataGb"] = "149" }, new FakeAws { Volumes = Made }));

    [Fact]
    public async Task The_lookup_selects_this_stacks_volumes_that_are_not_being_deleted()
    {
        var run = await StackRun.OfAsync(stack: "blue");
        var (_, args) = Assert.Single(run.Calls, call => call.Token == "aws:ebs/getEbsVolumes:getEbsVolumes");
        Assert.Equal(
            ["status: creating available in-use", "tag:mysqlha:stack: shop/mysql-ha-stack/blue blue"],
            ((ImmutableArray<object>)args["filters"]).Cast<ImmutableDictionary<string, object>>()
                .Select(filter => $"{filter["name"]}: {string.Join(' ', (ImmutableArray<object>)filter["values"])}").Order());
        // The volumes carry the tags that the look-up expects.
        Assert.All(run.DataVolumes, v =>
        {
            Assert.Equal(ExistingVolumes.NameOf(Good.Plan(), v.Name.Split('-')[0]), v.Map("tags")["Name"]);
            Assert.Equal("shop/mysql-ha-stack/blue", v.Map("tags")["mysqlha:stack"]);
        });
    }

    [Fact]
    public async Task A_zone_change_never_replaces_a_data_volume_and_deletion_takes_a_final_snapshot()
    {
        var run = await StackRun.OfAsync();
        Assert.All(run.DataVolumes, volume =>
        {
            Assert.Equal(true, volume.Inputs["finalSnapshot"]);
            Assert.Equal(["availabilityZone", "kmsKeyId", "finalSnapshot"], volume.Options.IgnoreChanges);
            // A volume is created only after the subnets, and before its machine, because later runs find machines by their volumes.
            Assert.All(run.Of("aws:ec2/subnet:Subnet"), subnet => Assert.True(subnet.Position < volume.Position));
            Assert.True(volume.Position < run.Named($"{volume.Name.Split('-')[0]}-machine").Position);
        });
    }

    [Theory(Skip = "needs Linux", SkipUnless = nameof(Has.Linux), SkipType = typeof(Has))]
    [InlineData("ext4", 150, "node2: grew the ext4 file system to 150 GiB on data volume vol-0abc", "resize2fs /dev/nvme1n1")]
    [InlineData("xfs", 150, "node2: grew the xfs file system to 150 GiB on data volume vol-0abc", "xfs_growfs /data")]
    [InlineData("ext4", 200, "node2: grew the ext4 file system to 200 GiB on data volume vol-0abc", "resize2fs /dev/nvme1n1")]
    [InlineData("ext4", 149, "data volume vol-0abc (/dev/nvme1n1) has 149 GiB after 60 s, but dataGb is 150: check the", "")]
    [InlineData(
        "btrfs", 150, "data volume vol-0abc (/dev/nvme1n1) has a file system of type btrfs, but the stack grows only ext4 and xfs", "")]
    public async Task The_file_system_is_grown_with_the_tool_for_its_type(string kind, int gib, string expected, string tool)
    {
        var (code, output) = await GrowAsync(kind, gib);
        Assert.Equal(tool.Length > 0 ? 0 : 1, code);
        Assert.Contains(expected, output, StringComparison.Ordinal);
        Assert.Contains($"[{tool}]", output + "[]", StringComparison.Ordinal);
    }

    [Fact(Skip = "needs Linux", SkipUnless = nameof(Has.Linux), SkipType = typeof(Has))]
    public async Task A_full_size_file_system_prints_nothing_and_a_failed_resize_prints_the_error()
    {
        Assert.Equal((0, "[resize2fs /dev/nvme1n1]\n"), await GrowAsync("ext4", 150, "stat() { echo 7; }"));
        var (code, output) = await GrowAsync("ext4", 150, "resize2fs() { echo resize2fs 1.47; echo 'Read-only file system'; return 1; }");
        Assert.Equal(1, code);
        Assert.EndsWith("could not be grown to 150 GiB: resize2fs 1.47 Read-only file system \n", output, StringComparison.Ordinal);
    }

    /// <summary>Runs the script's grow function on a fake disk that only reports its size.</summary>
    private static Task<(int Code, string Output)> GrowAsync(string kind, int gib, string also = "") => LocalShell.RunAsync(
        "-s",
        $$"""
        NODE=node2 ADDRESS=10.20.1.11 VOLUME=vol-0abc DATA=/data GB=150
        {{Shell.Script("common")}}
        {{Shell.Script("prepare")}}
        findmnt() { case "$2" in SOURCE) echo /dev/nvme1n1 ;; *) echo {{kind}} ;; esac; }
        blockdev() { echo $(({{gib}} << 30)); }
        stat() { [ "$1" = -Lc ] && echo 9999:1 || date +%N; }
        sleep() { :; }
        resize2fs() { echo "[resize2fs $*]" >&3; }
        xfs_growfs() { echo "[xfs_growfs $*]" >&3; }
        {{also}}
        exec 3>&1
        grow
        """);
}
