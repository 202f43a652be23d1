using MySqlHa.Connections;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Tables;

namespace MySqlHa.Standby;

/// <summary>
/// On the leader of a former primary: ends each session that was refused a write. A pool keeps such a connection for ever, and looks the
/// application's name up again only for a new one. Readers stay.
/// </summary>
internal sealed class RefusedWriters(IStandbyNode node)
{
    private const string Count =
        "SELECT SUM_ERROR_RAISED AS n FROM performance_schema.events_errors_summary_global_by_error WHERE ERROR_NUMBER = 1290";

    private const string Sessions =
        """
        SELECT t.PROCESSLIST_ID AS id FROM performance_schema.events_errors_summary_by_thread_by_error e
          JOIN performance_schema.threads t USING (THREAD_ID)
          WHERE e.ERROR_NUMBER = 1290 AND e.SUM_ERROR_RAISED > 0 AND t.NAME = 'thread/sql/one_connection'
          AND t.PROCESSLIST_USER <> SUBSTRING_INDEX(USER(), '@', 1)
        """;

    private static readonly TimeSpan Every = TimeSpan.FromSeconds(1);

    private bool IsReplacedLeader => node.Standby is { Phase: not StandbyPhase.Primary } record
        && node.View is { Established: true } view
        && view.Leader == view.Self
        && record.WasReplaced(view.ClusterId);

    public BackgroundJob Job() =>
        new("refused-writers", "end the sessions that were refused a write", () => Every, RoundAsync) { HasLongRounds = true };

    private async Task RoundAsync(CancellationToken cancellation)
    {
        if (IsReplacedLeader)
        {
            // A server that fails here loses its sessions anyway.
            _ = await Outcomes.OfAsync(() => WatchAsync(cancellation), () => "the sessions that were refused a write");
        }
    }

    private async Task<Nothing> WatchAsync(CancellationToken cancellation)
    {
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(cancellation, node.Life);
        await using var server = new TableReader(node.Agent, ends.Token);
        var seen = 0L;
        while (IsReplacedLeader)
        {
            // The list of sessions is long, so it is read only after a refusal.
            var refusals = (await server.RunAsync(Count)).Sum(row => row.Number("n"));
            if (refusals != seen)
            {
                seen = refusals;
                var found = await server.RunAsync(Sessions);
                _ = await server.UseAsync(c => Kills.AllAsync(c, Sessions, [.. found.Select(row => row.Number("id"))]));
            }

            await Task.Delay(Every, ends.Token);
        }

        return default;
    }
}
