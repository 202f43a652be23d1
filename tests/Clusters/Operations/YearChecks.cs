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

    private const int ReadersPort = 6447;
    private static readonly TimeSpan WritersPatience = TimeSpan.FromSeconds(45);

    /// <param name="withStandby">False: the next step begins while the standby may still be behind.</param>
    public async Task RunAsync(bool withStandby)
    {
        if (year.Writers is not { } writers)
        {
            return;
        }

        await AwaitWritersAsync(writers);
        await writers.PauseAsync(async attempts =>
        {
            await RecordMomentAsync(attempts);
            await ComparePrimaryAsync();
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
        var contents = await ApplicationView.ContentsAsync(judge);
        year.Moments.Add(new Moment(DateTimeOffset.UtcNow, $"{year.Primary}: {situation ?? $"{year.OtherRole}"}", contents));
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

    private async Task ComparePrimaryAsync()
    {
        var node = year.Primary.Nodes[year.Moments.Count % year.Primary.Nodes.Count];
        await using var judge = await PlainJudge.ConnectAsync(year.Application);
        var behaviour = await ApplicationView.BehaviourAsync(judge);
        var logins = await ApplicationView.LoginsAsync(PlainJudge.Host, PlainJudge.Port, year.Logins);
        foreach (var port in PooledWriters.Ports)
        {
            await using var connection = await year.Primary.ConnectAsync(node, port);
            year.Compare($"behaviour on port {port}", behaviour, await ApplicationView.BehaviourAsync(connection));
            year.Compare(Rows, year.Moments[^1].Contents, await ApplicationView.ContentsAsync(connection));
        }

        year.Compare("logins", logins, await ApplicationView.LoginsAsync(node.Host, ClusterNode.LeaderPort, year.Logins));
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
