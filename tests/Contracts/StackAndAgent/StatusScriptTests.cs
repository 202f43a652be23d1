using System.Diagnostics;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Fixtures.Cli;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Contracts.StackAndAgent;

/// <summary>The stack's scripts read what <c>mysqlha</c> really prints with <c>--json</c>.</summary>
[Collection(CommandLineRun.Collection)]
public sealed class StatusScriptTests
{
    /// <summary>The script removes unknown members from the cluster, so it must read all member names.</summary>
    [Theory]
    [InlineData(MemberStanding.Voter, "db1\ndb2\ndb3\n")]
    [InlineData(MemberStanding.Learner, "db1\ndb2\ndb3\n")]
    [InlineData(MemberStanding.Leaving, "db1\ndb2\ndb3\n")]
    [InlineData(MemberStanding.Removed, "db1\ndb2\n")]
    [InlineData(MemberStanding.Stranger, "db1\ndb2\n")]
    public async Task The_script_reads_exactly_the_member_names(MemberStanding standing, string names) => Assert.Equal(
        names,
        await RunAsync(
            "members.sh", "here() { cat; }; members", "status",
            With(m => m with { Standing = m.Name == "db3" ? standing : MemberStanding.Voter })));

    /// <summary>The status can be read once. After it, no member loads a cache.</summary>
    [Theory]
    [InlineData(true, 60, "sleep\nswitchover\n")]
    [InlineData(true, 0, "switchover\n")]
    [InlineData(false, 60, "switchover\n")]
    public async Task A_rollout_waits_for_a_loading_cache_before_the_switchover(bool loads, int waitSeconds, string calls) => Assert.Equal(
        calls,
        await RunAsync(
            "rollout.sh",
            $$"""
            exec 3>&1
            agent() { case $1 in status) cat ;; role) echo follower ;; *) echo "$1" >&3 ;; esac; }
            sleep() { echo sleep; }
            say() { :; }
            mysqlha=agent SEEDS=10.0.0.2 WAIT={{waitSeconds}} hand_over
            cat >/dev/null
            """,
            "status",
            With(m => m with { LoadsCache = loads && m.Name == "db3" })));

    [Theory]
    [InlineData("8.4.11+1", "/opt/mysqlha/mysql/8.4.11+1", UpgradePhase.Rolling, false)]
    [InlineData("8.4.11", "/opt/mysqlha/mysql/8.4.11", UpgradePhase.Returning, true)]
    [InlineData("8.4.1", "/opt/mysqlha/mysql/8.4.11", UpgradePhase.Rolling, true)]
    [InlineData("8.4.10", "/opt/mysqlha/mysql/8.4.11", UpgradePhase.Checking, true)]
    [InlineData("8.4.10", "/opt/mysqlha/mysql/8.4.11", UpgradePhase.Finished, false)]
    [InlineData("", "/opt/mysqlha/mysql/8.4.11", UpgradePhase.Rolling, true)]
    [InlineData("", "/opt/by-hand", UpgradePhase.Rolling, false)]
    public async Task A_rollout_undoes_only_the_stacks_unfinished_upgrade_to_another_version(
        string wanted, string folder, UpgradePhase phase, bool undoes) => Assert.Equal(
        undoes ? "--back\n" : "",
        await RunAsync(
            "upgrading.sh",
            $$"""
            here() { cat; }
            upgrade() { echo "$@"; }
            say() { :; }
            beside=/opt/mysqlha/mysql program=/usr/sbin/mysqld MYSQL='{{wanted}}' undo_unwanted_upgrade
            """,
            "upgrade",
            SampleCluster.SeenByFollower with
            {
                Upgrade = new UpgradeView(1, default, phase, $"{folder}/usr/sbin/mysqld", "8.4.10", "8.4.11", null, "", null, [], []),
            }));

    private static ClusterView With(Func<MemberView, MemberView> change) =>
        SampleCluster.SeenByFollower with { Members = [.. SampleCluster.SeenByFollower.Members.Select(change)] };

    /// <summary>Runs commands of a script with the JSON of the agent's command as their input, and returns their output.</summary>
    private static async Task<string> RunAsync(string script, string commands, string agentCommand, ClusterView view)
    {
        await using var api = await RunningApi.StartAsync(view);
        var status = "";
        // Retry: the command times out after seconds, and a busy machine may take longer to answer.
        for (var clock = Stopwatch.StartNew(); status.Length == 0 && clock.Elapsed < TimeSpan.FromMinutes(2);)
        {
            status = (await CommandLineRun.AgainstAsync(api, agentCommand, "--json")).Output;
        }

        var path = Path.Combine(Repository.Root, "infra/Cluster/Plan/Scripts", script);
        var start = new ProcessStartInfo("bash", ["-c", $". \"$0\"; {commands}", path])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        using var shell = Process.Start(start)!;
        await shell.StandardInput.WriteAsync(status);
        shell.StandardInput.Close();
        var output = await shell.StandardOutput.ReadToEndAsync();
        await shell.WaitForExitAsync();
        Assert.Equal(0, shell.ExitCode);
        return output;
    }
}
