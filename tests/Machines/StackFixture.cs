using System.Data.Common;
using System.Formats.Tar;
using System.IO.Compression;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using MySqlHa.Connections;
using MySqlHa.Machines.Commands;
using MySqlHa.Machines.Engine;
using MySqlHa.Machines.Hosts;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Machines;

/// <summary>One stack on machines, shared by a test class, with its own folder and a non-default network.</summary>
public sealed class StackFixture : IAsyncLifetime
{
    /// <summary>Between two questions to a machine.</summary>
    internal static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    private readonly string _home = Directory.CreateTempSubdirectory("mha-stack-").FullName;
    private IPNetwork _network;
    private string? _package;

    public StackFixture() => Place = new MachinePlace(Path.Combine(_home, "machines"));

    public MachinePlace Place { get; }

    /// <summary>The machines' network.</summary>
    public IPNetwork Network => _network;

    public StateFile State => new(Place.StateFile);

    public IReadOnlyList<Machine> Machines => Machine.All(Place);

    public string AgentArchive => (string)State.Resources.First(r => r.Name == "node1-agent").Inputs["source"]!["asset:path"]!;

    public async ValueTask InitializeAsync()
    {
        ThreadPool.SetMinThreads(64, 64); // the driver blocks a thread for each server that hangs
        _network = Has.Machines ? await MachineNetwork.FreeAsync() : default;
    }

    public async ValueTask DisposeAsync()
    {
        if (Has.Machines)
        {
            await CleanUp.AllAsync(Place);
        }

        Directory.Delete(_home, recursive: true);
    }

    /// <summary>Runs an up or a preview, and returns its result and output.</summary>
    internal async Task<(bool Good, string Told)> UpAsync(
        IReadOnlyDictionary<string, string>? configuration = null, IReadOnlyDictionary<string, MachineFault>? faults = null,
        bool preview = false)
    {
        var given = new Dictionary<string, string>(configuration ?? new Dictionary<string, string>())
        {
            ["network"] = _network.ToString(),
            ["clientsFrom"] = $"""["{MachineNetwork.Gateway(_network)}/32"]""",
        };
        _ = given.TryAdd("waitSeconds", "90");

        // The full tier has built an agent already. In any other run the stack builds its agent from the sources.
        if (Environment.GetEnvironmentVariable("HA_TEST_TIER") == Tier.Full)
        {
            _ = given.TryAdd("agentArchive", _package ??= await AgentPackage.OfStackAsync(_home));
        }

        var (exit, told) = await ActAsync(actions => actions.UpAsync(
            new UpRequest(given, faults ?? new Dictionary<string, MachineFault>()), preview, default));
        return (exit == 0, told);
    }

    internal async Task<(int Exit, string Told)> ActAsync(Func<MachineActions, Task<int>> work)
    {
        var told = new StringWriter();
        var exit = await work(new MachineActions(Place, told));
        return (exit, told.ToString());
    }

    internal string Output(string name)
    {
        var value = State.Outputs[name];
        return (string)(value is JsonObject secret ? secret["secret"] : value)!;
    }

    /// <summary>Finds a machine by its private or public address.</summary>
    internal Machine At(string address) => Machines.Single(m => m.Record.Address == address || m.PublicAddress == address);

    /// <summary>The machine that the outputs name as the leader.</summary>
    internal Machine Leader() => At(Output("leaderIp"));

    internal Machine Named(string name) => Machines.Single(m => m.Record.Name == name);

    /// <summary>Waits until a node says that it follows.</summary>
    internal static Task FollowsAsync(Machine machine, double within) => Eventually.ReadAsync(
        $"{machine.Record.Name} follows",
        () => NodeRole.AskAsync(machine.Record.Address, default),
        role => role == NodeRole.Follower,
        within,
        every: Pause);

