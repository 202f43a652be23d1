using System.Data.Common;
using System.Text.Json.Nodes;
using MySqlHa.Connections;
using MySqlHa.Infra;
using MySqlHa.Machines.Engine;
using MySqlHa.Machines.Hosts;
using MySqlHa.Tests.Fixtures.Backups;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Machines.Virtual;

/// <summary>The stack's program with one node on a <see cref="VirtualMachine"/>, and a bucket for its backups.</summary>
public sealed class VirtualStack : IDisposable
{
    private readonly TemporaryDirectory _home = new();
    private readonly S3Server _bucket = new();
    private VirtualMachine? _machine;
    private string _package = "";

    internal VirtualMachine Machine => _machine ?? throw new InvalidOperationException("there is no machine: run the whole class");

    /// <summary>Rows 1 to this one were acknowledged.</summary>
    internal int Rows { get; set; }

    internal string DataVolume => State.Resources.Single(r => r.Name == "node1-data").Id;

    private StateFile State => new(_home.File("state.json"));

    public void Dispose()
    {
        _machine?.Dispose();
        _bucket.Dispose();
        _home.Dispose();
    }

    /// <summary>Called by the first test, because all tests are skipped if the machine's disk cannot be made.</summary>
    internal async Task OpenAsync()
    {
        _package = TestedAgent.Packaged is null
            ? await AgentPackage.OfStackAsync(_home.Path)
            : await AgentPackage.MakeAsync(Repository.Version, _home.Path);
        await _bucket.InitializeAsync();
        _machine = new VirtualMachine(_home.Path, Programs.VirtualMachine!);
    }

    /// <summary>Returns the run's output.</summary>
    internal async Task<string> UpAsync(int dataGb)
    {
        var configuration = new Dictionary<string, string>
        {
            ["aws:region"] = "eu-central-1",
            ["architecture"] = "x64",
            ["instanceType"] = "t3.medium",
            ["nodes"] = "1",
            ["timing"] = "wan",
            ["network"] = VirtualMachine.Network,
            ["dataGb"] = $"{dataGb}",
            ["agentArchive"] = _package,
            ["backup"] = $$"""
                {"to": "s3://{{S3Server.Bucket}}/mysql", "endpoint": "http://{{VirtualMachine.Gateway}}:{{_bucket.Address.Port}}",
                "credentials": "/etc/mysqlha/bucket", "scratchGb": 10}
                """,
        };
        bool good;
        await using (var log = new StreamWriter(_home.File("up.log")) { AutoFlush = true })
        {
            var run = new StackRun(options => new ClusterStack(null, options), State, AllProviders, log);
            good = await run.UpAsync(configuration, preview: false, refresh: false, default);
        }

        var told = await File.ReadAllTextAsync(_home.File("up.log"));
        Assert.True(good, told);
        return told;
    }

    /// <summary>Runs a script as root. The login is that of the steps, which checks the host key.</summary>
    internal async Task<ShellResult> TryAsync(string script)
    {
        var reach = State.Resources.Single(r => r.Name == "node1-reach");
        using var ssh = await SshConnection.DialAsync(reach.Inputs["connection"]!.AsObject(), default);
        return await ssh.RunAsync("sudo bash -e", null, script, null, default).WaitAsync(VirtualMachine.Patience);
    }

    internal async Task<string> RunAsync(string script)
    {
        var result = await TryAsync(script);
        Assert.True(result.Good, $"{script}: {result.Out}{result.Error}");
        return result.Out.Trim();
    }

    /// <summary>Logs in as the application, through the session proxy. Waits until the node serves.</summary>
    internal async Task<DbConnection> ConnectAsync()
    {
        var user = (string)State.Outputs["clientUser"]!;
        var password = (string)State.Outputs["adminPassword"]!["secret"]!;
        return await Eventually.ReadAsync(
            "the session port accepts a client",
            () => SqlClient.OpenAsync(MysqlDriver.Remote(VirtualMachine.PublicAddress, 6450, user, password), within: 60),
            _ => true,
            VirtualMachine.Patience.TotalSeconds,
            every: TimeSpan.FromSeconds(5),
            tolerates: e => e is DbException);
    }

    /// <summary>The console and the logs, which are deleted with the machine.</summary>
    internal async Task<string> DiagnoseAsync()
    {
        var console = string.Join('\n', (_machine?.Console ?? "").Split('\n').TakeLast(30));
        try
        {
            var logs = await TryAsync("journalctl --no-pager -u 'mysqlha*' -n 60; tail -n 20 /var/lib/mysqlha/mysqld.log");
            return $"{console}\n{logs.Out}{logs.Error}";
        }
        catch (Exception e) when (e is MachinesException or InvalidOperationException or TimeoutException)
        {
            return $"{console}\nno ssh: {e.Message}";
        }
    }

    private Dictionary<string, IProvider> AllProviders(EngineLog log)
    {
        var faults = new Dictionary<string, MachineFault>();
        return new(Providers.All(new MachinePlace(_home.Path), new MachineRoot(Repository.Root), VirtualMachine.Network, faults, log))
        {
            ["aws:ec2/instance:Instance"] = new VirtualProvider("i-", CreateMachineAsync),
            ["aws:ebs/volume:Volume"] = new VirtualProvider("vol-", SetSizeAsync),
            ["aws:ec2/volumeAttachment:VolumeAttachment"] =
                new VirtualProvider("vai-", (_, inputs) => Machine.AttachAsync((string)inputs["volumeId"]!)),
            ["aws:ec2/eip:Eip"] = new VirtualProvider("eipalloc-"),
            ["aws:ec2transitgateway/instanceState:InstanceState"] = new VirtualProvider("i-"),
        };
    }

    private Task SetSizeAsync(string id, JsonObject inputs)
    {
        Machine.SetSize(id, (int)(double)inputs["size"]!);
        return Task.CompletedTask;
    }

    private Task CreateMachineAsync(string id, JsonObject inputs)
    {
        // The bucket's credentials come with the machine, as those of a role would.
        var vendorData = $"""
            #cloud-config
            runcmd:
              - useradd --system --user-group --home-dir /var/lib/mysqlha --no-create-home --shell /usr/sbin/nologin mysqlha
              - mkdir /etc/mysqlha && cd /etc/mysqlha
              - printf '{BucketAccess.Credentials.ReplaceLineEndings("\\n")}' >bucket
              - chown mysqlha bucket && chmod 0600 bucket && sync bucket
            """;
        var publicKey = (string)State.Resources.Single(r => r.Type == "aws:ec2/keyPair:KeyPair").Inputs["publicKey"]!;
        var seed = new Dictionary<string, string>
        {
            ["user-data"] = (string)inputs["userData"]!,
            ["vendor-data"] = vendorData,
            ["meta-data"] = $"instance-id: {id}\npublic-keys: ['{publicKey.Trim()}']\n",
        };
        return Machine.CreateAsync((string)inputs["privateIp"]!, (int)(double)inputs["rootBlockDevice"]!["volumeSize"]!, seed);
    }
}
