using System.CommandLine;
using MySqlHa.ApiClient;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>Finds the leader for a command that writes through SQL for a long time. It asks all members, as any of them may fail.</summary>
internal sealed class ClusterLeader(ClusterClient members, MysqlAccount login) : IDisposable
{
    /// <summary>Throws <see cref="ClientException"/> if the cluster takes no writes, or no account or CA is known.</summary>
    public static Task<ClusterLeader> OpenAsync(ParseResult parse, ClusterClient client, ClusterView view, CancellationToken cancellation)
    {
        PrimaryOnly.Require(view, parse.CommandResult.Command.Name);
        return ForReadingAsync(parse, client, view, cancellation);
    }

    /// <summary>The same, also for a standby.</summary>
    public static async Task<ClusterLeader> ForReadingAsync(
        ParseResult parse, ClusterClient client, ClusterView view, CancellationToken cancellation)
    {
        var account = ElectionAccount.Of(parse, ViewText.RequiredLeader(view), ElectionAccount.Application);
        _ = await client.AuthorityAsync(cancellation); // without one, the search for a leader would go on in vain
        return new ClusterLeader(client.WithMembers(view), new MysqlAccount(account.User, account.Password));
    }

    /// <inheritdoc cref="FindLeader"/>
    public async Task<ServerAccess?> FindAsync(CancellationToken cancellation)
    {
        try
        {
            var now = ViewText.Leader(await members.ViewAsync(cancellation));
            return now is { Address: var at }
                ? ServerAccess.At(at.Host, at.MysqlPort, login, await members.TrustAsync([now], cancellation))
                : null;
        }
        catch (ClientException)
        {
            return null;
        }
    }

    public void Dispose() => members.Dispose();
}
