using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Contracts.Conventions;

public sealed class RepositoryTests
{
    [Fact]
    public void Without_git_the_same_files_are_found()
    {
        var found = Repository.FromFolder(Repository.Root).ToHashSet();
        Repository.None(Repository.Tracked.Where(file => !found.Contains(file)));
        Repository.None(found.Where(file => file.Split('/').Intersect(["obj", ".tools", ".git"]).Any()));
    }
}
