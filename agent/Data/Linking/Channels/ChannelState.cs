using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tables;

namespace MySqlHa.Linking;

/// <summary>A replication channel of the link, on either side, or of a standby.</summary>
public sealed partial class ChannelState(Row channel, Row? error)
{
    /// <summary>A channel that has stopped is created again after this time. Meanwhile its error can be read, and skipped.</summary>
    public static readonly TimeSpan Retry = TimeSpan.FromSeconds(20);

    /// <summary>ER_REPLICA_WORKER_STOPPED_PREVIOUS_THD_ERROR. It is only the result of another worker's error.</summary>
    private const int EarlierWorkerFailed = 3030;

    public string Name => channel.Text("name");

    public string Host => channel.Text("host");

    public bool Receives => channel["receiver"] == "ON";

    public bool Applies => channel["applier"] == "ON";

    /// <summary>Null: the applier has not failed.</summary>
    public (int Number, string Cause)? ApplierError => error?.Number("number") is { } number
        ? ((int)number, MysqlWords.OfApplier((int)number, error.Text("said")))
        : null;

    /// <summary>Null: the receiver has not failed.</summary>
    public string? ReceiverError => !Receives && channel.Number("number") != 0 ? Quoted.Of(channel.Text("said")) : null;

    public bool HasStopped => channel["receiver"] == "OFF" || channel["applier"] == "OFF";

    /// <summary>Where the event ends that could not be applied. MySQL tells that only in the error's text.</summary>
    public (string File, long Offset)? FailedAt =>
        Place().Match(error?.Text("said") ?? "") is { Success: true, Groups: var parts }
            ? (parts[1].Value, long.Parse(parts[2].Value, CultureInfo.InvariantCulture))
            : null;

    /// <summary>The GTID of the transaction that could not be applied, or else its place.</summary>
    public string? StoppedAt
    {
        get
        {
            var gtid = Gtid().Match(error?.Text("said") ?? "").Groups[1];
            if (gtid.Success && !IsAssigned(gtid.Value))
            {
                return gtid.Value;
            }

            return FailedAt is var (file, offset)
                ? FormattableString.Invariant($"{file}:{offset}")
                : null;
        }
    }

    /// <summary>The uuid that the channel gives to transactions without a GTID.</summary>
    public string? Assigns { get; init; }

    /// <summary>Null: there is no such channel.</summary>
    /// <param name="where">A condition on its configuration c.</param>
    public static async Task<ChannelState?> ReadAsync(
        TableReader server, string where, string? assigns = null)
    {
        var answers = await server.UseAsync(connection => connection.QueryAllAsync(
            $"""
            SELECT CHANNEL_NAME AS name, c.HOST AS host, s.SERVICE_STATE AS receiver, a.SERVICE_STATE AS applier,
              s.LAST_ERROR_NUMBER AS number, s.LAST_ERROR_MESSAGE AS said,
              (SELECT MAX(TIMESTAMPDIFF(MICROSECOND, APPLYING_TRANSACTION_IMMEDIATE_COMMIT_TIMESTAMP, NOW(6)))
                FROM performance_schema.replication_applier_status_by_worker w WHERE w.CHANNEL_NAME = c.CHANNEL_NAME) AS age
              FROM performance_schema.replication_connection_configuration c
              JOIN performance_schema.replication_connection_status s USING (CHANNEL_NAME)
              JOIN performance_schema.replication_applier_status a USING (CHANNEL_NAME) WHERE {where};
            SELECT LAST_ERROR_NUMBER AS number, LAST_ERROR_MESSAGE AS said FROM performance_schema.replication_connection_configuration c
              JOIN performance_schema.replication_applier_status_by_worker USING (CHANNEL_NAME)
              WHERE {where} AND LAST_ERROR_NUMBER NOT IN (0, {EarlierWorkerFailed})
              ORDER BY APPLYING_TRANSACTION_IMMEDIATE_COMMIT_TIMESTAMP;
            SELECT LAST_ERROR_NUMBER AS number, LAST_ERROR_MESSAGE AS said FROM performance_schema.replication_connection_configuration c
              JOIN performance_schema.replication_applier_status_by_coordinator USING (CHANNEL_NAME)
              WHERE {where} AND LAST_ERROR_NUMBER <> 0
            """));
        if (answers[0] is not [var found, ..])
        {
            return null;
        }

        var firstError = answers[1].Concat(answers[2]).FirstOrDefault();
        return new ChannelState(found, firstError) { Assigns = assigns };
    }

    /// <param name="who">The side that follows.</param>
    /// <param name="catchUp">Waits a second for what the other side has now. The time that it takes is the lag.</param>
    public async Task<LinkProgress> ProgressAsync(string who, Func<Task<bool>> catchUp)
    {
        var problem = ProblemOf(who);
        if (problem is not null || !Receives || HasStopped)
        {
            var cause = problem ?? $"{who} is connecting";
            return new LinkProgress
            {
                Problem = problem,
                StoppedAt = StoppedAt,
                WaitsFor = [cause],
            };
        }

        var begun = Stopwatch.GetTimestamp();
        var hasCaughtUp = await catchUp();
        if (hasCaughtUp)
        {
            var took = Stopwatch.GetElapsedTime(begun);
            return new LinkProgress { LagSeconds = Math.Round(took.TotalSeconds, 3) };
        }

        double? lag = channel["age"] is null
            ? null
            : Math.Max(1, Math.Round(channel.Number("age") / 1e6, 1));
        return new LinkProgress
        {
            LagSeconds = lag,
            WaitsFor = [$"{who} lags by more than a second"],
        };
    }

    private string? ProblemOf(string who)
    {
        if (ApplierError is var (_, cause))
        {
            var orSkip = StoppedAt is { } at ? $", or run 'mysqlha link skip {at}'" : "";
            return $"{who} cannot apply a transaction ({cause}); remove the cause{orSkip}";
        }

        return ReceiverError is { } said
            ? $"{who} cannot receive from {Host} ({said}); check the network and the binary logs"
            : null;
    }

    private bool IsAssigned(string gtid) =>
        Assigns is { } uuid && gtid.StartsWith(uuid, StringComparison.Ordinal);

    [GeneratedRegex(@" log (\S*), end_log_pos ([0-9]{1,18})")]
    private static partial Regex Place();

    [GeneratedRegex(@"\A[^']*'([0-9a-f-]{36}(?::\w+)?:[0-9]+)'")]
    private static partial Regex Gtid();
}
