using System.Text.RegularExpressions;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Contracts.Conventions;

public sealed partial class WorkflowTests
{
    [Fact]
    public void Actions_are_pinned_and_no_secret_reaches_the_pull_request_of_a_fork()
    {
        var files = Repository.Tracked.Where(f => f.StartsWith(".github/", StringComparison.Ordinal)).ToList();
        Assert.NotEmpty(files);
        foreach (var file in files)
        {
            var text = string.Join('\n', Repository.Lines(file));
            Assert.All(Uses().Matches(text), use => Assert.Matches("^[a-z-]+/[a-z-]+@[0-9a-f]{40} # v", use.Groups[1].Value));
            Assert.DoesNotContain("pull_request_target", text, StringComparison.Ordinal);
            if (text.Contains("secrets.", StringComparison.Ordinal) && text.Contains("pull_request:", StringComparison.Ordinal))
            {
                Assert.Contains("if: github.event.pull_request.head.repo.full_name == github.repository", text, StringComparison.Ordinal);
            }
        }
    }

    [GeneratedRegex(@"uses: (?!\./)(.*)")]
    private static partial Regex Uses();
}
