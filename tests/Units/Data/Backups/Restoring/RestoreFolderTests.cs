using MySqlHa.Backups;
using MySqlHa.Linux;
using Xunit;

namespace MySqlHa.Tests.Units.Backups.Restoring;

public sealed class RestoreFolderTests : IDisposable
{
    private readonly DirectoryInfo _home = Directory.CreateTempSubdirectory("mha-restore-");

    public void Dispose() => _home.Delete(recursive: true);

    [Fact]
    public void Nothing_is_moved_beside_data_that_has_appeared_during_the_restore()
    {
        var data = Path.Combine(_home.FullName, "mysql");
        var other = Path.Combine(data, "ibdata1");
        using (var folder = RestoreFolder.Take(data))
        {
            _ = Directory.CreateDirectory(Path.Combine(folder.Data, "shop"));
            File.WriteAllText(Path.Combine(folder.Data, "ibdata1"), "restored");
            File.WriteAllText(other, "another server's");

            Assert.Contains(other, Assert.Throws<RestoreFailedException>(folder.Finish).Message, StringComparison.Ordinal);
        }

        Assert.Equal("another server's", File.ReadAllText(other));
        Assert.False(Directory.Exists(Path.Combine(data, "shop")));
        File.Delete(other);
        Assert.True(RestoreRun.CanResume(data));
    }

    [Fact]
    public void A_link_is_not_taken_for_the_remains_of_a_restore()
    {
        var data = _home.CreateSubdirectory("mysql").FullName;
        var elsewhere = _home.CreateSubdirectory("elsewhere").FullName;
        _ = Directory.CreateSymbolicLink(Path.Combine(data, ".restoring"), elsewhere);

        _ = Assert.Throws<RestoreRefusedException>(() => RestoreFolder.Take(data));

        Assert.Empty(Directory.GetFileSystemEntries(elsewhere));
    }

    /// <summary>An agent that runs as another user could not start a server on root's files.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Files_restored_by_root_belong_to_the_owner_of_the_enclosing_folder(bool exists)
    {
        var owner = FileOwner.Of(_home.FullName)!.Value;
        var data = Path.Combine(_home.FullName, "lib", "mysql");
        if (Environment.IsPrivilegedProcess)
        {
            owner = new FileOwner(65534, 65533);
            owner.ApplyTo(exists ? Directory.CreateDirectory(data).FullName : _home.FullName);
        }

        using (var folder = RestoreFolder.Take(data))
        {
            _ = Directory.CreateDirectory(Path.Combine(folder.Data, "shop"));
            File.WriteAllText(Path.Combine(folder.Data, "shop", "orders.ibd"), "rows");
            File.WriteAllText(Path.Combine(folder.Data, "ibdata1"), "");
            folder.Finish();
        }

        Assert.All(
            [data, .. Directory.GetFileSystemEntries(data, "*", SearchOption.AllDirectories)],
            path => Assert.Equal((path, owner), (path, FileOwner.Of(path)!.Value)));
    }
}
