using MySqlHa.Supervision;

namespace MySqlHa.Tests.Contracts.Documents;

/// <summary>Lists the settings in the my.cnf that the agent writes for a node without settings of its own.</summary>
internal static class MysqldSettingList
{
    private static readonly MysqldOptions Node = new()
    {
        Command = "mysqld",
        DataDirectory = "/DATA/mysql",
        RunDirectory = "/DATA/run",
        ErrorLog = "/DATA/mysqld.log",
        Host = "10.0.0.11",
        ServerId = 1,
    };

    /// <summary>Differs in all that a node's configuration can change.</summary>
    private static readonly MysqldOptions OtherNode = Node with
    {
        Host = "10.0.0.12",
        Port = 3307,
        ServerId = 2,
        SyncRelayLog = true,
        ReplicaNetTimeoutSeconds = 60,
    };

    /// <summary>The values that depend on the node or its machine.</summary>
    private static readonly Dictionary<string, string> Described = new()
    {
        ["bind_address"] = "the key `listen`",
        ["report_host"] = "the key `listen`",
        ["port"] = "the key `ports.mysql`",
        ["report_port"] = "the key `ports.mysql`",
        ["server_id"] = "derived from the node's id",
        ["sync_relay_log"] = "`10000`, or `1` with `durability: power`",
        ["replica_net_timeout"] = "two leases, from 3 to 60 s",
        ["innodb_log_writer_threads"] = "`OFF`, or `ON` from 32 cores",
    };

    public static string Changeable() => Table("default", MysqldSettings.MayBeSet);

    public static string Fixed() => Table("value at the start", name => !MysqldSettings.MayBeSet(name));

    private static string Table(string heading, Func<string, bool> includes) => Markup.Table(
        ["setting", heading],
        from setting in WrittenFor(Node).OrderBy(setting => setting.Key, StringComparer.Ordinal)
        where includes(setting.Key)
        select new[] { $"`{setting.Key}`", TextOf(setting) });

    private static string TextOf(IGrouping<string, string> setting)
    {
        if (Described.TryGetValue(setting.Key, out var text))
        {
            return text;
        }

        if (!setting.SequenceEqual(WrittenFor(OtherNode)[setting.Key]))
        {
            throw new InvalidOperationException($"{setting.Key} differs between nodes: describe it in {nameof(MysqldSettingList)}");
        }

        // A list is split, because a manual page cannot break a long word.
        var values = Markup.Codes(setting.SelectMany(value => value.Trim('"').TrimStart('/').Split(',')));
        var isSized = ServerDefaults.For(ServerDefaults.MinMemory, disk: 0).ContainsKey(setting.Key);
        return isSized ? $"by memory, at least {values}" : values;
    }

    /// <summary>Leaves out <c>user</c>, which only an agent that runs as root writes.</summary>
    private static ILookup<string, string> WrittenFor(MysqldOptions node) => MysqldSettings.Render(node).Split('\n')
        .Select(line => line.Split(" = ", 2))
        .Where(parts => parts is [not "user", _])
        .ToLookup(parts => parts[0], parts => parts[1]);
}
