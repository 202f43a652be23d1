using MySqlHa.Model;
using MySqlHa.Supervision;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Supervision;

[Trait(Tier.Name, Tier.Full)]
public sealed class DataInUseTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    private const string Refusal = "a mysqld runs on";

    [Fact]
    public async Task The_files_of_a_running_server_are_not_deleted_cut_or_exchanged()
    {
        await using var node = await TestNode.StartAsync(template, 1);
        var data = node.Options.DataDirectory;
        var uuid = DataDirectory.ServerUuid(data);
        var log = BinlogRewind.LastLog(data, out _)!;
        var mark = GtidSet.Of(uuid!, 1);
        var staged = new StagedData(data);
        _ = Directory.CreateDirectory(staged.Folder);
        staged.Complete(mark, "cluster", "node");

        AssertRefused(() => DataDirectory.ForgetReplacedData(data));
        AssertRefused(() => BinlogRewind.Cut(data, log, new BinlogTail(mark, 0, 0, 0, null), "an archive"));
        AssertRefused(() => staged.Install(mark));
        DataDirectory.MarkIncomplete(data);
        var again = await Assert.ThrowsAsync<SupervisionException>(
            () => MysqldProcess.InitialiseAsync(node.Options, "", TestNode.Within(30)));
        Assert.Contains(Refusal, again.Message, StringComparison.Ordinal);
        Assert.Equal(uuid, DataDirectory.ServerUuid(data));
        Assert.NotNull(BinlogFile.ReadBefore(log));

        // A program that only reads the data is no obstacle.
        await node.KillAsync();
        await using var reader = File.OpenRead(Path.Combine(data, "ibdata1"));
        DataDirectory.ForgetReplacedData(data);
        staged.Install(mark);
    }

    private static void AssertRefused(Action change) =>
        Assert.Contains(Refusal, Assert.Throws<IOException>(change).Message, StringComparison.Ordinal);
}
