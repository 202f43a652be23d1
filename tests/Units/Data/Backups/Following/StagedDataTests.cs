using MySqlHa.Model;
using MySqlHa.Supervision;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Backups.Following;

public sealed class StagedDataTests : IDisposable
{
    private static readonly GtidSet CopyMark = GtidSet.Of(PrimaryLog.Source, 1);
    private static readonly GtidSet OtherMark = GtidSet.Of(PrimaryLog.Source, 2);
    private readonly TemporaryDirectory _directory = new();

    public StagedDataTests()
    {
        Fill(Data, "old");
        Fill(Staged.Folder, "new");
    }

    private string Data => _directory.File("mysql");

    /// <summary>Each step gets a new instance, as after a restart of the agent.</summary>
    private StagedData Staged => new(Data);

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void Each_step_can_be_repeated()
    {
        Staged.Complete(CopyMark, "cluster", "node");
        Staged.Complete(CopyMark, "cluster", "node");
        Assert.True(Staged.Has(CopyMark));
        Assert.Equal("old", RowsIn(Data));

        Staged.Install(CopyMark);
        Staged.Install(CopyMark);
        Assert.Equal("new", RowsIn(Data));
        Assert.Equal("old", RowsIn(Staged.Folder));

        Staged.Delete();
        Staged.Delete();
        Staged.Install(CopyMark);
        Assert.Equal("new", RowsIn(Data));
        Assert.Equal(("cluster", "node"), DataDirectory.OwnerOf(Data));
        Assert.False(Directory.Exists(Staged.Folder));
    }

    [Fact]
    public void A_second_copy_replaces_the_first_once()
    {
        Staged.Complete(CopyMark, "cluster", "node");
        Staged.Install(CopyMark);
        Staged.Delete();
        Fill(Staged.Folder, "newer");
        Staged.Complete(OtherMark, "cluster", "node");

        Staged.Install(OtherMark);
        Staged.Install(OtherMark);

        Assert.Equal("newer", RowsIn(Data));
    }

    [Fact]
    public void The_data_stays_if_the_copy_is_incomplete_or_another_one_or_deleted()
    {
        AssertNotInstalled(CopyMark);

        Staged.Complete(CopyMark, "cluster", "node");
        AssertNotInstalled(OtherMark);

        Staged.Delete();
        AssertNotInstalled(CopyMark);
    }

    private static void Fill(string folder, string rows) =>
        File.WriteAllText(Path.Combine(Directory.CreateDirectory(folder).FullName, "ibdata1"), rows);

    private static string RowsIn(string folder) => File.ReadAllText(Path.Combine(folder, "ibdata1"));

    private void AssertNotInstalled(GtidSet mark)
    {
        _ = Assert.Throws<IOException>(() => Staged.Install(mark));
        Assert.Equal("old", RowsIn(Data));
    }
}
