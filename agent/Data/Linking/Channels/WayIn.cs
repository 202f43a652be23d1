using System.Diagnostics;
using System.Net;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Tables;
using static System.FormattableString;

namespace MySqlHa.Linking;

/// <summary>
/// The leader's channel from the source. It starts at a file and position, also if the source has GTIDs: otherwise all nodes and backups
/// would need those from before the copy in gtid_purged. Each call of <see cref="KeepAsync"/> moves it one state on:
/// <list type="bullet">
/// <item>Absent, or stopped for a while: the first unapplied transaction is proposed as the position, with a new uuid.</item>
/// <item>Proposed, and now logged: the channel starts there.</item>
/// <item>Running: the position is moved forward from time to time.</item>
/// </list>
/// It never starts under a uuid that is not logged. The next leader counts the transactions of that uuid to find its place, so it would
/// apply some twice.
/// </summary>
internal sealed class WayIn(LocalServer server)
{
    /// <summary>Each position costs a log entry. An older one leaves the next leader more of the source's log to list.</summary>
    private static readonly TimeSpan LogEvery = TimeSpan.FromSeconds(30);

    private readonly Stopwatch _sinceStart = new();
    private readonly Stopwatch _sinceLogged = new();
    private string? _proposedUuid;
    private string? _startedUuid;

    /// <summary>A statement for the leader that waits for all that the source has written by now.</summary>
    public static async Task<string> WaitStatementAsync(TableReader source, int seconds)
    {
        var end = await SourceLog.EndAsync(source);
        return Invariant(
            $"SELECT IFNULL(SOURCE_POS_WAIT({Sql.Quoted(end.File)}, {end.Offset}, {seconds}, '{LinkChannel.Name}'), -1) < 0 AS late");
    }

    public static async Task<bool> CatchUpAsync(LinkSessions both)
    {
        var wait = await WaitStatementAsync(both.Source, 1);
        var waited = await both.Cluster.RowAsync(wait);
        return !waited.Flag("late");
    }

    public static async Task<LinkProgress> ProgressAsync(LinkSessions both, LinkRecord link) =>
        await StateAsync(both, link) is { } state
            ? await state.ProgressAsync("the cluster", () => CatchUpAsync(both))
            : new LinkProgress { WaitsFor = ["the cluster is connecting"] };

    public Task RemoveAsync(LinkSessions both)
    {
        _proposedUuid = null;
        _startedUuid = null;
        return both.Cluster.UseAsync(LinkChannel.RemoveAsync);
    }

    /// <summary>Keeps the channel running. Returns a position that has to be logged first; null: none.</summary>
    public async Task<LinkPosition?> KeepAsync(LinkSessions both, LinkRecord link)
    {
        var at = link.Position!;
        if (_proposedUuid == at.Uuid)
        {
            _proposedUuid = null;
            await StartAsync(both, link);
            return null;
        }

        var state = _startedUuid == at.Uuid ? await StateAsync(both, link) : null;
        var isDueForRetry = state is { HasStopped: true }
            && _sinceStart.Elapsed > ChannelState.Retry;
        if (state is null || isDueForRetry)
        {
            var next = await StopAsync(both, at);
            _proposedUuid = SourceLog.NewUuid();
            return next with { Uuid = _proposedUuid, Counted = 0 };
        }

        if (_sinceLogged.Elapsed < LogEvery)
        {
            return null;
        }

        _sinceLogged.Restart();
        var executed = await both.Cluster.ExecutedAsync();
        var reached = await SourceLog.AdvanceAsync(both.Source, at, executed);
        return reached != at ? reached : null;
    }

    /// <summary>Returns the position after the transaction at which the channel has stopped.</summary>
    public async Task<LinkPosition> SkipAsync(
        LinkSessions both, LinkRecord link, string? transaction)
    {
        var state = await StateAsync(both, link);
        var isNamed = transaction is not null && state?.StoppedAt == transaction;
        if (!isNamed || state is not { FailedAt: var (file, offset), HasStopped: true })
        {
            throw NotStoppedAt(transaction);
        }

        var start = await StopAsync(both, link.Position!);
        var next = await SourceLog.AfterAsync(both.Source, start);
        var beginsBeforeFailure = start.File == file && start.Offset < offset;
        var reachesFailure = next.File != file || offset <= next.Offset;
        if (!beginsBeforeFailure || !reachesFailure)
        {
            throw LinkSessions.Refused("earlier transactions are still to be applied; try again");
        }

        return next;
    }

    internal static RefusedException NotStoppedAt(string? transaction) =>
        LinkSessions.Refused(
            $"the link has not stopped at '{transaction}'; see 'mysqlha link status'");

    private static Task<ChannelState?> StateAsync(LinkSessions both, LinkRecord link) =>
        ChannelState.ReadAsync(
            both.Cluster, $"CHANNEL_NAME = '{LinkChannel.Name}'", link.Position?.Uuid);

    /// <summary>Removes the channel, and returns where it has to go on.</summary>
    private async Task<LinkPosition> StopAsync(LinkSessions both, LinkPosition at)
    {
        await RemoveAsync(both);
        return await SourceLog.AdvanceAsync(both.Source, at, await both.Cluster.ExecutedAsync());
    }

    private async Task StartAsync(LinkSessions both, LinkRecord link)
    {
        var source = link.Source;
        var at = link.Position!;
        var account = both.Node.OnSource;
        var verifying = "";
        if (source.Authority is { } pem)
        {
            var file = Path.Combine(Path.GetDirectoryName(both.Node.Agent.Socket)!, "link-ca.pem");
            await File.WriteAllTextAsync(file, pem, both.Cancellation);
            var verifiesName = IPAddress.IsValid(source.Host) ? 0 : 1;
            verifying = $"SOURCE_SSL_CA = {Sql.Quoted(file)}, SOURCE_SSL_VERIFY_SERVER_CERT = {verifiesName},";
        }

        await server.StartLinkAsync(Invariant(
            $"""
            CHANGE REPLICATION SOURCE TO SOURCE_HOST = {Sql.Quoted(source.Host)}, SOURCE_PORT = {source.Port}, SOURCE_SSL = 1, {verifying}
              SOURCE_LOG_FILE = {Sql.Quoted(at.File)}, SOURCE_LOG_POS = {at.Offset}, SOURCE_CONNECT_RETRY = 1,
              SOURCE_HEARTBEAT_PERIOD = 0.5, SOURCE_RETRY_COUNT = 1000000000,
              ASSIGN_GTIDS_TO_ANONYMOUS_TRANSACTIONS = {Sql.Quoted(at.Uuid)} {LinkChannel.For};
            {LinkSessions.Filter(LinkChannel.Name)};
            START REPLICA USER = {Sql.Quoted(account.User)} PASSWORD = {Sql.Quoted(account.Password)} {LinkChannel.For}
            """), both.Cancellation);
        _startedUuid = at.Uuid;
        _sinceStart.Restart();
        _sinceLogged.Restart();
    }
}
