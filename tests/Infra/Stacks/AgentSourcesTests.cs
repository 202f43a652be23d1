using System.Text;
using MySqlHa.Infra.Build;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Infra.Stacks;

public sealed class AgentSourcesTests : IDisposable
{
    // Documentation and analyzer input, which do not affect the built agent.
    private static readonly string[] NotBuilt = ["agent/Commands/Cli/README.md", "agent/BannedSymbols.txt"];

    // A subset of the sources that is enough to distinguish versions.
    private static readonly string[] SampleFiles =
    [
        "Directory.Build.props", "Directory.Packages.props", "agent/agent.csproj", "agent/Program.cs",
        "agent/Shared/Model/Gtids/GtidSet.cs", "agent/Node/Api/Page/words.js", "agent/Mysql/Administration/ApplicationLeases/election.sql",
    ];

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mysqlha-sources-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void The_sources_are_found_from_where_the_tests_run() => Assert.Equal(Repository.Root, AgentSources.Find()!.Root);

    [Fact]
    public void Exactly_the_tracked_agent_files_are_built()
    {
        string[] shared = ["Directory.Build.props", "Directory.Packages.props"];
        var tracked = Repository.Tracked.Where(f => f.StartsWith("agent/", StringComparison.Ordinal)).Except(NotBuilt).Concat(shared);
        Assert.Equal(tracked.Order(StringComparer.Ordinal), AgentSources.Find()!.Files().Order(StringComparer.Ordinal));
    }

    [Fact]
    public void The_version_depends_only_on_the_sources_and_the_runtime()
    {
        var sources = AgentSources.Find()!;
        var version = sources.Version("linux-x64");
        Assert.Matches("^[0-9a-f]{12}$", version);
        Assert.NotEqual(version, sources.Version("linux-arm64"));
        sources.CopyTo(_folder.FullName);
        Assert.Equal(version, AgentSources.At(_folder.FullName)!.Version("linux-x64"));
    }

    [Theory]
    [InlineData("a clone with core.autocrlf")]
    [InlineData("the letters' case of an earlier name")]
    [InlineData("what ./test writes")]
    [InlineData("what systems and editors leave")]
    public void The_version_is_the_same_on_every_workstation(string difference)
    {
        var sources = Copy();
        var version = sources.Version("linux-x64");
        switch (difference)
        {
            case "a clone with core.autocrlf":
                foreach (var file in sources.Files())
                {
                    Write(file, Encoding.UTF8.GetString(File.ReadAllBytes(PathOf(file))).ReplaceLineEndings("\r\n"));
                }

                break;
            case "the letters' case of an earlier name":
                File.Move(PathOf("agent/Shared/Model/Gtids/GtidSet.cs"), PathOf("agent/Shared/Model/Gtids/gtidSet.cs2"));
                File.Move(PathOf("agent/Shared/Model/Gtids/gtidSet.cs2"), PathOf("agent/Shared/Model/Gtids/gtidSet.cs"));
                break;
            case "what ./test writes":
                Write("agent/obj/project.assets.json", "{}");
                Write("agent/obj/Release/Made.cs", "class Made;");
                Write("agent/bin/Release/mysqlha.dll", "x");
                break;
            default:
                Write("agent/.DS_Store", "x");
                Write("agent/Node/Api/Page/.DS_Store", "x");
                Write("agent/Node/Api/Page/._words.js", "x");
                Write("agent/Node/Api/Page/Thumbs.db", "x");
                Write("agent/.vs/settings.cs", "x");
                Write("agent/Program.cs.orig", "x");
                Write("agent/Program.cs~", "x");
                Write("agent/agent.csproj.user", "x");
                Write("agent/notes.md", "x");
                break;
        }

        Assert.Equal(version, sources.Version("linux-x64"));
    }

    [Theory]
    [InlineData("agent/Program.cs", "//")]
    [InlineData("agent/New.cs", "class New;")]
    [InlineData("agent/Node/Api/Page/words.js", "//")]
    [InlineData("agent/Mysql/Administration/ApplicationLeases/election.sql", "-- ")]
    [InlineData("Directory.Packages.props", "<Project />")]
    public void A_source_change_changes_the_version(string file, string text)
    {
        var sources = Copy();
        var version = sources.Version("linux-x64");
        Write(file, text);
        Assert.NotEqual(version, sources.Version("linux-x64"));
    }

    /// <summary>This lets .NET patches reach the nodes, and keeps two SDKs from building different agents from one commit.</summary>
    [Fact]
    public void The_dotnet_runtime_is_pinned_and_changing_it_changes_the_version()
    {
        var sources = Copy();
        var version = sources.Version("linux-x64");
        Assert.Matches(@"^11\.0\.\d+$", sources.Runtime);
        var project = File.ReadAllText(PathOf("agent/agent.csproj"));
        Write("agent/agent.csproj", project.Replace($">{sources.Runtime}<", ">11.0.999<", StringComparison.Ordinal));
        Assert.Equal("11.0.999", sources.Runtime);
        Assert.NotEqual(version, sources.Version("linux-x64"));
    }

    [Fact]
    public void No_two_tracked_files_differ_only_in_case() =>
        Repository.None(
            from file in Repository.Tracked
            group file by file.ToUpperInvariant() into same
            where same.Count() > 1
            select string.Join(" and ", same));

    private AgentSources Copy()
    {
        foreach (var file in SampleFiles)
        {
            _ = Directory.CreateDirectory(Path.GetDirectoryName(PathOf(file))!);
            File.Copy(Path.Combine(Repository.Root, file), PathOf(file));
        }

        return AgentSources.At(_folder.FullName)!;
    }

    private string PathOf(string file) => Path.Combine(_folder.FullName, file);

    private void Write(string file, string text)
    {
        _ = Directory.CreateDirectory(Path.GetDirectoryName(PathOf(file))!);
        File.WriteAllText(PathOf(file), text);
    }
}
