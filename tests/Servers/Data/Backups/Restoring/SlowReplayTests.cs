using System.Diagnostics;
using MySqlHa.Backups;
using MySqlHa.Connections;
using MySqlHa.Linux;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Backups.Restoring;

/// <summary>Slow sort files give a small index the times of a large one. No counter of InnoDB moves while they are merged.</summary>
[Trait(Tier.Name, Tier.Full)]
public sealed class SlowReplayTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    private const int Rows = 40_000;
    private const string Indexed = "SELECT COUNT(*) AS n FROM shop.page FORCE INDEX (url) WHERE url > ''";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(4);

    /// <summary>Long enough for the restore's own questions to move more bytes than count as work.</summary>
    private static readonly TimeSpan LongPatience = TimeSpan.FromSeconds(22);
    private static readonly Lazy<string> SlowSort = new(() => PreloadedLibrary.Compile("Servers/Data/Backups/Restoring/slow-sort.c"));

    public static bool HasCompiler => PreloadedLibrary.Compiler is not null;

    [Fact(Skip = "needs a C compiler (cc)", SkipUnless = nameof(HasCompiler))]
    public async Task A_restore_waits_for_a_slow_index_and_reports_a_server_that_stands_still_or_is_frozen()
    {
        await using var server = await ArchivedServer.StartAsync(template, 74);
        _ = await server.DoAsync(
            "CREATE DATABASE shop",
            "CREATE TABLE shop.page (id INT PRIMARY KEY, url VARCHAR(200))",
            $"SET SESSION cte_max_recursion_depth = {Rows}",
            $"INSERT shop.page WITH RECURSIVE n AS (SELECT 1 AS i UNION ALL SELECT i + 1 FROM n WHERE i < {Rows})"
                + " SELECT i, SHA2(i, 512) FROM n",
            "ALTER TABLE shop.page ADD INDEX url (url)");
        var plan = await server.PlanAsync("latest");

        var slow = new LastStep();
        var restoring = RestoreAsync(server, plan, "slow", sortDelay: TimeSpan.FromMilliseconds(250), slow);
        var standing = RestoreAsync(server, plan, "standing", sortDelay: TimeSpan.FromHours(1), new LastStep(), LongPatience);
        var freezing = new LastStep { OnReport = () => Freeze(Path.Combine(server.Restored, "frozen")) };
        var frozen = RestoreAsync(server, plan, "frozen", sortDelay: TimeSpan.FromHours(1), freezing);
        await Task.WhenAll((Task)restoring, standing, frozen).ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);

        Assert.Equal(Rows, (await server.QueryAsync(await restoring, Indexed))[0].Number("n"));
        Assert.True(slow.Took > Patience * 3, $"the index took only {slow.Took}");
        Assert.Contains("replaying the log, 75 %, in ALTER TABLE shop.page", slow.Shown);
        var stood = await Assert.ThrowsAsync<RestoreFailedException>(() => standing);
        Assert.Contains("has applied nothing of the archived log for 22 s and does no other work", stood.Message, StringComparison.Ordinal);
        Assert.Contains("it stands in ALTER TABLE shop.page", stood.Message, StringComparison.Ordinal);
        Assert.Equal(1, stood.Missing.Count);
        var silent = await Assert.ThrowsAsync<RestoreFailedException>(() => frozen);
        Assert.Contains("does not answer", silent.Message, StringComparison.Ordinal);

        // The killed server has changed the files that were kept.
        Assert.True(RestoreRun.CanResume(Path.Combine(server.Restored, "frozen")));
        var resumed = await RestoreAsync(server, plan, "frozen", sortDelay: TimeSpan.Zero, new LastStep());
        Assert.Equal(Rows, (await server.QueryAsync(resumed, Indexed))[0].Number("n"));
    }

    private static async Task<string> RestoreAsync(
        ArchivedServer server, RestorePlan plan, string name, TimeSpan sortDelay, LastStep step, TimeSpan? patience = null)
    {
        var mysqld = Path.Combine(server.Home, $"mysqld-{name}");
        var variables = $"LD_PRELOAD='{SlowSort.Value}' SLOW_SORT_MILLISECONDS={(long)sortDelay.TotalMilliseconds}";
        var script = $"#!/bin/sh\n{variables} exec '{MysqldOnThisMachine.Mysqld}' \"$@\"\n";

        // A file that this process had open for writing can be busy while another test forks.
        _ = await new ProgramCall("sh", "-c", "printf %s \"$1\" >\"$0\" && chmod 755 \"$0\"", mysqld, script).RunAsync();
        var directory = Path.Combine(server.Restored, name);
        var run = new RestoreRun(new ArchiveReader(server.Vault()), mysqld, directory) { Patience = patience ?? Patience };
        _ = await run.RunAsync(plan, step, TestNode.Within(600));
        return directory;
    }

    private static void Freeze(string directory)
    {
        var pid = LinuxProcess.All().Single(
            process => LinuxProcess.CommandLine(process).Any(word => word.Contains(directory, StringComparison.Ordinal)));
        _ = Signal.Send(LiveProcess.Read(pid)!, Signal.Stop);
    }

    /// <summary>Watches the time in which only the last transaction of the log is missing.</summary>
    private sealed class LastStep : IProgress<RestoreProgress>
    {
        private readonly Stopwatch _clock = new();

        public Action OnReport { get; init; } = () => { };

        public HashSet<string> Shown { get; } = [];

        public TimeSpan Took { get; private set; }

        public void Report(RestoreProgress value)
        {
            if (value.Step == RestoreStep.Replay && value.Done == value.Total - 1)
            {
                _ = Shown.Add(value.ToString());
                _clock.Start();
                Took = _clock.Elapsed;
                OnReport();
            }
        }
    }
}
