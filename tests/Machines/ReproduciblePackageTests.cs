using MySqlHa.Machines.Hosts;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Machines;

[Collection("machines")]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class ReproduciblePackageTests
{
    /// <summary>The soak builds for both architectures.</summary>
    [Fact(Skip = "needs root", SkipUnless = nameof(Has.Root), SkipType = typeof(Has))]
    public async Task Two_builds_give_the_same_packages_and_lintian_finds_no_error()
    {
        var architecture = (await Shell.MustAsync("dpkg", "--print-architecture")).Trim();
        var only = Scale.Of<string[]>(nightly: ["--architecture", architecture], soak: []);
        var run = await Shell.RunAsync(Path.Combine(Repository.Root, "tools", "package"), ["--check", "--lint", .. only]);
        Assert.True(run.Good, run.Out + run.Error);
        Assert.Contains($"_{architecture}.deb is the same again", run.Error, StringComparison.Ordinal);
    }
}
