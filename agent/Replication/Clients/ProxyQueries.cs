using System.Data.Common;
using System.Net;
using System.Text;
using MySqlHa.Model;

namespace MySqlHa.Replication;

/// <summary>What session proxies need to know from a server, and may not read with their clients' accounts.</summary>
internal static class ProxyQueries
{
    /// <summary>
    /// If the same accounts match both addresses, the server chooses the same one for both. Null: this follower's accounts may be outdated.
    /// </summary>
    public static async Task<Admission?> AdmitAsync(DbConnection connection, AdmissionQuestion question, bool leads)
    {
        if (!leads && await connection.QueryAsync(
            "SELECT 1 AS applied FROM performance_schema.replication_connection_status WHERE CHANNEL_NAME = '' AND SERVICE_STATE = 'ON'"
            + " AND WAIT_FOR_EXECUTED_GTID_SET(RECEIVED_TRANSACTION_SET, 1) = 0") is [])
        {
            return null;
        }

        // The server converts a name from the client's character set, so one that is not ASCII may stand for any other.
        var users = Ascii.IsValid(question.User) ? $"User = {Sql.Quoted(question.User)}" : "LENGTH(User) <> CHAR_LENGTH(User)";
        var answers = await connection.QueryAllAsync("SELECT @@require_secure_transport AS secure, @@skip_name_resolve AS numeric_only;"
            + $" SELECT Host AS host, ssl_type AS tls FROM mysql.user WHERE User = '' OR {users}");
        if (!IPAddress.TryParse(question.Client, out var client) || !IPAddress.TryParse(question.Proxy, out var proxy)
            || !IsPlain(question.User))
        {
            return new Admission(SameAccount: false, NeedsTls: true);
        }

        bool? Matches(Row account, IPAddress address) =>
            AccountHost.Matches(account.Text("host"), address, !answers[0][0].Flag("numeric_only"));
        var candidates = answers[1].Where(a => Matches(a, client) != false || Matches(a, proxy) != false).ToList();
        return new Admission(
            client.Equals(proxy)
                || candidates.All(a => Matches(a, client) == true && Matches(a, proxy) == true && a.Text("tls") is "" or "ANY"),
            answers[0][0].Flag("secure") || candidates.Any(a => a.Text("tls").Length > 0));
    }

    /// <summary>Null: performance_schema does not show it.</summary>
    public static async Task<HiddenState?> HiddenAsync(DbConnection connection)
    {
        var answers = await connection.QueryAllAsync(
            "SELECT @@server_uuid AS uuid FROM performance_schema.setup_instruments"
            + " WHERE NAME = 'wait/lock/metadata/sql/mdl' AND ENABLED = 'YES';"
            + " SELECT t.PROCESSLIST_ID AS id FROM performance_schema.metadata_locks l STRAIGHT_JOIN performance_schema.threads t"
            + " ON t.THREAD_ID = l.OWNER_THREAD_ID WHERE l.OBJECT_TYPE IN ('USER LEVEL LOCK', 'LOCKING SERVICE')"
            + " AND l.LOCK_STATUS = 'GRANTED' AND t.PROCESSLIST_ID IS NOT NULL;"
            + " SELECT t.PROCESSLIST_ID AS id, LOWER(v.VARIABLE_NAME) AS name FROM performance_schema.user_variables_by_thread v"
            + " STRAIGHT_JOIN performance_schema.threads t ON t.THREAD_ID = v.THREAD_ID"
            + " WHERE v.VARIABLE_VALUE IS NOT NULL AND t.PROCESSLIST_ID IS NOT NULL;"
            + " SELECT ID AS id FROM information_schema.INNODB_SESSION_TEMP_TABLESPACES WHERE PURPOSE = 'USER' UNION ALL"
            + " SELECT t.PROCESSLIST_ID FROM performance_schema.prepared_statements_instances p STRAIGHT_JOIN performance_schema.threads t"
            + " ON t.THREAD_ID = p.OWNER_THREAD_ID WHERE p.STATEMENT_NAME IS NOT NULL AND t.PROCESSLIST_ID IS NOT NULL");
        return answers[0] is not [var server] ? null : new HiddenState(
            server.Text("uuid"),
            [.. answers[1].Select(row => (uint)row.Number("id"))],
            [.. answers[3].Select(row => (uint)row.Number("id"))],
            answers[2].GroupBy(row => (uint)row.Number("id")).ToDictionary(g => g.Key, g => g.Select(row => row.Text("name")).ToArray()));
    }

    /// <summary>The server drops quotes around a name and cuts a long one, so these could stand for another account.</summary>
    private static bool IsPlain(string user) => user.Length <= 32 && !user.StartsWith('\'');
}
