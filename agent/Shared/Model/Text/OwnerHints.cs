using System.Globalization;

namespace MySqlHa.Model;

/// <summary>Lines of the status commands about things that the owner has to act on, although the cluster is healthy.</summary>
public static class OwnerHints
{
    public const string NoBackups = "none, so deleted data cannot be restored";

    private static readonly TimeSpan Recent = TimeSpan.FromHours(1);

    public static IEnumerable<string> Of(ClusterView view, DateTimeOffset now)
    {
        var refusals = view.Members.Select(m => m.TlsRefusals).OfType<TlsRefusals>().ToList();
        if (refusals.Exists(r => now - r.LastAt < Recent))
        {
            var last = refusals.Max(r => r.LastAt).UtcDateTime;
            yield return string.Create(CultureInfo.InvariantCulture,
                $"logins: {refusals.Sum(r => r.Count)} refused because the client used no TLS (error 3159), last at {last:u}.")
                + " Programs may blame the password or the host. Switch TLS on there ('mysqlha dsn --driver NAME' shows how),"
                + " or run 'mysqlha config set require_secure_transport=OFF'";
        }

        foreach (var member in view.Members)
        {
            if (member.NeedsReboot is { } need)
            {
                var since = need.Since.ToString("u", CultureInfo.InvariantCulture);
                yield return $"reboot: {member.Name} has needed one since {since} ({need.Why}); run 'mysqlha reboot --rolling'";
            }
        }

        var leader = view.Leader is { } id ? view.Member(id) : null;
        if (leader?.BlockedTable is { } blocked)
        {
            yield return $"locks: {blocked.Describe()}";
        }

        // A leader without ackers is the only copy, so no failover undoes its commits.
        if (leader?.BinlogReaders is { } readers && view.AcksNeeded > 0)
        {
            var port = view.Proxy?.Binlog is { } binlog ? $"port {binlog.Port}" : "a follower";
            yield return $"binary log: the leader refuses {string.Join(", ", readers)}, because a failover may undo its commits."
                + $" Connect such readers to {port}";
        }

        if (leader?.PasswordRotation is { Finished: false })
        {
            yield return "password: the application's old password still works;"
                + " run 'mysqlha user rotate --finish' when all clients have the new one";
        }

        if (leader?.TimeZones == ServerNotes.Unavailable)
        {
            yield return "time zones: names like Europe/Berlin are unknown;"
                + $" install tzdata and mysql_tzinfo_to_sql on {leader.Name}, and restart its agent";
        }
    }
}
