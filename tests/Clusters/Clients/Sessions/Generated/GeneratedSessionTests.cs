using System.Diagnostics;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Sessions.Generated;

/// <summary>
/// Runs hundreds of generated sessions at a time through the proxies and a change of leader, and then directly on the undisturbed server.
/// </summary>
[Collection(ClusterCollection.Name)]
public sealed class GeneratedSessionTests(SandboxCluster cluster, ITestOutputHelper output) : SessionStory(cluster)
{
    private const int MostShrunk = 25;
    private const int ShrinkingRounds = 2;

    /// <summary>Seeds of cases that occur once in thousands of sessions.</summary>
    private static readonly int[] Rare = [811_194, 811_582, 812_672, 816_623, 817_786, 818_377, 82_002_005];
    private static readonly ParallelOptions Several = new() { MaxDegreeOfParallelism = 8 };
    private readonly SortedDictionary<string, int> _tally = [];
    private int _lastSession = 1_000_000;

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public Task Generated_sessions_get_the_answers_of_a_server_or_a_documented_error() =>
        PlayAsync([.. Enumerable.Range(0, 600).Chunk(300).Select(seeds => seeds.Concat(Rare).ToArray())]);

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    [Trait(Lane.Name, Lane.Alone)]
    public Task Thousands_of_generated_sessions_do_so_too()
    {
        var sessions = Scale.Number("TEST_SESSIONS") ?? Scale.Of(nightly: 3200, soak: 20_000);
        return PlayAsync([.. Enumerable.Range(Scale.Seed % 20_000 * 100_000, sessions).Chunk(800)]);
    }

    private async Task PlayAsync(List<int[]> rounds)
    {
        // With gap locks, one session's partial rollback would block the inserts of all others.
        _ = await MysqlhaAsync(
            "config", "set", "max_connections=2000", "require_secure_transport=OFF", "transaction_isolation=READ-COMMITTED");
        await UntilAsync("SELECT @@max_connections, @@require_secure_transport, @@global.transaction_isolation", "2000 0 READ-COMMITTED");
        await DirectlyAsync(SessionGrammar.Schema);
        var failures = new List<(bool Crashes, Run Run)>();
        var (reports, watch) = (new List<string>(), Stopwatch.StartNew());
        try
        {
            foreach (var (round, seeds) in rounds.Index())
            {
                var crashes = round % 2 == 1;
                var failed = (await RoundAsync([.. seeds.Select(SessionGrammar.Draw)], crashes)).FindAll(run => run.Problem is not null);
                output.WriteLine($"{watch.Elapsed.TotalSeconds:0} s: {failed.Count} of {seeds.Length} sessions failed");
                failed.ForEach(run => output.WriteLine($"{run.Script}\n  {run.Problem}\n  {string.Join(" | ", run.Answers)}"));
                foreach (var node in failed.Select(run => run.Node).Distinct())
                {
                    reports.Add($"{(await Cluster[node].ViewAsync()).GetProperty("proxy").GetProperty("sessions")}");
                }

                failures.AddRange(failed.Select(run => (crashes, run)));
            }

            output.WriteLine(string.Join(", ", _tally.Select(count => $"{count.Key}: {count.Value}")));
            foreach (var kind in failures.GroupBy(failure => failure.Crashes, failure => failure.Run))
            {
                var shrunk = await ShrinkAsync([.. kind.Take(MostShrunk)], kind.Key);
                reports.AddRange(shrunk.Select(run => $"{(kind.Key ? "kill" : "switchover")}, {run.Script}\n  {run.Problem}"));
            }
        }
        finally
        {
            await DirectlyAsync("DROP DATABASE g", "DROP DATABASE g_bin", "DROP USER g", "DROP ROLE g_one, `g two é`");
            _ = await MysqlhaAsync("config", "unset", "max_connections", "require_secure_transport", "transaction_isolation");
        }

        Assert.True(reports.Count == 0, string.Join("\n", reports));
    }

    private async Task DirectlyAsync(params string[] statements)
    {
        using var direct = await RawClient.OpenAsync(Leader, App, port: 3306);
        await direct.DoAsync(statements);
    }

    /// <summary>Tries each script without each of its steps, all in one round. The next also tries it without all needless ones.</summary>
    private async Task<List<Run>> ShrinkAsync(List<Run> failed, bool crashes)
    {
        var needless = new HashSet<(int Seed, int Step)>();
        for (var round = 0; round < ShrinkingRounds && failed.Count > 0; round++)
        {
            var shorter = (await RoundAsync([.. failed.SelectMany(run => Shorter(run.Script))], crashes))
                .Where(run => run.Problem is not null).ToLookup(run => run.Script.Seed);
            foreach (var script in failed.Select(run => run.Script))
            {
                var omitted = shorter[script.Seed].SelectMany(run => script.Steps.Except(run.Script.Steps));
                needless.UnionWith(omitted.Select(step => (script.Seed, step.Number)));
            }

            failed = failed.ConvertAll(run => shorter[run.Script.Seed].Append(run).MinBy(one => one.Script.Steps.Count)!);
        }

        return failed;

        IEnumerable<SessionScript> Shorter(SessionScript script) => script.Steps.SelectMany(one => new[]
        {
            script.Where(step => step != one),
            script.Where(step => step == one || !needless.Contains((script.Seed, step.Number))),
        }).DistinctBy(shorter => $"{shorter}");
    }

