using MySqlHa.Auditing;
using MySqlHa.Linux;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Fixtures.Audits;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Benchmarks;

/// <summary>
/// Runs sysbench on one server, by turns without an audit and with each way to see its statements. This process does the agent's part, on
/// the same cores. It prints figures, and asserts only that the audit has missed nothing.
/// </summary>
[Trait(Tier.Name, Tier.Script)]
public sealed class AuditCostBenchmark(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    private const int Rounds = 3, Seconds = 4, Connections = 8;
    private const string Off = "off", Audit = "the audit", Chosen = "the audit, with the table chosen";

    private static readonly string Figures = Path.Combine(Repository.Root, "TestResults", "audit-costs.txt");

    /// <summary>Nothing reads the last two, so their figures are lower bounds.</summary>
    private static readonly (string Name, string Begin)[] Ways =
    [
        (Off, "DO 0"),
        (Audit, "DO 0"),
        (Chosen, "DO 0"),
        ("the general log as a table", "SET GLOBAL log_output = 'TABLE', GLOBAL general_log = ON"),
        ("the history of performance_schema", History("YES")),
    ];

    [Fact]
    public async Task Reads_and_transactions_with_each_way_to_audit()
    {
        await using var server = await TestNode.StartAsync(
            template, 1, options => options with { Settings = options.Settings.Add("require_secure_transport", "OFF") });
        await server.LeadAsync(0);
        await server.ClientDoesAsync("CREATE SCHEMA sbtest");
        var account = new ClientAccount(MysqldTemplate.Accounts.Application!.User, MysqldTemplate.Accounts.Application.Password);
        await new LoadGenerator(template.Root, account).PrepareAsync(server.Options.Host, server.Options.Port);
        List<string> lines = [];
        foreach (var script in (string[])["oltp_point_select", "oltp_read_write"])
        {
            var load = new LoadGenerator(template.Root, account) { Script = script };
            _ = await MeasureAsync(server, load, Ways[2]); // .NET compiles the reader again after its first calls
            var turns = new List<(string Way, int Round, double Rate, double Cpu, double Most)>();
            for (var round = 0; round < Rounds; round++)
            {
                foreach (var way in round % 2 == 0 ? Ways : Enumerable.Reverse(Ways))
                {
                    var (result, cpu) = await MeasureAsync(server, load, way);
                    turns.Add((way.Name, round, result.PerSecond, cpu * 1e6 / result.Queries, result.Most));
                }
            }

            var off = turns.Where(turn => turn.Way == Off).ToDictionary(turn => turn.Round, turn => turn.Rate);
            lines.AddRange(turns.GroupBy(turn => turn.Way).Select(way =>
                $"{script}, {way.Key}: {new Sample(way.Select(turn => turn.Rate))} statements a second,"
                + $" {new Sample(way.Select(turn => 100 * turn.Rate / off[turn.Round]))} % of off,"
                + $" {new Sample(way.Select(turn => turn.Cpu))} µs of CPU each,"
                + $" 99 % within {new Sample(way.Select(turn => turn.Most))} ms"));
        }

        _ = Directory.CreateDirectory(Path.GetDirectoryName(Figures)!);
        await File.WriteAllLinesAsync(Figures, lines);
    }

    private static string History(string enabled) =>
        $"UPDATE performance_schema.setup_consumers SET ENABLED = '{enabled}' WHERE NAME = 'events_statements_history_long'";

    /// <summary>Also returns the CPU seconds of the server and of this process.</summary>
    private static async Task<(LoadResult Result, double Cpu)> MeasureAsync(
        TestNode server, LoadGenerator load, (string Name, string Begin) way)
    {
        await using var node = new AuditedNode(server.Options.RunDirectory, TestNode.Access(server.Options));
        await node.RestartAgentAsync(way.Name == Chosen ? new AuditSettings { Tables = [new("sbtest", "sbtest1")] } : AuditedNode.Settings);
        var audits = way.Name is Audit or Chosen;
        await server.AgentDoesAsync(way.Begin);
        await (audits ? node.Jobs.RecordAsync(default) : Task.CompletedTask);
        var before = Cpu();
        var running = load.LoadAsync(server.Options.Host, server.Options.Port, Connections, pace: 0, Seconds, () => { }, () => { });
        while (audits && !running.IsCompleted)
        {
            // Two rounds fall into each turn.
            await ((Task)running).WaitAsync(AuditJobs.Pause * 0.9).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await node.Jobs.RecordAsync(default);
            await node.Jobs.SendAsync(default);
        }

        var result = await running;
        var cpu = Cpu() - before;
        if (audits)
        {
            var records = await node.RecordsAsync();
            Assert.DoesNotContain(records, record => record.Kind is AuditKinds.Gap or AuditKinds.Unclear);
            Assert.Equal(way.Name == Chosen, records.Sum(record => record.Count) > result.Queries / 2);
            await node.RestartAgentAsync(null);
            _ = await node.Jobs.Jobs().Single().Round(default);
        }

        await server.AgentDoesAsync($"SET GLOBAL general_log = OFF; {History("NO")}");
        return (result, cpu);

        double Cpu() => ProcessUsage.Of(server.Mysqld.Pid)!.CpuSeconds + Environment.CpuUsage.TotalTime.TotalSeconds;
    }
}
