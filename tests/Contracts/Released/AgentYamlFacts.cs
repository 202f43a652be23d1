using System.Text.Json;
using System.Text.Json.Serialization;
using MySqlHa.Configuration;
using MySqlHa.Tests.Contracts.Documents;

namespace MySqlHa.Tests.Contracts.Released;

/// <summary>How the agent parses a configuration with every key, and one with only the required keys.</summary>
internal static class AgentYamlFacts
{
    public const string File = "stored/agent.yaml";

    /// <summary>Every key, with a non-default value if one exists.</summary>
    public const string Everything = """
        group: shop
        topology: leader
        name: db1
        listen: 10.0.0.11
        http-listen: 0.0.0.0
        api: {tokens: tokens, read: token, tls: required, certificate: /etc/mysqlha/api.pem, key: /etc/mysqlha/api.key,
          without-token: census}
        ports: {ring: 19638, http: 19631, mysql: 13306}
        proxy: {listen: 0.0.0.0, read-write: 16446, read-only: 16447, max-connections: 500, threads: 2, max-lag: 5s,
          close-lag: 1m, sessions: 16450, binlog: 16451, wait: 20s, lost-lock: session}
        data: /srv/mysqlha
        peers: [10.0.0.12, "db3:19638"]
        ring-key: /etc/mysqlha/ring.key
        voters: 5
        timing: {lease: 1500ms, clock-drift: 0.02}
        mysqld: /usr/sbin/mysqld
        memory: 4G
        adopt: true
        durability: power
        one-flush: true
        flow-control: 20s
        guard: service
        settings: {max_connections: 1000, innodb-buffer-pool-size: 2G}
        client-user: shop
        client-names: /etc/mysqlha/client-names
        reader-patience: 1m
        check-percent: 3
        warm-percent: 30
        maintenance-window: sun:03:00-sun:04:00
        log-level: debug
        tags: {nofailover: true, priority: 200, nosync: true, clonefrom: true, noload: true}
        hooks: {directory: /etc/mysqlha/hooks, timeout: 20s, suitability-every: 10s}
        webhooks: [{url: "https://alerts.example.com/mysqlha", events: [epoch-opened, unguarded], secret-file: /etc/mysqlha/secret}]
        telemetry: {otlp: "http://127.0.0.1:4318", protocol: http/protobuf, headers: {x-tenant: shop}}
        audit: {tables: [shop.customers], keep: 90d}
        backup:
          to: s3://shop-backups/mysql
          key: /etc/mysqlha/backup.key
          every: 12h
          keep: 30d
          endpoint: https://minio.example.com:9000
          region: eu-central-1
          credentials: /etc/mysqlha/aws-credentials
          rate: 100
          keep-weekly: 4
          keep-monthly: 12
          scratch: /mnt/scratch

        """;

    private const string Minimal = """
        name: db1
        listen: 10.0.0.11
        data: /srv/mysqlha
        ring-key: /etc/mysqlha/ring.key
        peers: [10.0.0.12]
        proxy: {threads: 2}
        """;

    /// <summary>Its key cannot be combined with <c>adopt</c>.</summary>
    private const string Standby = $$"""
        {{Minimal}}
        backup: {to: /srv/backups, key: /etc/mysqlha/backup.key}
        standby-of: auto
        """;

    /// <summary>Omits derived properties.</summary>
    public static JsonSerializerOptions Plain { get; } =
        new() { IgnoreReadOnlyProperties = true, Converters = { new JsonStringEnumConverter() } };

    /// <summary>Current keys that are missing from <see cref="Everything"/>. Add them before sampling a release.</summary>
    public static IEnumerable<string> Missing() =>
        from key in ConfigurationTable.Keys.Select(k => k.Key)
        let all = Everything + Standby
        where key.Replace("[]", "", StringComparison.Ordinal).Split('.').Any(p => !all.Contains($"{p}:", StringComparison.Ordinal))
        select key;

    public static IEnumerable<string> Of(Release release) =>
    [
        .. Read("every key", System.IO.File.ReadAllText(release.PathOf(File))),
        .. Read("by default", Minimal),
        .. Read("standby", Standby),
        .. ConfigurationTable.Keys.Select(k => Facts.Of($"key {k.Key}", "known")),
    ];

    private static IEnumerable<string> Read(string name, string yaml)
    {
        var options = AgentOptionsFile.Read(yaml, "/etc/mysqlha/agent.yaml", new Dictionary<string, IReadOnlyList<string>>());
        return Facts.Values(name, JsonSerializer.SerializeToNode(options, Plain));
    }
}
