using MySqlHa.Binlogs;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Replication;

namespace MySqlHa.Standby;

/// <summary>
/// Gives a follower transactions from another follower's relay log, which MySQL itself cannot serve. They arrive through the usual channel,
/// so the server stores, checks and applies them like those from a leader.
/// </summary>
public static class CommitFeed
{
    private const string Loopback = "127.0.0.1";

    /// <summary>
    /// Returns what the server holds afterwards, with its receiver off. Throws <see cref="IOException"/> or
    /// <see cref="OperationCanceledException"/>, and then the receiver may still run.
    /// </summary>
    /// <param name="holds">Asks the server whether it has received all of the events.</param>
    public static async Task<Outcome<GtidSet>> RunAsync(
        LocalServer server,
        string version,
        byte[] events,
        Func<Task<bool>> holds,
        CancellationToken cancellation)
    {
        using var source = new LoopbackSource();
        await using var abort = cancellation.Register(source.Abort);
        using var log = BinlogReader.Open(new MemoryStream(events)) ?? throw new IOException("the fetched commits are not a relay log");
        var order = new FollowOrder(Loopback, source.Listen(), "feed", source.Password, Loopback, Acknowledge: false, OpenToReaders: false)
        {
            ConnectTimeout = TimeSpan.Zero,
        };
        if (await server.FollowAsync(order, cancellation) is not Outcome<Following>.Done)
        {
            throw new IOException("mysqld did not start its receiver");
        }

        await source.AcceptAsync(version, cancellation);
        await source.SendAsync(log);
        while (!await holds())
        {
            await Task.Delay(5, cancellation);
        }

        return await server.PromiseAsync(cancellation);
    }
}
