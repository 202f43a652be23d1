using MySqlHa.Tests.Fixtures.Cli;
using MySqlHa.Tests.Infra.Stacks;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Contracts.Released;

/// <summary>What the newest release showed to programs keeps its meaning, and so do all releases' stored settings and resources.</summary>
internal static class Shown
{
    public static IEnumerable<object[]> By(IEnumerable<Surface> surfaces) =>
        from release in Release.All
        from surface in surfaces
        where release.Keeps(surface.File)
        select new object[] { release.Name, surface.File };

    public static async Task HoldsAsync(string release, string file, IEnumerable<Surface> surfaces) =>
        Repository.None(await surfaces.Single(s => s.File == file).CompareAsync(Release.Named(release)));
}

[Collection(CommandLineRun.Collection)]
public sealed class ShownByCommandsTests
{
    public static IEnumerable<object[]> Files { get; } = Shown.By(Surface.OfCommands);

    [Theory]
    [MemberData(nameof(Files))]
    public Task Nothing_was_removed_or_changed(string release, string file) => Shown.HoldsAsync(release, file, Surface.OfCommands);
}

public sealed class ShownByAgentsTests
{
    public static IEnumerable<object[]> Files { get; } = Shown.By(Surface.OfAgents);

    [Theory]
    [MemberData(nameof(Files))]
    public Task Nothing_was_removed_or_changed(string release, string file) => Shown.HoldsAsync(release, file, Surface.OfAgents);
}

[Collection(PulumiCollection.Name)]
public sealed class ShownByStacksTests
{
    public static IEnumerable<object[]> Files { get; } = Shown.By(Surface.OfStacks);

    [Theory]
    [MemberData(nameof(Files))]
    public Task Nothing_was_removed_or_changed(string release, string file) => Shown.HoldsAsync(release, file, Surface.OfStacks);
}
