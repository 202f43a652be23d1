using MySqlHa.Connections;

namespace MySqlHa.Replication;

/// <summary>How mysqld verifies the member from which it replicates or clones.</summary>
/// <param name="AuthorityFile">mysqld reads it for each connection; empty: the member is not verified.</param>
/// <param name="VerifiesAddress">The certificate has to name the member's address. A clone cannot check that.</param>
public sealed record PeerCheck(string AuthorityFile, bool VerifiesAddress)
{
    public static PeerCheck None { get; } = new("", VerifiesAddress: false);

    /// <summary>
    /// Stops a receiver that verifies this source in another way, because only a stopped one can be changed. The node then attaches it
    /// again, as after any stop. False: it was left running although it differs.
    /// </summary>
    /// <param name="mayInterrupt">Whether a receiver that is connected may be stopped too.</param>
    public async Task<Outcome<bool>> StopOtherAsync(ServerAccess access, string host, int port, bool mayInterrupt, CancellationToken limit)
    {
        await using var aside = new MysqlSession(access);
        return await Outcomes.RunAsync(aside, async connection =>
        {
            var channel = await Receiving.ChannelAsync(connection);
            if (channel is null || channel.Text("host") != host || channel.Number("port") != port || Of(channel) == this)
            {
                return true;
            }

            var mayStop = mayInterrupt || channel.Text("receiver") != "ON";
            if (mayStop)
            {
                await Receiving.StopReceiverAsync(connection);
            }

            return mayStop;
        }, limit);
    }

    /// <param name="channel">The answer to <see cref="Statements.Channel"/>.</param>
    internal static PeerCheck Of(Row channel) => new(channel.Text("authority"), channel.Flag("verifies_address"));
}
