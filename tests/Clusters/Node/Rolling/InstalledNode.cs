using System.Diagnostics;
using System.Text.Json;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Rolling;

/// <summary>
/// A node laid out as on a real machine: several versions side by side, a link to the active one, and services for agent and guard. It runs
/// commands exactly as the documentation shows them.
/// </summary>
internal sealed class InstalledNode
{
    private static readonly string DotnetRoot =
        Path.GetFullPath(Path.Combine(Path.GetDirectoryName(typeof(object).Assembly.Location)!, "../../.."));

    private readonly string _opt;
    private Process? _guard;

    /// <param name="versions">Each version's name and the folder of its program. The first is in use.</param>
    public InstalledNode(string home, int last, IReadOnlyList<int> all, params (string Name, string Folder)[] versions)
    {
        Agent = new AgentNode(home, last, all.Except([last]), released: true);
        Configure();
        _opt = Path.Combine(Agent.Directory, "opt");
        _ = Directory.CreateDirectory(Path.Combine(_opt, "versions"));
        _ = Directory.CreateDirectory(Path.Combine(_opt, "bin"));
        foreach (var (name, folder) in versions)
        {
            _ = File.CreateSymbolicLink(Path.Combine(_opt, "versions", name), folder);
        }

        _ = File.CreateSymbolicLink(Path.Combine(_opt, "current"), $"versions/{versions[0].Name}");
        _ = File.CreateSymbolicLink(Path.Combine(_opt, "bin/mysqlha"), "../current/mysqlha");
    }

    public AgentNode Agent { get; }

    /// <summary>The command that runs the program in a release's folder.</summary>
    public static string[] CommandIn(string folder) => ["env", $"DOTNET_ROOT={DotnetRoot}", Path.Combine(folder, "mysqlha")];

    public void Configure(params string[] lines) => Agent.Configure(["guard: service", .. lines]);

    /// <summary>Starts guard and agent, as at boot.</summary>
    public void Start()
    {
        // Use the resolved path, as the kernel shows it for a service, so that changing the link does not affect running processes.
        var version = new DirectoryInfo(Path.Combine(_opt, "current")).ResolveLinkTarget(returnFinalTarget: true)!;
        var program = Path.Combine(version.FullName, "mysqlha");
        _ = Directory.CreateDirectory(Agent.Data);
        var start = new ProcessStartInfo("/bin/sh", ["-c", "exec \"$@\" >/dev/null 2>&1", "sh", program, "guard", "--data", Agent.Data]);
        start.Environment["DOTNET_ROOT"] = DotnetRoot;
        _guard = Process.Start(start)!;
        Agent.Program = CommandIn(version.FullName);
        Agent.Start();
    }

    /// <summary>The version string that an installed agent reports.</summary>
    public async Task<string> VersionOfAsync(string name) => (await TypeAsync($"/opt/mysqlha/versions/{name}/mysqlha --version")).Trim();

    /// <summary>Runs an operator's command line on this node, asserts that it succeeds, and returns its output.</summary>
    public async Task<string> TypeAsync(string line)
    {
        if (line == "systemctl stop mysqlha mysqlha-fence")
        {
            await Agent.StopAsync();
            await FenceAsync();
            return "";
        }

        if (line == "systemctl restart mysqlha-guard mysqlha")
        {
            await StopAsync();
            var lost = StateFiles.FindLosses(Agent.Data);
            Assert.True(lost.Count == 0, $"{Agent.Host}: {string.Join("; ", lost)}");
            Start();
            return "";
        }

        var (exit, output, errors) = await TryAsync(line);
        if (exit != 0)
        {
            Assert.Fail($"{Agent.Host}: '{line}' ended with {exit}: {errors}{output}\n{Agent.Printed}");
        }

        return output;
    }

    public Task<(int Exit, string Output, string Errors)> TryAsync(string line) =>
        new ProgramCall("/bin/sh", "-c", line.Replace("/opt/mysqlha", _opt, StringComparison.Ordinal))
        {
            Folder = Agent.Directory, // where its agent.yaml is
            Variables = { ["DOTNET_ROOT"] = DotnetRoot, ["PATH"] = $"{_opt}/bin:{Environment.GetEnvironmentVariable("PATH")}" },
        }.TryAsync();

    /// <summary>Identifies the running mysqld by its pid and start time.</summary>
    public async Task<string> MysqldAsync()
    {
        var pid = await Agent.UntilAsync(
            "it reports its mysqld", async () => (await SelfAsync()).GetProperty("mysqldPid").GetInt32(), pid => pid > 0, within: 60);
        return $"{pid} since {(await File.ReadAllTextAsync($"/proc/{pid}/stat")).Split(") ")[1].Split(' ')[19]}";
    }

    public async Task<JsonElement> SelfAsync() => (await Agent.ViewAsync()).GetProperty("members").EnumerateArray()
        .Single(m => m.GetProperty("address").GetProperty("host").GetString() == Agent.Host);

    public async Task StopAsync()
    {
        if (Agent.IsRunning)
        {
            await Agent.StopAsync();
        }

        await EndGuardAsync();
    }

    public async Task EndGuardAsync()
    {
        if (_guard is { HasExited: false })
        {
            _guard.Kill();
            await _guard.WaitForExitAsync();
        }

        _guard?.Dispose();
        _guard = null;
    }

    /// <summary>What the unit mysqlha-fence does when it stops. The guard may have killed mysqld already.</summary>
    private Task FenceAsync()
    {
        List<LiveProcess> ours = [.. LiveProcess.All().Where(p => p.IsMysqldBelow(Agent.Data) || p.IsProxyOf(Agent.Data))];
        ours.ForEach(process => Signal.Send(process, process.IsProxyOf(Agent.Data) ? Signal.Terminate : Signal.Kill));
        return ClusterNode.UntilEndedAsync(ours);
    }
}
