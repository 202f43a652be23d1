using System.Diagnostics;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Fixtures.Cli;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Contracts.StackAndAgent;

/// <summary>The stack's script removes unknown members from the cluster, so it must read all member names.</summary>
[Collection(CommandLineRun.Collection)]
public sealed class MembersScriptTests
{
    [Theory]
    [InlineData(MemberStanding.Voter, "db1\ndb2\ndb3\n")]
    [InlineData(MemberStanding.Learner, "db1\ndb2\ndb3\n")]
    [InlineData(MemberStanding.Leaving, "db1\ndb2\ndb3\n")]
    [InlineData(MemberStanding.Removed, "db1\ndb2\n")]
    [InlineData(MemberStanding.Stranger, "db1\ndb2\n")]
    public async Task The_script_reads_exactly_the_member_names(MemberStanding standing, string names)
    {
        var view = SampleCluster.SeenByFollower;
        await using var api = await RunningApi.StartAsync(
            view with
            {
                Members = [.. view.Members.Select(m => m with { Standing = m.Name == "db3" ? standing : MemberStanding.Voter })],
            });
        var status = "";
        // Retry: the command times out after seconds, and a busy machine may take longer to answer.
        for (var clock = Stopwatch.StartNew(); status.Length == 0 && clock.Elapsed < TimeSpan.FromMinutes(2);)
        {
            status = (await CommandLineRun.AgainstAsync(api, "status", "--json")).Output;
        }

        var script = Path.Combine(Repository.Root, "infra/Cluster/Plan/Scripts/members.sh");
        var start = new ProcessStartInfo("bash", ["-c", ". \"$0\"; here() { cat; }; members", script])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        using var shell = Process.Start(start)!;
        await shell.StandardInput.WriteAsync(status);
        shell.StandardInput.Close();
        Assert.Equal(names, await shell.StandardOutput.ReadToEndAsync());
        await shell.WaitForExitAsync();
        Assert.Equal(0, shell.ExitCode);
    }
}
