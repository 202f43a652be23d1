using System.IO.Compression;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Infra.Stacks;

/// <summary>The repository's build files with the NuGet feeds and the SDK that a user may have.</summary>
[Trait(Tier.Name, Tier.Full)]
public sealed class PackageFeedTests : IDisposable
{
    private readonly TemporaryDirectory _clone = new();

    public PackageFeedTests()
    {
        _ = Directory.CreateDirectory(_clone.File("infra/Feed"));
        _ = Directory.CreateDirectory(_clone.File("feed"));
        foreach (var file in new[] { "Directory.Build.props", "Directory.Packages.props", "infra/Feed/Feed.proj" })
        {
            File.Copy(Path.Combine(Repository.Root, file), _clone.File(file));
        }
    }

    public void Dispose() => _clone.Dispose();

    [Fact]
    public async Task A_second_feed_stops_no_build_and_a_warning_stops_only_that_of_the_tests()
    {
        UseFeeds("https://127.0.0.1:1/public/index.json", "https://127.0.0.1:1/company/index.json");
        File.WriteAllText(_clone.File("infra/program.csproj"), """<Project Sdk="Microsoft.NET.Sdk" />""");
        File.WriteAllText(_clone.File("infra/Program.cs"), "#warning new in a later SDK\n");

        var (exit, output) = await DotnetAsync("build", "infra", "-p:TreatWarningsAsErrors=true");
        Assert.True(exit != 0 && output.Contains("error CS1030", StringComparison.Ordinal), output);

        (exit, output) = await DotnetAsync("build", "infra");
        Assert.True(exit == 0 && !output.Contains("NU1507", StringComparison.Ordinal), output);
    }

    [Theory]
    [InlineData(null, null, "double")]
    [InlineData("3.114.0", "7.999.0", null)]
    [InlineData("3.999.0", "7.0.0", null)]
    [InlineData("3.999.0", "7.999.0", "sdk")]
    public async Task A_feed_with_other_versions_of_Pulumi_is_an_error_and_selects_no_double(string? sdk, string? aws, string? expected)
    {
        UseFeeds(_clone.File("feed"));
        if (sdk is not null && aws is not null)
        {
            Offer("Pulumi", sdk);
            Offer("Pulumi.Aws", aws);
            Offer("Pulumi.Command", "1.999.0");
        }

        var choice = _clone.File("choice.txt");
        var (exit, output) = await DotnetAsync("msbuild", "infra/Feed/Feed.proj", "-t:Probe", $"-p:PulumiChoice={choice}");

        Assert.Equal(expected, File.Exists(choice) ? File.ReadAllText(choice).Trim() : null);
        Assert.True(exit == 0 == (expected is not null), output);
        Assert.Equal(expected is null, output.Contains("have Pulumi, but not all of Pulumi 3.", StringComparison.Ordinal));
    }

    private void Offer(string id, string version)
    {
        using var package = ZipFile.Open(_clone.File($"feed/{id}.{version}.nupkg"), ZipArchiveMode.Create);
        using var manifest = new StreamWriter(package.CreateEntry($"{id}.nuspec").Open());
        manifest.Write($"<package><metadata><id>{id}</id><version>{version}</version></metadata></package>");
    }

    private void UseFeeds(params string[] feeds) => File.WriteAllText(_clone.File("NuGet.config"), $"""
        <configuration>
          <packageSources><clear />{string.Concat(feeds.Select((feed, n) => $"<add key='feed{n}' value='{feed}' />"))}</packageSources>
          <packageSourceMapping><clear /></packageSourceMapping>
        </configuration>
        """);

    private async Task<(int Exit, string Output)> DotnetAsync(params string[] words)
    {
        var (exit, output, errors) = await new ProgramCall("dotnet", words)
        {
            Folder = _clone.Path,
            Variables =
            {
                ["TreatWarningsAsErrors"] = null,
                ["NuGetAudit"] = "false",
                ["NUGET_PACKAGES"] = _clone.File("packages"),
                ["UseSharedCompilation"] = "false",
                ["DOTNET_CLI_USE_MSBUILD_SERVER"] = "false",
                ["MSBUILDDISABLENODEREUSE"] = "1",
            },
        }.TryAsync();
        return (exit, output + errors);
    }
}
