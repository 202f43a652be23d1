using System.Formats.Tar;
using System.IO.Compression;
using MySqlHa.Infra.Build;
using MySqlHa.Packaging;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Infra.Stacks;

/// <summary>An agent in <c>agentArchive</c> that may lack the steps' commands gets the stack's own program beside it.</summary>
public sealed class StackToolTests : IDisposable
{
    private readonly TemporaryDirectory _agent = new();
    private readonly TemporaryDirectory _output = new();

    public StackToolTests() => File.WriteAllText(_agent.File("mysqlha"), "\0GLIBC_2.34\0");

    public void Dispose()
    {
        _agent.Dispose();
        _output.Dispose();
    }

    [Fact]
    public void The_steps_need_the_agent_of_these_sources() => Assert.Equal(Repository.Version, StackTool.Needed.ToString());

    [Theory]
    [InlineData("0.1.0", true)]
    [InlineData("0.3.9", true)]
    [InlineData("0.4.0-g0123456789ab", true)]
    [InlineData("0.5.0", true)]
    [InlineData(null, false)]
    [InlineData("0.100.0", false)]
    public void The_version_is_read_from_a_package_and_from_an_archive(string? version, bool older)
    {
        version ??= Repository.Version;
        Assert.Equal(older, StackTool.MayBeOlder(DebianPackage.Write(_agent.Path, version, "arm64", _output.Path)));
        File.WriteAllText(_agent.File("mysqlha.deps.json"), $$"""{ "libraries": { "Other/0.0.1": {}, "mysqlha/{{version}}": {} } }""");
        Assert.Equal(older, StackTool.MayBeOlder(Archive()));
    }

    [Fact]
    public void A_native_agent_without_a_package_may_be_older() => Assert.True(StackTool.MayBeOlder(Archive()));

    [Fact]
    public void An_old_package_that_is_cut_anywhere_is_not_taken_for_a_new_one()
    {
        var path = DebianPackage.Write(_agent.Path, "0.4.0", "arm64", _output.Path);
        var whole = File.ReadAllBytes(path);
        var random = new Random(1);
        for (var i = 0; i < 100; i++)
        {
            File.WriteAllBytes(path, whole[..random.Next(8, 2000)]);
            Assert.True(StackTool.MayBeOlder(path));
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
