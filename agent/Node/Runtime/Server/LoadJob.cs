using System.Diagnostics;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Replication;

namespace MySqlHa.Runtime;

/// <summary>On every node: keeps the statistics of statements recent, and the slow query log small.</summary>
internal sealed class LoadJob
{
    private const long LongestSlowLog = 32 << 20;
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(5);
    private readonly Stopwatch _period = Stopwatch.StartNew();

    public async Task<string> CheckAsync(LocalServer server, CancellationToken life)
    {
        var turns = _period.Elapsed >= Period;
        if (turns)
        {
            _period.Restart();
        }

        var outcome = await server.InspectAsync(async connection =>
        {
            await ServerActivity.RotateSlowLogAsync(connection, LongestSlowLog);
            await server.Activity.KeepRecentAsync(connection, turns);
            return default(Nothing);
        }, life);
        return outcome is Outcome<Nothing>.Failed ? ServerCalls.Sentence(outcome) : "";
    }
}
