using MySqlHa.Tests.Fixtures.Cli;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Contracts.Documents;

/// <summary>The reference is what the code generates. UPDATE_APPROVED=1 rewrites it; review the diff.</summary>
[Collection(CommandLineRun.Collection)]
public sealed class GeneratedPageTests
{
    private const string Rewrite = $"UPDATE_APPROVED=1 ./test {nameof(GeneratedPageTests)}";

    private static string[] Pages => Directory.GetFiles(Path.Combine(Repository.Root, "docs", "reference"), "*.md");

    [Fact]
    public void No_page_is_stale() => Assert.All(Pages, page =>
    {
        var written = File.ReadAllText(page);
        var generated = ReferenceGenerator.Fill(written);
        if (written != generated && Environment.GetEnvironmentVariable("UPDATE_APPROVED") == "1")
        {
            File.WriteAllText(page, generated);
        }

        Assert.True(File.ReadAllText(page) == generated, $"{Path.GetFileName(page)} differs from the code: run {Rewrite}");
    });

    [Fact]
    public void Each_generated_part_is_on_one_page() => Assert.Equal(
        ReferenceGenerator.Parts.Keys.Order(StringComparer.Ordinal),
        Pages.Select(File.ReadAllText).SelectMany(ReferenceGenerator.PartsIn).Order(StringComparer.Ordinal));

    [Fact]
    public void A_stale_part_is_replaced_and_the_text_around_it_is_kept()
    {
        var page = ReferenceGenerator.Fill("before\n<!-- generated: exit codes -->\nstale\n<!-- end -->\nafter");

        Assert.Matches(@"(?s)^before\n.*\| 0 \| Done \|.*\nafter$", page);
        Assert.DoesNotContain("stale", page, StringComparison.Ordinal);
    }
}
