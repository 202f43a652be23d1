using MySqlHa.Infra.Build;
using Xunit;

namespace MySqlHa.Tests.Infra.Stacks;

public sealed class AgentBuildTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mysqlha-build-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void A_build_removes_the_folders_of_killed_builds_but_not_of_running_ones()
    {
        var left = _folder.CreateSubdirectory("0123abcd");
        File.WriteAllText(Path.Combine(left.FullName, "half"), "x");
        using (var one = WorkFolder.Below(_folder.FullName))
        {
            File.WriteAllText(Path.Combine(one.Path, "mine"), "x");
            Assert.False(Directory.Exists(left.FullName));
            using var other = WorkFolder.Below(_folder.FullName);
            Assert.True(File.Exists(Path.Combine(one.Path, "mine")));
            Assert.NotEqual(one.Path, other.Path);
        }

        Assert.Empty(_folder.EnumerateFileSystemInfos());
    }
}
