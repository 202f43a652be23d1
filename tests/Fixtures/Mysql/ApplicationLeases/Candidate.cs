using System.Collections.Concurrent;
using System.Data.Common;
using System.Diagnostics;
using MySqlHa.Connections;

namespace MySqlHa.Tests.Fixtures.ApplicationLeases;

/// <summary>
/// Simulates an application's candidate: it campaigns, sometimes resigns or pauses for longer than its lease, and records its beliefs. It
/// treats any error as a missing answer, and reconnects after an error or after <paramref name="timeout"/> without an answer.
/// </summary>
internal sealed class Candidate(
    string service, string name, TimeSpan lease, TimeSpan timeout, Func<Task<DbConnection>> connect, ConcurrentQueue<Belief> beliefs,
    int seed)
{
    private readonly Random _random = new(seed);
    private readonly List<string> _errors = [];
    private DbConnection? _connection;
    private Belief? _belief;

    /// <summary>The errors of candidates that have stopped, each with its count.</summary>
    public static string ErrorsOf(IEnumerable<Candidate> candidates) =>
        string.Join(", ", candidates.SelectMany(c => c._errors).CountBy(e => e).Select(e => $"{e.Value} x {e.Key}").DefaultIfEmpty("none"));

    public async Task RunAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            var pause = lease / 6 * (0.5 + _random.NextDouble());
            try
            {
                await CampaignAsync();
                if (_belief is { } belief)
                {
                    var chance = _random.Next(12);
                    if (chance == 0)
                    {
                        pause = lease * 1.5; // as if it were frozen: its belief ends by itself
                    }
                    else if (chance == 1)
                    {
                        ReplaceBelief(null); // stop leading before resigning
                        _ = await RowAsync($"CALL mysqlha_election.resign('{service}', '{name}', {belief.Term})");
                    }
                }
            }
            catch (Exception e) when (e is DbException or TimeoutException or IOException or InvalidOperationException
                or OperationCanceledException or NullReferenceException or System.Net.Sockets.SocketException)
            {
                _errors.Add(e.Message.Split('(')[0]);
                Disconnect();
            }

            try
            {
                await Task.Delay(pause, stop);
            }
            catch (OperationCanceledException)
            {
                // The run has ended.
            }
        }

        ReplaceBelief(null);
        Disconnect();
    }

    /// <summary>Records the current belief, which ends now at the latest, and replaces it.</summary>
    private void ReplaceBelief(Belief? next)
    {
        if (_belief is { } last)
        {
            beliefs.Enqueue(last with { Until = Math.Min(last.Until, next?.From ?? Stopwatch.GetTimestamp()) });
        }

        _belief = next;
    }

    private async Task CampaignAsync()
    {
        var sent = Stopwatch.GetTimestamp();
        var row = await RowAsync($"CALL mysqlha_election.campaign('{service}', '{name}', {(long)lease.TotalMilliseconds})");
        var until = sent + (row.Number("hold_ms") * Stopwatch.Frequency / 1000);
        ReplaceBelief(row.Flag("leads") ? new Belief(service, name, row.Number("term"), Stopwatch.GetTimestamp(), until) : null);
    }

    private async Task<Row> RowAsync(string sql)
    {
        // On a thread of its own: a driver's asynchronous call may block.
        var connection = _connection ??= await connect();
        return await Task.Run(() => connection.RowAsync(sql)).WaitAsync(timeout);
    }

    private void Disconnect()
    {
        if (Interlocked.Exchange(ref _connection, null) is { } connection)
        {
            _ = Task.Run(() =>
            {
                try
                {
                    connection.Dispose();
                }
                catch (Exception e) when (e is DbException or IOException or InvalidOperationException or NullReferenceException)
                {
                    // The connection is abandoned, so its errors do not matter.
                }
            });
        }
    }
}
