using MySqlHa.Infra.Plan;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Infra.Stacks;

/// <summary>What a machine's scripts do to session proxies. Their paths lead into a folder, and copies of bash are the programs.</summary>
public sealed class ProxyOnMachineTests
{
    /// <summary>'start PROGRAM proxy ...' runs the file 'proxy', which needs a moment to end after SIGTERM.</summary>
    private const string Functions = """
        trap 'kill -KILL $(jobs -p)' EXIT
        exec 2>/dev/null
        mkfifo ready
        echo 'trap "${ON_TERM-sleep 0.2; exit 0}" TERM; echo >ready; while :; do sleep 0.1; done' >proxy
        start() { [ -e "$1" ] || cp "$BASH" "$1"; "$@" >/dev/null & read -r <ready; }
        state() { if grep -qsa . "/proc/$1/cmdline"; then echo runs; else wait "$1"; echo "$?"; fi; }
        """;

    [Theory(Skip = "needs Linux", SkipUnless = nameof(Has.Linux), SkipType = typeof(Has))]
    [InlineData("", "137 0 0 runs")]
    [InlineData("--only-mysqld", "137 runs runs runs")]
    public async Task The_fence_kills_mysqld_and_waits_for_the_nodes_proxies_except_in_a_rollout(string option, string states) =>
        Assert.Equal(states, await RunAsync($"""
            start ./mysqld proxy "--datadir=$PWD/data/mysql"; server=$!
            start ./mysqlha proxy --data "$PWD/data"; old=$!
            start ./mysqlha proxy --data "$PWD/data"; new=$!
            start ./mysqlha proxy --data "$PWD/data2"; other=$!
            sh fence {option}
            wait $server; echo $?
            for pid in $old $new $other; do state $pid; done
            """));

    [Fact(Skip = "needs Linux", SkipUnless = nameof(Has.Linux), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task The_fence_kills_a_proxy_that_does_not_end() =>
        Assert.Equal("137", await RunAsync("""ON_TERM= start ./mysqlha proxy --data "$PWD/data"; sh fence; state $!"""));

    [Fact(Skip = "needs Linux", SkipUnless = nameof(Has.Linux), SkipType = typeof(Has))]
    public async Task A_rollout_keeps_the_version_of_a_running_proxy() => Assert.Equal("1 3 4 5", await RunAsync("""
        mkdir -p opt/versions/{0..5} etc/releases
        ln -s versions/1 opt/current
        start opt/current/mysqlha proxy
        ln -sfn versions/5 opt/current
        for n in {0..5}; do touch -d "@$n" "opt/versions/$n"; done
        VERSION=5 RELEASE=r bash -Eeuo pipefail -c '. ./rollout; prune' && ls opt/versions
        """));

    private static async Task<string> RunAsync(string script)
    {
        using var folder = new TemporaryDirectory();
        void Write(string name, string text) => File.WriteAllText(folder.File(name), text
            .Replace(Paths.Data, folder.File("data"), StringComparison.Ordinal)
            .Replace("/opt/mysqlha", folder.File("opt"), StringComparison.Ordinal)
            .Replace("/etc/mysqlha", folder.File("etc"), StringComparison.Ordinal));

        Write("fence", Packaging.DebianFiles.Text("fence"));
        Write("rollout", Shell.Script("common") + Shell.Script("rollout"));
        var (_, output) = await LocalShell.RunAsync("-s", $"cd {Shell.Quoted(folder.Path)} || exit\n{Functions}\n{script}\n");
        return output.Trim().Replace('\n', ' ');
    }
}
