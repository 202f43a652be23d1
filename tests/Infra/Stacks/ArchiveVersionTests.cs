using System.Formats.Tar;
using System.IO.Compression;
using MySqlHa.Infra.Build;
using MySqlHa.Infra.Plan;
using MySqlHa.Packaging;
using MySqlHa.Tests.Support;
using Pulumi;
using Xunit;

namespace MySqlHa.Tests.Infra.Stacks;

/// <summary>An agent in <c>agentArchive</c> that is too old is refused before anything is created.</summary>
public sealed class ArchiveVersionTests : IDisposable
{
    private readonly TemporaryDirectory _agent = new();
    private readonly TemporaryDirectory _output = new();

    public ArchiveVersionTests() => File.WriteAllText(_agent.File("mysqlha"), "\0GLIBC_2.34\0");

    public void Dispose()
    {
        _agent.Dispose();
        _output.Dispose();
    }

    [Fact]
    public void The_oldest_agent_is_the_newest_release() => Assert.StartsWith(
        $"{Release.OldestAgent} ", Repository.Lines("tests/Clusters/Node/Rolling/releases")[^1], StringComparison.Ordinal);

    [Theory]
    [InlineData("0.1.0", true)]
    [InlineData("0.3.9", true)]
    [InlineData("0.4.0-g0123456789ab", true)]
    [InlineData("0.5.0", true)]
    [InlineData("0.6.0", false)]
    [InlineData("0.100.0", false)]
    public void The_version_is_read_from_a_package_and_from_an_archive(string version, bool older)
    {
        var package = DebianPackage.Write(_agent.Path, version, "arm64", _output.Path);
        File.WriteAllText(_agent.File("mysqlha.deps.json"), $$"""{ "libraries": { "Other/0.0.1": {}, "mysqlha/{{version}}": {} } }""");
        foreach (var file in new[] { package, Archive() })
        {
            Assert.Equal(Version.Parse(version.Split('-')[0]), ArchiveVersion.Of(file));
            var refusal = Record.Exception(() => AgentBuild.Of(Good.Settings(("agentArchive", file))));
            Assert.Equal(older, refusal is RunException && refusal.Message.Contains("needs 0.6.0 or newer", StringComparison.Ordinal));
        }
    }

    [Fact]
    public void A_native_agent_without_a_package_names_no_version() => Assert.Null(ArchiveVersion.Of(Archive()));

    [Fact]
    public void A_package_that_is_cut_anywhere_gets_no_other_version()
    {
        var path = DebianPackage.Write(_agent.Path, "0.4.0", "arm64", _output.Path);
        var whole = File.ReadAllBytes(path);
        var random = new Random(1);
        for (var i = 0; i < 100; i++)
        {
            File.WriteAllBytes(path, whole[..random.Next(8, 2000)]);
            Assert.True(ArchiveVersion.Of(path) is null or { Major: 0, Minor: 4, Build: 0 });
        }
    }

    private string Archive()
    {
        var path = _output.File("agent.tar.gz");
        using var zip = new GZipStream(File.Create(path), CompressionLevel.Fastest);
        TarFile.CreateFromDirectory(_agent.Path, zip, includeBaseDirectory: false);
        return path;
    }
}