    /// <summary>Waits until this many nodes vote.</summary>
    internal async Task VoteAsync(int count, double within)
    {
        using var http = new HttpClient { Timeout = TimeSpan.FromSeconds(5) };
        _ = await Eventually.ReadAsync($"{count} nodes vote", CountAsync, voters => voters == count, within, Pause);

        async Task<int> CountAsync()
        {
            var census = JsonNode.Parse(await http.GetStringAsync(new Uri(Output("censusUrl"))))!;
            var members = census["census_groups"]!.AsObject().Single().Value!["population"]!.AsObject();
            return members.Count(member => (bool)member.Value!["voter"]!);
        }
    }

    /// <summary>
    /// Asserts that the internet reaches no port, that only the token in pageUrl shows more than the census, and that the machines have
    /// the host keys of knownHosts, which are not those of their user data.
    /// </summary>
    internal async Task AssertClosedAsync()
    {
        var known = Output("knownHosts").Split('\n');
        Assert.Equal(Machines.Count, known.Length);
        foreach (var line in known)
        {
            var served = (await Shell.MustAsync("ssh-keyscan", line.Split(' ')[0])).Split('\n', StringSplitOptions.RemoveEmptyEntries);
            Assert.Contains(line, served);
            Assert.DoesNotContain(Machines, machine => machine.Record.UserData.Contains(line.Split(' ')[2], StringComparison.Ordinal));
        }

        var rules = State.Resources.Where(r => r.Type == "aws:ec2/securityGroup:SecurityGroup").Select(r => r.Inputs["ingress"]);
        Assert.Contains("/32", string.Concat(rules), StringComparison.Ordinal);
        Assert.DoesNotContain("/0\"", string.Concat(rules), StringComparison.Ordinal);

        var link = new Uri(Output("pageUrl"));
        using var authority = X509Certificate2.CreateFromPem(Output("caCertificate"));
        var trust = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        _ = trust.CustomTrustStore.Add(authority);
        using var http = new HttpClient(new SocketsHttpHandler { SslOptions = { CertificateChainPolicy = trust } }) { BaseAddress = link };
        async Task<HttpStatusCode> AskAsync(HttpMethod method, string path)
        {
            using var request = new HttpRequestMessage(method, path);
            using var response = await http.SendAsync(request);
            return response.StatusCode;
        }

        Assert.Equal(HttpStatusCode.OK, await AskAsync(HttpMethod.Get, "/census"));
        Assert.Equal(HttpStatusCode.Unauthorized, await AskAsync(HttpMethod.Get, "/v1/audit"));
        http.DefaultRequestHeaders.Authorization = new("Bearer", link.Fragment["#token=".Length..]);
        Assert.Equal(HttpStatusCode.OK, await AskAsync(HttpMethod.Get, "/v1/audit"));
        Assert.Equal(HttpStatusCode.Forbidden, await AskAsync(HttpMethod.Delete, "/v1/switchover"));
    }

    /// <summary>Runs a command on a machine as the stack's own steps do.</summary>
    internal async Task<ShellResult> SshAsync(Machine machine, string command, string? stdin = null)
    {
        // In a stack of 0.6.0, the step reach keeps the former host key until it runs again.
        var step = State.Resources.LastOrDefault(r => r.Name == $"{machine.Record.Name}-prepare")
            ?? State.Resources.First(r => r.Name == $"{machine.Record.Name}-reach");
        using var ssh = await SshConnection.DialAsync(step.Inputs["connection"]!.AsObject(), default);
        return await ssh.RunAsync(command, null, stdin, null, default);
    }

    internal async Task<string> ExecAsync(Machine machine, string command)
    {
        var result = await SshAsync(machine, command);
        Assert.True(result.Good, $"{machine.Record.Name}: {command}: {result.Out}{result.Error}");
        return result.Out.Trim();
    }

    /// <summary>The pid and start time of each node's agent and mysqld.</summary>
    internal async Task<string> ProcessesAsync()
    {
        const string Each =
            "for p in /proc/[0-9]*; do case $(cat $p/comm) in mysqlha | mysqld) cut -d ' ' -f 1,2,22 $p/stat ;; esac; done 2>/dev/null"
            + " | sort";
        var nodes = await Task.WhenAll(Machines.Select(async m => (m.Record.Name, Processes: await ExecAsync(m, Each))));
        Assert.All(nodes, node => Assert.Contains("(mysqld)", node.Processes, StringComparison.Ordinal));
        return string.Join('\n', nodes);
    }

