using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Administration;

/// <summary>What <see cref="ServerNotes"/> are made of, read in one round trip.</summary>
/// <param name="IsOpen">Clients can log in.</param>
/// <param name="TlsRefusals">Since the server's start; null: none, or they are not counted.</param>
public sealed record ServerFacts(bool IsOpen, bool HasTimeZones, ApplicationPassword Password, TlsRefusals? TlsRefusals)
{
    private const string Query =
        $"""
        SELECT @@global.offline_mode AS closed, EXISTS (SELECT 1 FROM mysql.time_zone_name) AS zones;
        {ApplicationPassword.Query};
        SELECT SUM_ERROR_RAISED AS n, FLOOR(UNIX_TIMESTAMP(LAST_SEEN)) AS seen FROM performance_schema.events_errors_summary_global_by_error
          WHERE ERROR_NUMBER = 3159 AND SUM_ERROR_RAISED > 0
        """;

    public static async Task<ServerFacts> ReadAsync(DbConnection connection)
    {
        var answers = await connection.QueryAllAsync(Query);
        var server = answers[0][0];
        var password = ApplicationPassword.Of(answers[1][0]);
        var refusals = answers[2] is [var row] ? RefusalsOf(row) : null;
        return new ServerFacts(!server.Flag("closed"), server.Flag("zones"), password, refusals);
    }

    public static async Task<GtidSet> ExecutedAsync(DbConnection connection) =>
        (await connection.RowAsync("SELECT @@global.gtid_executed AS executed")).Gtids("executed");

    private static TlsRefusals RefusalsOf(Row row) =>
        new(row.Number("n"), DateTimeOffset.FromUnixTimeSeconds(row.Number("seen")));
}
