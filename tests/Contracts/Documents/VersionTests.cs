using System.Text.RegularExpressions;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Contracts.Documents;

/// <summary>Files that the documents have people download or build are those of the version that the agent has.</summary>
public sealed partial class VersionTests
{
    [Fact]
    public void Documents_name_the_files_of_this_version()
    {
        var pages = Repository.Tracked.Where(f => f.EndsWith(".md", StringComparison.Ordinal))
            .Where(f => f == "README.md" || f.StartsWith("docs/", StringComparison.Ordinal)).ToList();
        var named = pages.SelectMany(page => FileName().Matches(File.ReadAllText(Path.Combine(Repository.Root, page)))
            .Select(m => (Page: page, Version: m.Groups[1].Value))).ToList();
        Assert.NotEmpty(named);
        Repository.None(named.Where(n => n.Version != Repository.Version)
            .Select(n => $"{n.Page} names a file of {n.Version}, not of {Repository.Version}"));
    }

    [GeneratedRegex(@"(?:mysqlha(?:-image)?[._-]|versions/|download/v)(\d+\.\d+\.\d+)")]
    private static partial Regex FileName();
}
