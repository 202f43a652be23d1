using System.Text.RegularExpressions;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.ServerHarness;

namespace MySqlHa.Tests.Clusters.Operations;

/// <summary>Operations on scheduled events. <see cref="EventView"/> reads what they do.</summary>
internal static partial class EventOperations
{
    /// <summary>Each event costs a thread a second.</summary>
    private const int MostEvents = 5;

    /// <summary>The statements for one event that runs, and one that does not.</summary>
    /// <param name="definer">An account, or CURRENT_USER.</param>
    public static string First(string definer) =>
        "CREATE DATABASE jobs CHARACTER SET utf8mb4; CREATE TABLE jobs.marks (name VARCHAR(20) PRIMARY KEY);"
        + $" {Create("report", "ENABLE", definer)}; {Create("cleanup", "DISABLE", definer)}";

    public static async Task ChangeAsync(Year year, Random random)
    {
        await using var judge = await PlainJudge.ConnectAsync(year.Application);
        var events = await EventView.ReadAsync(judge);
        var (one, name) = (events.Names[random.Next(events.Names.Count)], year.NewName("e"));
        string[] states = ["ENABLE", "DISABLE", "DISABLE ON REPLICA"];
        string[] changes =
        [
            $"ALTER EVENT jobs.{one} {Opposite(one)}",
            string.Join("; ", events.Names.Select(each => $"ALTER EVENT jobs.{each} {Opposite(each)}")),
            $"ALTER EVENT jobs.{one} {Opposite(one)}; ALTER EVENT jobs.{one} COMMENT '{name}'",
            $"ALTER EVENT jobs.{one} RENAME TO jobs.{name} {Body(name)}",
            $"DROP EVENT jobs.{one}; {Create(one, Opposite(one))}",
            events.Names.Count < MostEvents ? Create(name, states[random.Next(states.Length)]) : $"DROP EVENT jobs.{one}",
        ];
        var change = changes[random.Next(changes.Length)];
        await LeaderCrash.PerhapsAfterAsync(year, random, () => year.SqlAsync(change));

        string Opposite(string each) => events.Off.Contains(each) ? "ENABLE" : "DISABLE";
    }

    /// <summary>The dump comes from the readers' port, where the manual sends it. The judge loads the same file.</summary>
    public static async Task ReloadAsync(Year year, Random random)
    {
        var host = year.Primary.Nodes[random.Next(year.Primary.Nodes.Count)].Host;
        string[] words = ["--single-transaction", "--set-gtid-purged=OFF", "--no-data", "--events", "--databases", EventView.Schema];
        var file = year.NewPath("dump");
        year.Note($"mysqldump --host {host} --port {YearChecks.ReadersPort} {string.Join(' ', words)} >{file}");
        var dump = await new ClientProgram(MysqldOnThisMachine.Mysqldump, host, YearChecks.ReadersPort, year.Application).RunAsync(words);

        // MySQL keeps the semicolon between two statements in the body of an event, and then cannot load its own dump.
        dump = dump.Replace("); */", ") */", StringComparison.Ordinal);
        await File.WriteAllTextAsync(file, dump);
        await year.SqlAsync($"DROP DATABASE {EventView.Schema}");
        foreach (var zone in ZoneInDump().Matches(dump).Select(match => match.Groups["zone"].Value))
        {
            await year.Judge.LearnZoneAsync(zone);
        }

        var client = new ClientProgram(MysqldOnThisMachine.Mysql, PlainJudge.Host, PlainJudge.Port, year.Application);
        _ = await client.RunAsync([], dump);
        var isPiped = random.Next(2) == 0;
        await LeaderCrash.PerhapsAfterAsync(year, random, isPiped ? PipeAsync : ImportAsync);

        Task ImportAsync() => year.RunAsync(year.Primary, "import", file, "--yes");

        Task PipeAsync()
        {
            year.Note($"mysql --host {host} --port {ClusterNode.SessionPort} <{file}");
            return (client with { Host = host, Port = ClusterNode.SessionPort }).RunAsync([], dump);
        }
    }

    private static string Create(string name, string state, string definer = "CURRENT_USER") =>
        $"CREATE DEFINER = {definer} EVENT jobs.{name} ON SCHEDULE EVERY 1 SECOND STARTS '2025-07-01 12:00:00' {state} {Body(name)}";

    private static string Body(string name) => $"DO INSERT IGNORE jobs.marks VALUES ('{name}')";

    [GeneratedRegex("SET time_zone *= '(?<zone>[^']+)'")]
    private static partial Regex ZoneInDump();
}
