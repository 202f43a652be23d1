using System.Text.Json;
using MySqlHa.Failover;
using MySqlHa.Linux;
using MySqlHa.Runtime;
using MySqlHa.Sandbox;
using MySqlHa.Supervision;
using MySqlHa.Tests.Infra.Stacks;
using MySqlHa.Tests.Support;
using MySqlHa.Transport;
using Xunit;

namespace MySqlHa.Tests.Contracts.Released;

/// <summary>The current agent must read everything that a node of each release left on its disk.</summary>
[Collection(PulumiCollection.Name)]
public sealed class StoredTests
{
    public static IEnumerable<object[]> Releases { get; } = Release.All.Select(r => new object[] { r.Name });

    public static TheoryData<string> SinceFormat4 => [.. Release.All.Select(r => r.Name).SkipWhile(name => name != "0.5.0")];

    [Theory]
    [MemberData(nameof(SinceFormat4))]
    public void Data_that_a_release_left_with_one_flush_needs_a_replay(string name)
    {
        using var copy = Copy(name, MakeSamplesOfFormat4.ReplayFolder);
        using var note = new ReplayNote(copy.Path);
        Assert.True(note.Exists);
        Assert.True(note.BlocksStart);

        note.Remove();
        Assert.Equal(MakeSamplesOfFormat4.UuidFileText, File.ReadAllText(copy.File("auto.cnf")));
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public void A_log_with_a_snapshot_and_a_torn_tail_is_read_as_its_release_read_it(string name)
    {
        using var copy = Copy(name, RaftLogSample.Folder);
        Assert.Equal(Release.Named(name).Lines(RaftLogSample.Facts), RaftLogSample.Of(copy.Path));
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public void A_real_log_leads_to_the_same_state(string name)
    {
        using var copy = Copy(name, RealRun.Node);
        var state = JsonSerializer.SerializeToUtf8Bytes(
            RealRun.StateOf(System.IO.Path.Combine(copy.Path, "state/raft")), FailoverJson.Default.ClusterState);
        var then = File.ReadAllBytes(Release.Named(name).PathOf(RealRun.State));
        var known = JsonDrift.Walk(JsonDrift.Split(then).Json, new HashSet<string>()).Select(p => p.Place).ToHashSet();
        Repository.None(new JsonDrift(known, new HashSet<string>()).Between(then, state));
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public void The_small_files_of_a_node_keep_their_meaning(string name)
    {
        using var copy = Copy(name, RealRun.Node);
        string Of(string file) => System.IO.Path.Combine(copy.Path, file);
        string Text(string file) => File.ReadAllText(Of(file)).Trim();

        Assert.Equal(Text("state/node-id"), NodeIdentity.LoadOrMake(Of("state/node-id")).Hex);
        var local = DurableFile.ReadChecked(Of("state/local.json"))!;
        var sample = new Sample("local.json", local, new HashSet<string>());
        Assert.Empty(FormatTests.Drifts(name, Format.Of("stored/local-record.txt"), [sample]));
        using (var announced = new AnnouncedFile(Of("state/announced")))
        {
            Assert.Equal(long.Parse(Text("state/announced"), System.Globalization.CultureInfo.InvariantCulture), announced.Index);
            Assert.True(announced.Index > 0);
        }

        var keys = RingKeys.Load(Of("ring.key"));
        Assert.Equal(File.ReadAllText(Of("ring.key")), keys.ToFileText());
        Assert.NotNull(ClientAccount.Parse(File.ReadAllLines(Of("client.cnf"))));
        Assert.NotNull(ClientAccount.Parse(File.ReadAllLines(Of("election.cnf"))));
        Assert.Equal(DataDirectoryState.OurData, DataDirectory.Inspect(Of("mysql")));
        Assert.Equal(Text("state/node-id"), DataDirectory.OwnerOf(Of("mysql")).Node);
        var cluster = JsonSerializer.Deserialize(local, FailoverJson.Default.LocalRecord)!.ClusterId;
        Assert.Equal(cluster, DataDirectory.OwnerOf(Of("mysql")).Cluster);
    }

    /// <summary>Run files are valid for one boot only, but an upgraded agent reads those that its predecessor just wrote.</summary>
    [Theory]
    [MemberData(nameof(Releases))]
    public void The_run_files_of_a_release_are_read_within_the_same_boot(string name)
    {
        using var copy = Copy(name, RunFiles.Folder);
        Assert.Equal((RunFiles.Order, RunFiles.Sign, RunFiles.Order.FenceAt), RunFiles.Read(copy.Path));
        using var real = Copy(name, $"{RealRun.Node}/run");
        var (order, sign, _) = RunFiles.Read(real.Path);
        Assert.Matches($"^order {order!.At.Micros} mysqld {order.Mysqld.Pid} {order.Mysqld.StartTime} ", Text("guard.order"));
        Assert.Matches($@"^sign {sign!.At.Micros} guard \d+ \d+ holds {sign.Held.Pid} {sign.Held.StartTime} ", Text("guard.sign"));

        string Text(string file) => File.ReadAllText(real.File(file));
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task The_engine_state_of_a_release_needs_no_changes_for_the_same_program(string name)
    {
        using var folder = new TemporaryDirectory();
        var state = System.IO.Path.Combine(folder.Path, "state.json");
        File.Copy(Release.Named(name).PathOf(EngineState.File), state);
        Assert.Contains("Resources: 2 unchanged", await EngineState.UpAsync(state), StringComparison.Ordinal);
    }

    private static TemporaryDirectory Copy(string release, string folder)
    {
        var (copy, from) = (new TemporaryDirectory(), Release.Named(release).PathOf(folder));
        foreach (var file in Directory.EnumerateFiles(from, "*", SearchOption.AllDirectories))
        {
            var to = System.IO.Path.Combine(copy.Path, System.IO.Path.GetRelativePath(from, file));
            _ = Directory.CreateDirectory(System.IO.Path.GetDirectoryName(to)!);
            File.Copy(file, to);
            File.SetUnixFileMode(to, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }

        return copy;
    }
}
