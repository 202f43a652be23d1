using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>
/// The command with which a tool changes a table online. TABLE, CHANGE and PASSWORD are placeholders.
/// docs/applications/schema-changes.md explains the options.
/// </summary>
/// <param name="Name">As on the command line.</param>
/// <param name="Of">Gets the port to the leader, and the port for the binary log; null: the cluster has no followers.</param>
internal sealed record SchemaChangeTool(string Name, Func<DriverString.Wanted, int?, string> Of)
{
    public static IReadOnlyList<SchemaChangeTool> All { get; } =
        [new("pt-online-schema-change", Percona), new("gh-ost", GhOst)];

    /// <summary>Its DSN has no key for a CA, so it needs an option file. Its own search for followers would fix their addresses.</summary>
    private static string Percona(DriverString.Wanted wanted, int? binlogPort)
    {
        var host = wanted.Hosts[0];
        var throttle = binlogPort is { } port
            ? $" --max-lag=1 --check-replica-lag=h={host},P={port},s=1"
            : "";
        return $"""
            (umask 077; cat >schema-change.cnf) <<'END'
            [client]
            user={wanted.User}
            password="PASSWORD"
            {(wanted.Authority is { } ca ? $"ssl-ca={ca}" : "ssl-verify-server-cert=0")}
            END
            pt-online-schema-change --defaults-file=schema-change.cnf --no-version-check \
              --recursion-method=none{throttle} \
              --set-vars=lock_wait_timeout=2,explain_format=TRADITIONAL \
              --execute --alter='CHANGE' h={host},P={wanted.Port},s=1,D={wanted.Schema},t=TABLE
            """;
    }

    /// <summary>It measures the lag on the server whose log it reads. A list of further servers would stop it while one is down.</summary>
    private static string GhOst(DriverString.Wanted wanted, int? binlogPort)
    {
        var host = wanted.Hosts[0];
        var leader = $"{DriverString.Bracketed(host)}:{wanted.Port}";
        var servers = binlogPort is { } port
            ? $"--port={port} --assume-master-host={leader} --max-lag-millis=1500"
            : $"--port={wanted.Port} --assume-master-host={leader} --allow-on-master";
        var verification = wanted.Authority is { } ca ? $"--ssl-ca={ca}" : "--ssl-allow-insecure";
        return $"""
            gh-ost --user={wanted.User} --ask-pass --ssl {verification} \
              --host={host} {servers} \
              --assume-rbr --skip-port-validation --gtid --checkpoint \
              --execute --database={wanted.Schema} --table=TABLE --alter='CHANGE'
            """;
    }
}
