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
        return new ServerFacts(
            !answers[0][0].Flag("closed"), answers[0][0].Flag("zones"), ApplicationPassword.Of(answers[1][0]),
            answers[2] is [var row] ? new TlsRefusals(row.Number("n"), DateTimeOffset.FromUnixTimeSeconds(row.Number("seen"))) : null);
    }

    public static async Task<GtidSet> ExecutedAsync(DbConnection connection) =>
        (await connection.RowAsync("SELECT @@global.gtid_executed AS executed")).Gtids("executed");
}