    private async Task<List<Run>> RoundAsync(List<SessionScript> scripts, bool crashes)
    {
        var runs = scripts.ConvertAll(script => new Run(script, _lastSession += 3));
        try
        {
            await Parallel.ForEachAsync(runs, Several, async (run, _) =>
            {
                var node = SandboxCluster.AddressOf(run.Node);
                run.Client = await ScriptClient.OpenAsync(node, RawClient.Port, run.Script, run.Session);
                await run.ContinueAsync(until: run.Script.Change - (run.Script.Seed % 2));
            });

            // For half of the sessions, the last step before the change is too recent for the agent's list.
            await Parallel.ForEachAsync(runs, Several, (run, _) => new ValueTask(run.ContinueAsync(until: run.Script.Change)));
            var busy = runs.Where(run => !run.Script.Waits).Select(run => MeetAsync(run, crashes));
            await Task.WhenAll([ChangeLeaderAsync(crashes), .. busy]);
            await Parallel.ForEachAsync(runs, Several, (run, _) => new ValueTask(run.ContinueAsync()));
        }
        finally
        {
            runs.ForEach(run => run.Client?.Dispose());
        }

        await Parallel.ForEachAsync(runs, Several, (run, _) => new ValueTask(JudgeAsync(run, crashes)));
        await CompareRowsAsync(runs);
        foreach (var run in runs)
        {
            var errors = run.Answers.Intersect([RawClient.Closed, "error 1213", "error 1105", "error 1180"]);
            foreach (var outcome in errors.DefaultIfEmpty("equal").Select(error => $"{(crashes ? "kill" : "switchover")} {error}"))
            {
                _tally[outcome] = _tally.GetValueOrDefault(outcome) + 1;
            }
        }

        return runs;
    }

    private async Task ChangeLeaderAsync(bool crashes)
    {
        await Task.Delay(200);
        await (crashes ? CrashAsync() : SwitchOverAsync());
    }

    /// <summary>The idle transactions of other sessions delay a switchover by 10 s.</summary>
    private static async Task MeetAsync(Run run, bool crashes)
    {
        var random = new Random(run.Session);
        await Task.Delay(crashes ? random.Next(300) : random.Next(10_000, 12_000));
        await run.ContinueAsync();
    }

    /// <summary>The command at which a session was closed may be partly done. So the script runs with and without it.</summary>
    private async Task JudgeAsync(Run run, bool crashes)
    {
        var isAbrupt = crashes || !run.Script.Waits;
        if (run.MayBePartlyDone)
        {
            using var completing = await ScriptClient.OpenAsync(Leader, 3306, run.Script, run.Session + 2);
            _ = await new ScriptJudge(completing, run.Script, isAbrupt).CompareAsync(run.Answers);
            var last = run.Script.Steps[run.Answers.Count - 1];
            _ = await completing.RunAsync(last.Text, last.Number);
        }

        using var server = await ScriptClient.OpenAsync(Leader, 3306, run.Script, run.Session + 1);
        if (await new ScriptJudge(server, run.Script, isAbrupt).CompareAsync(run.Answers) is var (problem, at))
        {
            run.Problem = problem;
            run.Script = run.Script.Where(step => step.Number <= at);
        }
    }

    private async Task CompareRowsAsync(List<Run> runs)
    {
        using var direct = await RawClient.OpenAsync(Leader, App, "g", port: 3306);
        var stored = await direct.AskAsync(
            $"""
            SELECT CONCAT_WS(':', s, n, HEX(v)) FROM parent WHERE s >= {runs[0].Session} UNION ALL
            SELECT CONCAT_WS(':', c.s, c.n, 'of', IFNULL(p.n, IF(c.parent > 0, 'gone', 'zero'))) FROM child c
            LEFT JOIN parent p ON p.id = c.parent AND p.s = c.s AND p.n <= c.n WHERE c.s >= {runs[0].Session}
            """);
        var rows = stored.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(row => row.Split(':', 2)).ToLookup(r => r[0], r => r[1]);
        foreach (var run in runs)
        {
            var (actual, least) = (rows[$"{run.Session}"], rows[$"{run.Session + 1}"]);
            var most = run.MayBePartlyDone ? rows[$"{run.Session + 2}"] : least;
            if (!Includes(actual, least) || !Includes(most, actual))
            {
                run.Problem ??= $"it stored [{string.Join(' ', actual.Order())}], and a server [{string.Join(' ', least.Order())}]";
            }
        }

        static bool Includes(IEnumerable<string> all, IEnumerable<string> some) => some.All(all.ToList().Remove);
    }

    private sealed class Run(SessionScript script, int session)
    {
        public SessionScript Script { get; set; } = script;

        public int Session => session;

        public int Node => 1 + (Script.Seed % 3);

        public ScriptClient? Client { get; set; }

        public List<string> Answers { get; } = [];

        public string? Problem { get; set; }

        public bool MayBePartlyDone => !Script.Waits && Answers is [.., RawClient.Closed];

        public async Task ContinueAsync(int until = int.MaxValue)
        {
            foreach (var step in Script.Steps.Skip(Answers.Count).TakeWhile(s => s.Number < until && Answers is not [.., RawClient.Closed]))
            {
                Answers.Add(await Client!.RunAsync(step.Text, step.Number));
            }
        }
    }
}
