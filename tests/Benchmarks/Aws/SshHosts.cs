using MySqlHa.Machines.Hosts;
using MySqlHa.Tests.Fixtures.ServerHarness;

namespace MySqlHa.Tests.Benchmarks;

/// <summary>
/// Three machines as the benchmark's hosts. A node's files are prepared here, and copied to the same path there at each start. Only
/// processes whose arguments name that folder are ever killed.
/// </summary>
internal sealed class SshHosts(string home) : BenchmarkNetwork
{
    public override string Agent => Path.Combine(home, "agent", "mysqlha");

    public static async Task<BenchmarkNetwork> StartAsync(string home)
    {
        var hosts = new SshHosts(home);
        _ = await Shell.MustAsync("cp", "-aT", Path.GetDirectoryName(BenchmarkPlan.Agent)!, Path.GetDirectoryName(hosts.Agent)!);
        var version = await Shell.MustAsync(MysqldOnThisMachine.Mysqld, "--no-defaults", "--version");
        foreach (var node in Numbers)
        {
            if (await hosts.RunAsync(node, MysqldOnThisMachine.Mysqld, "--no-defaults", "--version") is var found && found != version)
            {
                throw new IOException($"{Address(node)} has {found.Trim()}; install the MySQL of this machine: {version.Trim()}");
            }
        }

        await Task.WhenAll(Numbers.Select(node => hosts.SendAsync(node, Path.GetDirectoryName(hosts.Agent)!)));
        return hosts;
    }

    public override async Task SendAsync(int node, params string[] paths) => _ = await Shell.MustAsync(
        "bash", "-o", "pipefail", "-c",
        $"{Line(["tar", "-Pczf", "-", .. paths])} | {Line(On(node, ["tar", "--no-same-owner", "-Pxzf", "-"]))}");

    public override Task KillMysqldAsync(int node) => KillAsync(node, "[-]-datadir=");

    /// <summary>Also deletes the node's data, because the next start copies it again.</summary>
    public override async Task KillAllAsync(int node)
    {
        await KillAsync(node, "[ =]");
        _ = await RunAsync(node, "sh", "-c", "rm -rf \"$0\"/*/\"$1\"", home, Host(node));
    }

    public override Task HealAsync(int node) => Task.CompletedTask;

    protected override async Task DownAsync()
    {
        foreach (var node in Numbers)
        {
            await KillAllAsync(node);
            _ = await RunAsync(node, "rm", "-rf", home);
        }
    }

    protected override string[] On(int node, string[] program) =>
        ["ssh", "-o", "BatchMode=yes", "-o", "ConnectTimeout=10", "--", BenchmarkPlan.Machines[node - 1], Line(program)];

    private static string Line(string[] words) =>
        string.Join(' ', words.Select(word => $"'{word.Replace("'", "'\\''", StringComparison.Ordinal)}'"));

    /// <summary>An agent starts its mysqld again, so all processes are killed until none is left; a mysqld alone is killed once.</summary>
    private async Task KillAsync(int node, string before) => _ = await RunAsync(
        node, "sh", "-c", "while pkill -KILL -f -- \"$0$1/[^/]*/$2/\" && [ \"$0\" = '[ =]' ]; do sleep 0.2; done",
        before, home, Host(node));
}
