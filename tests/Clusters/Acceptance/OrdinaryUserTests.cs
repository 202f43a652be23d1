using System.Diagnostics;
using MySqlHa.Tests.Fixtures.Acceptance;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Acceptance;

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
        var start = new ProcessStartInfo("/bin/sh") { WorkingDirectory = Repository.Root };
        string[] words = ["-c", "./sandbox --help >/dev/null && exec tests/as-user --quick 2>&1"];
        Array.ForEach(words, start.ArgumentList.Add);
        _ = start.Environment.Remove(TestedAgent.Variable);
        start.RedirectStandardOutput = true;
        using var run = Process.Start(start)!;
        var output = await run.StandardOutput.ReadToEndAsync().WaitAsync(TimeSpan.FromMinutes(10));
        await run.WaitForExitAsync();
        Assert.True(run.ExitCode == 0, output);
        Assert.Matches(@"[1-9]\d* passed, 0 failed\n$", output);
    }
}
