using System.Diagnostics;

namespace MySqlHa.Connections;

/// <summary>Returns the access to the current leader over TCP; null: there is none.</summary>
public delegate Task<ServerAccess?> FindLeader(CancellationToken cancellation);

/// <summary>Lets a command's long work go on through a change of leader.</summary>
public static class LeaderSearch
{
    /// <summary>Ends work that always costs its connection.</summary>
    public const int MaxAttempts = 20;

    /// <summary>Work under which this many servers have died may be the cause, and must not reach the last one.</summary>
    public const int MaxDeaths = 2;

    /// <summary>How long the next leader is waited for. It may have many rows to apply first.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(10);

    /// <summary>The same until a leader was reached, because the address may be wrong.</summary>
    public static readonly TimeSpan ShortPatience = TimeSpan.FromSeconds(15);

    /// <summary>How often work that waits for an answer asks who leads. Each time is a request to an agent.</summary>
    public static readonly TimeSpan Glance = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan BetweenLogins = TimeSpan.FromMilliseconds(200);

    /// <summary>False: no leader was ready in time.</summary>
    /// <param name="isReady">Logs in, and tells whether the server takes writes.</param>
    public static async Task<bool> ReachAsync(
        this FindLeader find, TimeSpan patience, Func<ServerAccess, Task<bool>> isReady, CancellationToken cancellation)
    {
        var waited = Stopwatch.StartNew();
        while (waited.Elapsed < patience)
        {
            if (await find(cancellation) is { } access && await isReady(access))
            {
                return true;
            }

            await Task.Delay(BetweenLogins, cancellation);
        }

        return false;
    }

    /// <summary>Right after a lost connection: a server that has handed over, or has ended the session, still greets.</summary>
    public static async Task<bool> HasDiedAsync(string host, int port, CancellationToken cancellation) =>
        !await Greeting.WaitAsync(host, port, Glance, cancellation);

    /// <summary>Returns when the work has ended. A frozen or unreachable leader does not close its connections.</summary>
    /// <param name="abort">Ends the work. It is called if another server than this one leads.</param>
    public static async Task WatchAsync(
        this FindLeader find, (string Host, int Port)? server, Task work, Action abort, CancellationToken cancellation)
    {
        while (!work.IsCompleted)
        {
            await work.WaitAsync(Glance, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            var leader = work.IsCompleted || cancellation.IsCancellationRequested ? null : await find(cancellation);
            if (leader is not null && leader.Remote != server)
            {
                abort();
            }
        }
    }
}
