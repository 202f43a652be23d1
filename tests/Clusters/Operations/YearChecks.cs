using System.Data.Common;
using System.Diagnostics;
using System.Globalization;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.Standbys;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Clusters.Operations;

/// <summary>Compares the product with the judge after a step.</summary>
internal sealed class YearChecks(Year year)
{
    /// <summary>After a failure of this check the judge has other data, so the year ends.</summary>
    public const string Rows = "rows";

    public const int ReadersPort = 6447;

    private static readonly TimeSpan WritersPatience = TimeSpan.FromSeconds(45);

    /// <param name="withStandby">False: the next step begins while the standby may still be behind.</param>
    public async Task RunAsync(bool withStandby)
    {
        if (year.Writers is not { } writers)
        {
            return;
        }

        await AwaitWritersAsync(writers);
        var marksRemoved = await RemoveMarksAsync();
        await writers.PauseAsync(async attempts =>
        {
            await RecordMomentAsync(attempts);
            await ComparePrimaryAsync(year.Moments[^1], marksRemoved);
        });
        if (withStandby && year.OtherRole == OtherRegion.Follows)
        {
            await ReadStandbyAsync();
        }
    }

    /// <summary>Gives the judge the writers' commits, and keeps what it has then. Nobody may write meanwhile.</summary>
    public async Task RecordMomentAsync(List<Write> attempts, string? situation = null)
    {
        await using var primary = await year.Primary.ConnectAsync();
        var present = (await Region.QueryAsync(primary, "SELECT id FROM app.entries"))
            .Select(id => long.Parse(id, CultureInfo.InvariantCulture)).ToHashSet();
        var committed = attempts.Where(entry => IsInDoubt(entry) ? present.Contains(entry.Id) : IsKept(entry)).ToList();
        year.LostAfter = null;
        if (committed.Count > 0)
        {
            await year.JudgeSqlAsync($"INSERT app.entries VALUES {string.Join(", ", committed.Select(e => $"({e.Id}, {e.Writer})"))}");
        }

        await using var judge = await PlainJudge.ConnectAsync(year.Application);
        var moment = new Moment(DateTimeOffset.UtcNow, $"{year.Primary}: {situation ?? $"{year.OtherRole}"}")
        {
            Behaviour = await ApplicationView.BehaviourAsync(judge), // first, because reading the contents sets the session's zone
            Contents = await ApplicationView.ContentsAsync(judge),
            PlainTables = await ApplicationView.PlainTablesAsync(judge),
            Accounts = [.. year.Logins],
            Logins = await ApplicationView.LoginsAsync(PlainJudge.Host, PlainJudge.Port, year.Logins),
            Events = await EventView.AfterRunsAsync(judge),
        };
        year.Moments.Add(moment);
    }

    /// <summary>Compares the answers of a new session with those of the judge.</summary>
    public async Task CompareBehaviourAsync(string where, Moment moment, DbConnection connection)
    {
        foreach (var (topic, answers) in await ApplicationView.BehaviourAsync(connection))
        {
            year.Compare($"{topic} {where}", moment.Behaviour[topic], answers);
        }
    }

    private static bool IsKept(Write entry) => entry.Outcome == WriteOutcome.Acknowledged;

    /// <summary>Its client got no answer, or the product has said that it may be lost.</summary>
    private bool IsInDoubt(Write entry) => entry.Outcome == WriteOutcome.Unknown || (IsKept(entry) && entry.EndedAt >= year.LostAfter);

    private async Task AwaitWritersAsync(PooledWriters writers)
    {
        var since = DateTimeOffset.UtcNow;
        List<int> idle = [];
        if (!await Eventually.HoldsInTimeAsync(AllWriteAsync, WritersPatience.TotalSeconds, every: TimeSpan.FromMilliseconds(100)))
        {
            year.Found("writers", $"nothing is written on the ports {string.Join(", ", idle)} until the application restarts");
            writers.Restart();
        }

        Task<bool> AllWriteAsync()
        {
            idle = writers.IdleSince(since);
            return Task.FromResult(idle.Count == 0);
        }
    }

    /// <summary>An event that was off throughout the step keeps its mark, so that one run is enough to show. Returns the time.</summary>
    private async Task<long> RemoveMarksAsync()
    {
        await using var judge = await PlainJudge.ConnectAsync(year.Application);
        var off = (await EventView.ReadAsync(judge)).Off;
        var removal = EventView.RemoveMarks(except: off.Intersect(year.EventsOff));
        year.EventsOff = off;
        await year.Judge.DoAsync(removal);
        await year.Primary.DoAsync(removal);
        return Stopwatch.GetTimestamp();
    }

    private async Task ComparePrimaryAsync(Moment moment, long marksRemoved)
    {
        var node = year.Primary.Nodes[year.Moments.Count % year.Primary.Nodes.Count];
        foreach (var port in PooledWriters.Ports)
        {
            await using var connection = await year.Primary.ConnectAsync(node, port);
            await CompareBehaviourAsync($"on port {port}", moment, connection);
            year.Compare(Rows, moment.Contents, await ApplicationView.ContentsAsync(connection));
        }

        await using (var reader = await year.Primary.ConnectAsync(node, ReadersPort))
        {
            var clock = await ApplicationView.BehaviourAsync(reader, ApplicationView.Clock);
            year.Compare($"{ApplicationView.Clock} on port {ReadersPort}", moment.Behaviour[ApplicationView.Clock], clock);
        }

        year.Compare("logins", moment.Logins, await ApplicationView.LoginsAsync(node.Host, ClusterNode.LeaderPort, moment.Accounts));
        await using var leader = await year.Primary.ConnectAsync();
        await moment.Events.CompareAsync(year, "on the primary", leader, marksRemoved);
    }

    private async Task ReadStandbyAsync()
    {
        await year.UntilStandbyHasAllAsync();
        foreach (var port in PooledWriters.Ports.Append(ReadersPort))
        {
            try
            {
                await using var connection = await year.Other.ConnectAsync(year.Other.Nodes[0], port, Year.Writer);
                _ = await Region.QueryAsync(connection, "SELECT COUNT(*) FROM app.entries");
            }
            catch (Exception e) when (Region.IsFailure(e))
            {
                year.Found("standby's reads", $"port {port}: {e.Message}");
            }
        }
    }
}
