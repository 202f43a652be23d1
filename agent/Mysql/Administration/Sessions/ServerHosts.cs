using System.Collections.Concurrent;
using System.Data.Common;
using System.Net;
using MySqlHa.Connections;

namespace MySqlHa.Administration;

/// <summary>The hosts of all accounts of a server. Thread-safe.</summary>
public sealed class ServerHosts
{
    private const int MostRemembered = 20_000;

    /// <summary>The host is the first part of the table's key, so many accounts of one host cost no more than one.</summary>
    private const string Query =
        "SELECT DISTINCT Host AS host, SUBSTRING_INDEX(USER(), '@', -1) AS seen, @@skip_name_resolve AS numeric_only FROM mysql.user";

    private readonly ConcurrentDictionary<(IPAddress Client, IPAddress Proxy), bool> _toldApart = new();
    private readonly string[] _hosts;
    private readonly IPAddress? _seen;
    private readonly bool _resolvesNames;

    private ServerHosts(string[] hosts, IPAddress? seen, bool resolvesNames)
    {
        _hosts = hosts;
        _seen = seen;
        _resolvesNames = resolvesNames;
    }

    /// <summary>Returns <paramref name="last"/> if nothing has changed.</summary>
    public static async Task<ServerHosts?> ReadAsync(DbConnection connection, ServerHosts? last)
    {
        var rows = await connection.QueryAsync(Query);
        string[] hosts = [.. rows.Select(row => row.Text("host"))];
        var seen = IPAddress.TryParse(rows[0].Text("seen"), out var address) ? address : null;
        var resolvesNames = !rows[0].Flag("numeric_only");
        var isSame = last is not null && last._hosts.SequenceEqual(hosts) && Equals(last._seen, seen)
            && last._resolvesNames == resolvesNames;
        return isSame ? last : new ServerHosts(hosts, seen, resolvesNames);
    }

    /// <summary>The account's name of each connection, by its id; empty while it logs in. It has none without performance_schema.</summary>
    public static async Task<Dictionary<uint, string>?> UsersAsync(DbConnection connection)
    {
        var rows = await connection.QueryAsync(
            "SELECT PROCESSLIST_ID AS id, COALESCE(PROCESSLIST_USER, '') AS user FROM performance_schema.threads"
            + " WHERE PROCESSLIST_ID IS NOT NULL");
        return rows.DistinctBy(row => row.Number("id")).ToDictionary(row => (uint)row.Number("id"), row => row.Text("user"));
    }

    /// <summary>Behind NAT, the server sees another address than this machine's own.</summary>
    public IPAddress SeenFor(IPAddress own) => IPAddress.IsLoopback(own) ? own : _seen ?? own;

    /// <summary>False: the server chooses the same account for both addresses, whatever its name.</summary>
    public bool TellApart(IPAddress client, IPAddress proxy)
    {
        if (_toldApart.TryGetValue((client, proxy), out var known))
        {
            return known;
        }

        if (_toldApart.Count >= MostRemembered)
        {
            _toldApart.Clear();
        }

        return _toldApart[(client, proxy)] = Array.Exists(_hosts, host =>
            AccountHost.Matches(host, client, _resolvesNames) is not { } matches
            || matches != AccountHost.Matches(host, proxy, _resolvesNames));
    }
}