    internal async Task<DbConnection> ConnectAsync(string address, double within = 20)
    {
        var connection = MysqlDriver.Remote(address, 3306, Output("clientUser"), Output("adminPassword"));
        var opening = MysqlDriver.OpenAsync(connection);
        await opening.WaitAsync(TimeSpan.FromSeconds(within));
        return connection;
    }

    /// <summary>Connects to the leader in the stack's outputs. If that fails, throws with diagnostics of every node.</summary>
    internal async Task<DbConnection> ConnectToLeaderAsync()
    {
        try
        {
            return await ConnectAsync(Output("leaderIp"));
        }
        catch (Exception e) when (e is DbException or TimeoutException)
        {
            var nodes = await Task.WhenAll(Machines.Select(DiagnoseAsync));
            throw new InvalidOperationException($"leaderIp is {Output("leaderIp")}: {e.Message}\n{string.Join('\n', nodes)}", e);
        }
    }

    /// <summary>
    /// Connects to the current leader, which may have changed since the stack's last run. Retries, because no node leads for a moment while
    /// the acknowledging nodes change.
    /// </summary>
    internal async Task<DbConnection> ConnectToLiveLeaderAsync()
    {
        var leader = await Eventually.ReadAsync(
            "a node leads", FindLeaderAsync, found => found is not null, seconds: 30, every: TimeSpan.FromMilliseconds(200),
            explain: DiagnoseAllAsync);
        return await ConnectAsync(leader!.Record.Address);

        async Task<string> DiagnoseAllAsync() => string.Join('\n', await Task.WhenAll(Machines.Select(DiagnoseAsync)));
    }

    /// <summary>Asks each node once; null: none says that it leads.</summary>
    internal async Task<Machine?> FindLeaderAsync()
    {
        foreach (var machine in Machines)
        {
            if (await NodeRole.AskAsync(machine.Record.Address, default) == NodeRole.Leader)
            {
                return machine;
            }
        }

        return null;
    }

    /// <summary>Repacks the agent with an extra file. The version is a hash of the content, so it changes.</summary>
    internal string AnotherVersion()
    {
        var whole = Path.Combine(_home, "another");
        _ = new ProgramCall("dpkg-deb", "--extract", AgentArchive, whole).Run();

        var folder = Path.Combine(whole, "usr", "lib", "mysqlha");
        File.WriteAllText(Path.Combine(folder, "another-version"), Guid.NewGuid().ToString());
        var archive = Path.Combine(_home, "another.tar.gz");
        using var zip = new GZipStream(File.Create(archive), CompressionLevel.Fastest);
        TarFile.CreateFromDirectory(folder, zip, includeBaseDirectory: false);
        return archive;
    }

    /// <summary>Adds the journals to the output of a test that has failed, because they are deleted with the machines.</summary>
    internal async ValueTask ExplainFailureAsync()
    {
        if (TestContext.Current.TestState?.Result == TestResult.Failed)
        {
            var nodes = await Task.WhenAll(Machines.Select(DiagnoseAsync));
            TestContext.Current.TestOutputHelper?.WriteLine(string.Join('\n', nodes));
        }
    }

    private async Task<string> DiagnoseAsync(Machine machine)
    {
        const string Words = "date; sudo mysqlha history | tail -n 5; sudo journalctl --no-pager -o short-iso-precise -u 'mysqlha*' -n 150";
        var role = await NodeRole.AskAsync(machine.Record.Address, default);
        try
        {
            var words = await SshAsync(machine, Words);
            return $"{machine.Record.Name} ({machine.Record.Address}): {role}\n{words.Out}{words.Error}";
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            return $"{machine.Record.Name} ({machine.Record.Address}): {role}; no ssh: {e.Message}";
        }
    }
}
