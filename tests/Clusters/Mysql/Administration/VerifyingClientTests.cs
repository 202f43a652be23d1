using System.Data.Common;
using System.Globalization;
using MySqlHa.Connections;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.Cli;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using MySqlHa.Transport;
using Xunit;

namespace MySqlHa.Tests.Clusters.Administration;

/// <summary>
/// Clients verify the certificate and host name, using the string from <c>mysqlha dsn</c>. They connect directly and through every proxy,
/// across a switchover, a new member and a ring key rotation.
/// </summary>
[Collection(AgentCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class VerifyingClientTests(ITestOutputHelper output) : OwnCluster
{
    private static readonly int First = int.Parse(SandboxCluster.BaseIp.Split('.')[3], CultureInfo.InvariantCulture) + 3;
    private static readonly int[] Ports = [6446, 6447, 6450, 3306];

    private string _dsn = "";

    private string Authority => Path.Combine(Home, "ca.pem");

    [Fact]
    public async Task A_fully_verifying_client_keeps_working_through_every_change()
    {
        AddNodes([.. Enumerable.Range(First, 3)]);
        var leader = await StartAllAsync();
        await UntilKnownAsync(Nodes);
        await DsnAsync();
        await AllVerifyAsync(Authority);
        await RefusedAsync(leader, Authority + ".other", RingKey.Create("other").AuthorityPem);

        var next = Nodes.First(n => n != leader);
        await ExpectSuccessAsync("switchover", next.Host);
        await AllVerifyAsync(Authority);

        // The new member's proxy routes to the other servers, whose certificates must now include its address.
        var added = AddNode(First + 3, [First]);
        added.Start();
        await UntilKnownAsync(Nodes);
        await AllVerifyAsync(Authority);

        var (old, key) = (Path.Combine(Home, "old.pem"), Path.Combine(Home, "new.key"));
        File.Copy(Authority, old);
        RingKey.Create("rotated").Save(key);
        await RotateAsync(key, "accept");
        await DsnAsync(); // from here on both authorities
        await RotateAsync(key, "use");
        await AllVerifyAsync(old);
        await AllVerifyAsync(Authority);
        await RotateAsync(key, "finish");
        await RefusedAsync(next, old);
        await AllVerifyAsync(Authority);
        File.Delete(Authority);
        await DsnAsync();
        Assert.Equal(RingKey.Load(key).AuthorityPem, File.ReadAllText(Authority));
        await AllVerifyAsync(Authority);
    }

    /// <summary>Waits until every server is reported to have the cluster's certificate.</summary>
    private Task UntilKnownAsync(IEnumerable<AgentNode> nodes) => Nodes[0].UntilAsync(
        "a string for all members is handed out",
        async () => (await Nodes[0].ViewAsync()).GetProperty("members").EnumerateArray()
            .Count(m => m.TryGetProperty("certificate", out var of) && of.GetString() == "cluster") == nodes.Count()
            && (await AskDsnAsync()).Code == 0,
        within: 60);

    /// <summary>Gets the MySqlConnector connection string with the operator's command.</summary>
    private async Task DsnAsync()
    {
        var run = await AskDsnAsync();
        Assert.True(run.Code == 0, run.Error);
        _dsn = run.Output.Trim();
    }

    private Task<CommandLineRun> AskDsnAsync() => RunCliAsync("dsn", "--driver", "mysqlconnector", "--write-ca", Authority);

    private async Task AllVerifyAsync(string authority)
    {
        var (user, password) = Nodes[0].Account();
        var text = _dsn.Replace("PASSWORD", password, StringComparison.Ordinal);
        foreach (var node in Nodes)
        {
            foreach (var port in Ports)
            {
                // The other nodes need a moment to learn a member's address.
                await node.UntilAsync(
                    $"a client verifies it on port {port}",
                    async () => (await HostAsync(text, node.Host, port, authority)).Length > 0,
                    within: 20);
            }

            Assert.Equal(["1"], await MysqlClient.LinesAsync(node.Host, user, password, "SELECT 1", 6446, authority));
        }
    }

    private async Task RefusedAsync(AgentNode node, string authority, string? written = null)
    {
        if (written is not null)
        {
            await File.WriteAllTextAsync(authority, written);
        }

        var (user, password) = Nodes[0].Account();
        var text = _dsn.Replace("PASSWORD", password, StringComparison.Ordinal);
        await node.UntilAsync(
            "a client with another authority refuses the server",
            async () =>
            {
                var refused = await Record.ExceptionAsync(() => HostAsync(text, node.Host, 6446, authority));
                output.WriteLine($"{refused?.GetType().Name}: {refused?.Message} {refused?.InnerException?.Message}");
                return refused is DbException && TlsErrors.IsAboutCertificate(refused);
            },
            within: 20);
        var words = await Assert.ThrowsAsync<IOException>(
            () => MysqlClient.LinesAsync(node.Host, user, password, "SELECT 1", 6446, authority));
        Assert.Contains("certificate verify failed", words.Message, StringComparison.Ordinal);
    }

    /// <summary>Returns the host of the server that answered.</summary>
    private static async Task<string> HostAsync(string text, string host, int port, string authority)
    {
        await using var connection = MysqlDriver.Remote(host, port, "", "");
        connection.ConnectionString = new DbConnectionStringBuilder
        {
            ConnectionString = text, ["Server"] = host, ["Port"] = port, ["SSL CA"] = authority,
            ["Pooling"] = false, ["Connection Timeout"] = 5,
        }.ConnectionString;
        await MysqlDriver.OpenAsync(connection);
        return (await Column.ReadAsync(connection, "SELECT @@global.report_host", value => (string)value)).Single();
    }

    /// <summary>All nodes read one file: each step is done once.</summary>
    private async Task RotateAsync(string key, string step)
    {
        await ExpectSuccessAsync("ring", "rotate", "--ring-key", Nodes[0].KeyFile, "--new", key, "--step", step);
        var fingerprints = RingKeys.Load(Nodes[0].KeyFile).Fingerprints;
        await Nodes[0].UntilAsync(
            $"all nodes have completed step {step}",
            async () => (await Nodes[0].ViewAsync()).GetProperty("members").EnumerateArray()
                .All(m => m.GetProperty("ringKeys").EnumerateArray().Select(k => k.GetString()).SequenceEqual(fingerprints)),
            within: 30);
    }

    private async Task ExpectSuccessAsync(params string[] words)
    {
        var run = await RunCliAsync(words);
        Assert.True(run.Code == 0, $"{string.Join(' ', words)}: {run.Code}: {run.Error}");
    }

    private Task<CommandLineRun> RunCliAsync(params string[] words) => CommandLineRun.OfAsync(
        [.. words, "--address", Nodes[0].Host, .. words[0] == "ring" ? (string[])[] : ["--ring-key", Nodes[0].KeyFile]]);
}
