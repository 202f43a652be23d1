using System.IO.Compression;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Fixtures.Cli;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Cli;

[Collection(CommandLineRun.Collection)]
public sealed class ReportCommandTests
{
    [Fact]
    public async Task A_report_has_the_nodes_that_answer_names_the_others_and_overwrites_nothing()
    {
        using var folder = new TemporaryDirectory();
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByLeader);
        var settings = SettingValues.Empty.Add("report_password", "PLANTED").Add("init_connect", "SET @a = 'PLANTED'");
        api.View = api.View with
        {
            Members = [.. api.View.Members.Select(m => m with
            {
                Name = $"../db{m.Number}",
                Address = new NodeAddress(api.Address.Host) { HttpPort = m.Number == 1 ? api.Address.Port : 1 },
            })],
            Reasons = [new Reason("unsuitable", $"it said {Quoted.Of("PLANTED")}")],
            Configuration = new() { Settings = settings.Add("max_connections", "640") },
        };
        api.EventLog.Add(DateTimeOffset.UtcNow.AddHours(-3), [new ClusterEvent("asked", "too old", EventScope.Node)]);
        api.EventLog.Add(DateTimeOffset.UtcNow, [new ClusterEvent("asked", "recent 'PLANTED'", EventScope.Node)]);
        var path = folder.File("report.zip");

        var run = await CommandLineRun.AgainstAsync(api, "report", "--out", path);
        var again = await CommandLineRun.AgainstAsync(api, "report", "--out", path);

        run.Expect(0);
        again.Expect(1);
        Assert.Contains("missing: everything of ../db2", run.Output, StringComparison.Ordinal);
        Assert.Contains("has the report of 1 of 3 nodes", run.Output, StringComparison.Ordinal);
        await ZipFile.ExtractToDirectoryAsync(path, folder.File("out"));
        var text = string.Concat(Directory.GetFiles(folder.File("out"), "*", SearchOption.AllDirectories).Select(File.ReadAllText));
        Assert.All(["recent …", "\"max_connections\": \"640\""], part => Assert.Contains(part, text, StringComparison.Ordinal));
        Assert.All(["PLANTED", "too old"], part => Assert.DoesNotContain(part, text, StringComparison.Ordinal));
        (await CommandLineRun.AgainstAsync(api, "report", "--since", "yesterday")).Expect(2);
    }

    [Fact]
    public async Task Logs_need_an_admins_token()
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByLeader);
        Assert.Equal(200, (await api.SendAsync(HttpMethod.Get, "/v1/report?since=1h")).Status);
        Assert.Equal(400, (await api.SendAsync(HttpMethod.Get, "/v1/report?since=1")).Status);

        api.Client.DefaultRequestHeaders.Authorization = new("Bearer", TokenText.OfReaders(RunningApi.Token));
        Assert.Equal(403, (await api.SendAsync(HttpMethod.Get, "/v1/report")).Status);
        api.Client.DefaultRequestHeaders.Authorization = null;
        Assert.Equal(401, (await api.SendAsync(HttpMethod.Get, "/v1/report")).Status);
    }
}
