using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Sandbox;

/// <summary>
/// Runs the README's commands as a non-root user, with this build, to find problems that root does not have.
/// </summary>
[Trait(Tier.Name, Tier.Nightly)]
[Trait(Lane.Name, Lane.Host)]
public sealed class OrdinaryUserTests
{
    [Fact(Skip = "needs root", SkipUnless = nameof(Has.Root), SkipType = typeof(Has))]
    public async Task The_sandbox_and_the_tests_run_without_root_from_an_unpacked_archive()
    {
        var output = await new ProgramCall("/bin/sh", "-c", "./sandbox --help >/dev/null && exec tests/as-user --quick 2>&1")
        {
            Folder = Repository.Root,
            Variables = { [TestedAgent.Variable] = null },
            Within = TimeSpan.FromMinutes(10),
        }.RunAsync();
        Assert.Matches(@"[1-9]\d* passed, 0 failed\n$", output);
    }
}
