using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tables;

namespace MySqlHa.Linking;

/// <summary>One session on the source and one on the leader. Each logs in when it is first used.</summary>
public sealed class LinkSessions(
    ILinkNode node, LinkSource source, MysqlAccount account, CancellationToken cancellation)
    : IAsyncDisposable
{
    /// <summary>Patterns of the tables that stay on their side. The first one also keeps account statements there.</summary>
    public static readonly string[] OwnTables = ["mysql.%", "sys.%", "mysqlha%.%"];

    /// <summary>For the killed session to end. It keeps the lock until its statement is rolled back.</summary>
    private const int FenceSeconds = 5;

    public ILinkNode Node => node;

    public CancellationToken Cancellation => cancellation;

    public TableReader Source { get; } = new(AccessTo(source, account), cancellation)
    {
        LimitsScans = false,
    };

    public TableReader Cluster { get; } = new(node.Agent, cancellation) { LimitsScans = false };

    public static ServerAccess AccessTo(LinkSource source, MysqlAccount account) =>
        ServerAccess.At(source.Host, source.Port, account, source.Authority is { } pem ? SourceTrust.Of(source.Host, pem) : null);

    public static string Filter(string channel) => "CHANGE REPLICATION FILTER REPLICATE_WILD_IGNORE_TABLE ="
        + $" ({string.Join(", ", OwnTables.Select(Sql.Quoted))}) FOR CHANNEL {Sql.Quoted(channel)}";

    public static RefusedException Refused(string why) => new(RefusalReason.Unfit, why);

    /// <summary>
    /// Call it before the source is changed. It ends the session of an earlier leader or agent, whose statement might otherwise arrive
    /// late. One that comes later has no lease.
    /// </summary>
    public async Task FenceAsync()
    {
        var name = Sql.Quoted(account.User);
        var holder = await Source.RowAsync(
            $"SELECT COALESCE(NULLIF(IS_USED_LOCK({name}), CONNECTION_ID()), 0) AS id");
        var id = holder.Number("id");
        if (id > 0)
        {
            _ = await Source.TryAsync(Kills.Sql(id), Kills.UnknownThread);
        }

        var locked = await Source.RowAsync($"SELECT GET_LOCK({name}, {FenceSeconds}) AS taken");
        if (locked["taken"] != "1" || !node.LeaseRuns())
        {
            throw Refused(
                "another agent is changing the source, or the lease has ended; try again");
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Source.DisposeAsync();
        await Cluster.DisposeAsync();
    }
}
