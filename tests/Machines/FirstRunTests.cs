using System.Collections.Concurrent;
using System.Net;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using MySqlHa.Machines.Commands;
using MySqlHa.Machines.Engine;
using MySqlHa.Machines.Hosts;
using MySqlHa.Tests.Infra.Cli;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Machines;

/// <summary>
/// Runs tools/first-run with Pulumi's own CLI and booted machines. A local server stands in for EC2's API and CloudWatch.
/// </summary>
[Collection("machines")]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class FirstRunTests(BackedUpStack stack, ITestOutputHelper output) : IClassFixture<BackedUpStack>
{
    private const string Alarm = "aws:cloudwatch/metricAlarm:MetricAlarm";

    private readonly ConcurrentQueue<string> _reports = new();
    private readonly StateFile _state = new(path: null);
    private string _grown = "";

    [Fact(Skip = "see tools/machine-root --can", SkipUnless = nameof(Has.Machines), SkipType = typeof(Has))]
    public async Task All_rows_survive_the_leader_and_are_restored_and_nothing_is_left()
    {
        Assert.SkipUnless(Has.PulumiCli, "needs tools/fetch-conda pulumi");
        var (fixture, root, state) = (stack.Fixture, new MachineRoot(Repository.Root), _state);
        await root.InstallToolsAsync();
        await stack.OpenAsync();
        await using var aws = await StartAwsAsync();
        var log = new EngineLog(TextWriter.Null);
        var providers =
            Providers.All(fixture.Place, root, $"{fixture.Network}", new Dictionary<string, MachineFault>(), log).ToDictionary();
        (providers[Alarm], providers["command:remote:Command"]) =
            (new RecordedProvider("aws:ec2/vpc:Vpc"), new Admitting(aws.Urls.Single(), log));
        await using var pulumi = await PulumiCli.StartAsync(
            new ProviderService(providers, state, (token, given) => ProviderCalls.Answer(token, given, state)),
            Pulumi.Deployment.RunAsync<MySqlHa.Infra.ClusterStack>);
        pulumi.AddProgram("aws", $$"""
            case $2 in
                describe-instances) echo "${5##*=}" ;;
                stop-instances) curl -fsS "{{aws.Urls.Single()}}/stop?address=$5" ;;
            esac
            """);
        var isX64 = System.Runtime.InteropServices.RuntimeInformation.OSArchitecture == System.Runtime.InteropServices.Architecture.X64;
        string[] arguments =
        [
            "eu-central-1", "--yes", $"network={fixture.Network}", "dataGb=10", "timing=wan", $"backup={stack.Backup["backup"]}",
            $"architecture={(isX64 ? "x64" : "arm64")}", $"instanceType={(isX64 ? "t3" : "t4g")}.small", "instanceProfile=own",
            "dataGbMax=15", "alarmsTo=arn:aws:sns:eu-central-1:123456789012:own",
        ];
        var firstRun = new ProgramCall(Path.Combine(Repository.Root, "tools", "first-run"), arguments);
        firstRun.Variables["PATH"] = $"{pulumi.Bin}:{Environment.GetEnvironmentVariable("PATH")}";
        var (exit, printed, errors) = await firstRun.TryAsync();

        output.WriteLine(printed);
        Assert.True(exit == 0, printed + errors);
        Assert.Equal(11, printed.Split('\n').Count(line => line.StartsWith("ok ", StringComparison.Ordinal)));
        Assert.Matches("730th of this:.*USD", errors);
        Assert.DoesNotContain("PRIVATE KEY", printed + errors, StringComparison.Ordinal);
        Assert.Empty(fixture.Machines);
        Assert.True(_grown.StartsWith("15 GiB", StringComparison.Ordinal), _grown);
        Assert.Contains("1 1 0 0", _reports); // a leader, a possible failover, no defect, sound backups
    }

    private async Task<WebApplication> StartAwsAsync()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        _ = builder.WebHost.UseKestrelCore().ConfigureKestrel(
            k => k.Listen(IPAddress.Parse(MachineNetwork.Gateway(stack.Fixture.Network)), 0));
        var app = builder.Build();
        app.Run(async context =>
        {
            if (context.Request.Path == "/stop")
            {
                _grown = await FillAsync();
                await stack.Fixture.At($"{context.Request.Query["address"]}").PowerOffAsync();
            }
            else if (context.Request.HasFormContentType && await context.Request.ReadFormAsync() is var form)
            {
                var values = Enumerable.Range(1, 20)
                    .ToLookup(n => $"{form[$"MetricData.member.{n}.MetricName"]}", n => $"{form[$"MetricData.member.{n}.Value"]}");
                string[] names = ["Leader", "FailoverPossible", "Defect", "BackupProblem"];
                _reports.Enqueue(string.Join(' ', names.SelectMany(name => values[name])));
                foreach (var volume in _state.Resources.Where(r => r.Id == form["VolumeId"]))
                {
                    var size = JsonNode.Parse($$"""{"size": {{form["Size"]}}}""")!.AsObject();
                    _ = await new VolumeProvider(stack.Fixture.Place).UpdateAsync(volume, size, default);
                }
            }
        });
        await app.StartAsync();
        return app;
    }

    /// <summary>Fills two thirds of a data volume, and returns the size of its file system once that has changed, and the log.</summary>
    private async Task<string> FillAsync()
    {
        var connection = _state.Resources.Last(r => r.Name == "node1-watch").Inputs["connection"]!.AsObject();
        using var ssh = await SshConnection.DialAsync(connection, default);
        return (await ssh.RunAsync("sudo bash -s", null, """
            cd /var/lib/mysqlha && fallocate -l 6300M filler
            size() { df -BG --output=size . | tail -n 1 | tr -dc 0-9; }
            for _ in {1..200}; do [ $(size) != 10 ] || sleep 1; done
            rm filler; echo "$(size) GiB"; journalctl -u mysqlha-watch
            """, null, default)).Out;
    }

    /// <summary>Before the agent is staged, gives each machine the bucket's credentials, and the local address in place of AWS.</summary>
    private sealed class Admitting(string aws, EngineLog log) : CommandProvider("command:remote:Command", log)
    {
        protected override async Task<ShellResult> RunAsync(
            string command, JsonObject inputs, Action<string, bool> onLine, CancellationToken cancellation)
        {
            using var ssh = await SshConnection.DialAsync(inputs["connection"]!.AsObject(), cancellation);
            if ($"{inputs["stdin"]}".Contains("AGENT_YAML=", StringComparison.Ordinal))
            {
                Assert.True((await ssh.RunAsync(BucketAccess.Command, null, BucketAccess.Credentials, null, cancellation)).Good);
                var local = $"AWS_ENDPOINT_URL={aws}\nAWS_EC2_METADATA_DISABLED=true\nAWS_ACCESS_KEY_ID=a\nAWS_SECRET_ACCESS_KEY=b\n";
                Assert.True((await ssh.RunAsync("sudo tee /etc/mysqlha/watch.env", null, local, null, cancellation)).Good);
            }

            const string Ext4 = "mkfs.ext4 -q -L mysqlha";
            const string Xfs = "apt-get -q update; apt-get -q install -y --no-install-recommends xfsprogs; mkfs.xfs -q";
            var script = ((string?)inputs["stdin"])?.Replace(Ext4, OneMachineTests.MayGrowExt4() ? Ext4 : Xfs, StringComparison.Ordinal);
            return await ssh.RunAsync(command, null, script, onLine, cancellation);
        }
    }
}
