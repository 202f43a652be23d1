using System.Data.Common;
using System.Globalization;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Benchmarks;

/// <summary>
/// Sessions that create and drop tables on the leader, all at once. Followers apply such statements one after the other, so they fall
/// behind. The load ends when the leader dies.
/// </summary>
internal sealed class SerialLoad : IAsyncDisposable
{
    private const int Sessions = 8;

    /// <summary>Seconds that the best follower should lag.</summary>
    private const double Enough = 5;

    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(30);

    private readonly IReadOnlyList<Task> _sessions;
    private volatile bool _isOver;

    private SerialLoad(IEnumerable<DbConnection> connections) =>
        _sessions = [.. connections.Select((connection, number) => Task.Run(() => WriterOf(connection, number).RunAsync(() => _isOver)))];

    public static async Task<SerialLoad> StartAsync(BenchmarkedCluster cluster, int leader) =>
        new(await Task.WhenAll(Enumerable.Range(0, Sessions).Select(_ => cluster.ConnectAsync(leader, within: 10))));

    /// <summary>Waits until the best follower lags enough or the time limit passes, and returns its lag in seconds.</summary>
    public async Task<double> UntilBehindAsync(WritersProbe probe, IEnumerable<int> followers)
    {
        var lag = 0.0;
        _ = await Eventually.HoldsInTimeAsync(IsBehindAsync, Longest.TotalSeconds, every: TimeSpan.FromMilliseconds(200));
        return lag;

        async Task<bool> IsBehindAsync()
        {
            lag = (await Task.WhenAll(followers.Select(probe.LagAsync))).Min();

            // If the load has stopped by itself, the measurement is meaningless.
            if (lag < Enough && _sessions.FirstOrDefault(session => session.IsCompleted) is { } ended)
            {
                await ended;
            }

            return lag >= Enough;
        }
    }

    public async ValueTask DisposeAsync()
    {
        _isOver = true;
        // The sessions lose their connections when the leader dies.
        await Task.WhenAll(_sessions).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private static Writer<DbConnection> WriterOf(DbConnection opened, int number) => new()
    {
        Connect = () => Task.FromResult(opened),
        Write = async connection =>
        {
            var table = string.Create(CultureInfo.InvariantCulture, $"t.changed{number}");
            _ = await SqlClient.DoAsync(connection, $"CREATE TABLE {table} (id INT PRIMARY KEY)", within: 60);
            _ = await SqlClient.DoAsync(connection, $"DROP TABLE {table}", within: 60);
        },
    };
}
