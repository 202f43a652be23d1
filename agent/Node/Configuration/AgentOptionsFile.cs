using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Text;
using Microsoft.Extensions.Logging;
using MySqlHa.Model;

namespace MySqlHa.Configuration;

/// <summary>
/// Reads the agent's configuration from a YAML file, which is optional, and from flags, which override the file. Throws
/// <see cref="ConfigurationException"/> with all errors: unknown keys, invalid values, and values that do not fit together.
/// </summary>
public static class AgentOptionsFile
{
    /// <summary>Reads the file (null: only the flags).</summary>
    /// <param name="flags">Maps keys, named as in the file, to the values on the command line; only <c>peers</c> may have several.</param>
    public static AgentOptions Load(string? path, IReadOnlyDictionary<string, IReadOnlyList<string>> flags)
    {
        try
        {
            return Read(path is null ? "" : YamlText.Load(path), path ?? "flags", flags);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            var wrong = $"cannot be read: {FileTrouble.Of(e)}";
            throw new ConfigurationException([new ConfigurationProblem("--config", path!, wrong, "a YAML file that this user may read")]);
        }
    }

    /// <summary>Reads the same from text; <paramref name="path"/> is the file's name in messages, and the base of relative paths.</summary>
    public static AgentOptions Read(string yaml, string path, IReadOnlyDictionary<string, IReadOnlyList<string>> flags)
    {
        var problems = new List<ConfigurationProblem>();
        var map = YamlText.Read(yaml, path, problems) ?? throw new ConfigurationException(problems);
        var values = OptionsReader.Checked(map, ConfigurationKeys.In(""), problems);
        foreach (var (key, texts) in flags)
        {
            var where = FlagOf(key);
            var items = texts.Select(t => new RawText(t, where, Environment.CurrentDirectory)).ToImmutableArray();
            values[key] = key == "peers" ? new RawList([.. items], where) : items[^1];
        }

        var options = Options(new OptionsReader(values, problems), problems);
        return problems.Count == 0 ? options : throw new ConfigurationException(problems);
    }

    private static string FlagOf(string key) => key == "peers" ? "--peer" : $"--{key}";

    private static AgentOptions Options(OptionsReader read, List<ConfigurationProblem> problems)
    {
        var listen = read.Required("listen", ValueText.TryAddress, ValueText.Addresses, "");
        var ports = Ports(read, problems);
        const string Directories = "a directory that this user may write to; agent state, secrets and MySQL's data live in it";
        const string Keys = "the file that 'mysqlha ring new --out FILE' wrote";
        var data = read.Path("data", Directories);
        var key = read.Path("ring-key", Keys);
        Missing(read, "data", Directories);
        Missing(read, "ring-key", Keys);
        var topology = read.Optional("topology", ValueText.TryTopology, ValueText.Topologies, Topology.Leader);
        var options = new AgentOptions
        {
            Group = read.Optional("group", ValueText.TryGroup, ValueText.Groups, "default"),
            Topology = topology,
            Name = read.Optional("name", ValueText.TryName, ValueText.Names, ValueText.NameOf(Environment.MachineName)),
            Listen = listen,
            HttpListen = read.Optional("http-listen", ValueText.TryHttpAddress, ValueText.HttpAddresses, listen),
            Ports = ports,
            Api = ApiOf(read),
            Proxy = ProxyOf(read, listen, ports, problems),
            Data = data ?? "/",
            Peers = Peers(read, listen, ports, topology),
            RingKeyPath = key ?? "/",
            Voters = read.Optional("voters", ValueText.TryVoters, ValueText.VoterCounts, 3),
            Timing = TimingOf(read),
            Mysqld = read.Path("mysqld", "the path of a mysqld 8.4 or 9.x"),
            Memory = read.Has("memory") ? read.Optional("memory", ValueText.TryMemory, ValueText.Memories, MysqldMemory.Auto) : null,
            Adopt = read.Optional("adopt", ValueText.TrySwitch, ValueText.Switches, false),
            Durability = read.Optional("durability", ValueText.TryDurability, ValueText.Durabilities, Durability.Commit),
            OneFlush = read.Optional("one-flush", ValueText.TrySwitch, ValueText.Switches, false),
            FlowControl = read.Optional("flow-control", ValueText.TryFlowControl, ValueText.FlowControls, TimeSpan.FromSeconds(5)),
            Guard = read.Optional("guard", ValueText.TryGuard, ValueText.Guards, GuardOwner.Agent),
            Settings = Settings(read),
            Tags = TagsOf(read),
            Hooks = HooksOf(read),
            ClientUser = read.Optional("client-user", ValueText.TryClientUser, ValueText.ClientUsers, "app"),
            ClientNames = read.Path("client-names", "a file with a name or an IP address on each line"),
            ReaderPatience = read.Optional("reader-patience", ValueText.TryLag, ValueText.Lags, TimeSpan.FromSeconds(30)),
            CheckPercent = read.Optional("check-percent", ValueText.TryPercent, ValueText.Percents, AgentOptions.UsualCheckPercent),
            HasCheckPercent = read.Has("check-percent"),
            WarmPercent = read.Optional("warm-percent", ValueText.TryPercent, ValueText.Percents, AgentOptions.UsualWarmPercent),
            MaintenanceWindow = read.Optional<MaintenanceWindow?>("maintenance-window", ValueText.TryWindow, ValueText.Windows, null),
            LogLevel = read.Optional("log-level", ValueText.TryLogLevel, ValueText.LogLevels, LogLevel.Information),
            Webhooks = WebhookSettings.Read(read),
            Telemetry = TelemetrySettings.Read(read, Environment.GetEnvironmentVariable, problems),
            Backup = BackupSection.Read(read),
        };
        CheckPaths(read, data, options);
        return options with { StandbyOf = StandbyKey.Read(read, options.Adopt), Audit = AuditSection.Read(read, options.Settings) };
    }

    private static void Missing(OptionsReader read, string key, string allowed)
    {
        if (!read.Has(key))
        {
            read.Refuse(key, "is missing", allowed);
        }
    }

    private static NodePorts Ports(OptionsReader read, List<ConfigurationProblem> problems)
    {
        var standard = new NodePorts();
        if (read.Map("ports", ConfigurationKeys.In("ports"), "a mapping with the keys ring, http, mysql") is not { } given)
        {
            return standard;
        }

        var before = problems.Count;
        var ports = new NodePorts(
            given.Optional("ring", ValueText.TryPort, ValueText.Ports, standard.Ring),
            given.Optional("http", ValueText.TryPort, ValueText.Ports, standard.Http),
            given.Optional("mysql", ValueText.TryPort, ValueText.Ports, standard.Mysql));
        if (problems.Count == before && (ports.Ring == ports.Http || ports.Ring == ports.Mysql || ports.Http == ports.Mysql))
        {
            var same = $"uses a port twice (ring {ports.Ring}, http {ports.Http}, mysql {ports.Mysql})";
            read.Refuse("ports", same, "three different ports");
        }

        return ports;
    }

    private static ProxySettings? ProxyOf(OptionsReader read, string listen, NodePorts others, List<ConfigurationProblem> problems)
    {
        const string Allowed = "false, or a mapping with optional keys listen, read-write, read-only, max-connections, threads, "
            + "max-lag, close-lag, sessions, binlog, wait, lost-lock";
        var standard = new ProxySettings(listen, 6446, 6447, 10_000, Math.Min(Environment.ProcessorCount, 4), TimeSpan.FromSeconds(10));
        int[] taken = [others.Ring, others.Http, others.Mysql];
        // A configuration of an earlier release may use the default ports of sessions and of the binary log otherwise.
        standard = taken.Contains(ProxySettings.SessionsPort) ? standard with { Sessions = null } : standard;
        standard = taken.Contains(ProxySettings.BinlogPort) ? standard with { Binlog = null } : standard;
        if (read.Has("proxy") && !read.IsMapping("proxy"))
        {
            return read.Optional("proxy", ValueText.TrySwitch, Allowed, true) ? standard : null;
        }

        var before = problems.Count;
        var proxy = read.Map("proxy", ConfigurationKeys.In("proxy"), Allowed) is not { } given
            ? standard
            : new ProxySettings(
                given.Optional("listen", ValueText.TryHttpAddress, ValueText.HttpAddresses, standard.Listen),
                given.Optional("read-write", ValueText.TryPort, ValueText.Ports, standard.ReadWrite),
                given.Optional("read-only", ValueText.TryPort, ValueText.Ports, standard.ReadOnly),
                given.Optional("max-connections", ValueText.TryClientCount, ValueText.ClientCounts, standard.MaxConnections),
                given.Optional("threads", ValueText.TryThreads, ValueText.Threads, standard.Threads),
                given.Optional("max-lag", ValueText.TryLag, ValueText.Lags, standard.MaxLag))
            {
                Sessions = given.Optional("sessions", ValueText.TryPortOrOff, $"false, or {ValueText.Ports}", standard.Sessions),
                Binlog = given.Optional("binlog", ValueText.TryPortOrOff, $"false, or {ValueText.Ports}", standard.Binlog),
                Wait = given.Optional("wait", ValueText.TryLag, ValueText.Lags, standard.Wait),
                CloseLag = given.Has("close-lag") ? given.Optional("close-lag", ValueText.TryLag, ValueText.Lags, TimeSpan.MaxValue) : null,
                LostLockSparesJob = given.Optional("lost-lock", ValueText.TryLostLock, ValueText.LostLocks, standard.LostLockSparesJob),
            };
        if (proxy.CloseLag < proxy.MaxLag)
        {
            var lags = $"has a close-lag ({proxy.CloseLag.Value.TotalSeconds:0.#}s) below its max-lag ({proxy.MaxLag.TotalSeconds:0.#}s)";
            read.Refuse("proxy", lags, "a close-lag of at least max-lag");
        }

        int?[] used = [.. taken, proxy.ReadWrite, proxy.ReadOnly];
        proxy = proxy with { Sessions = UnlessUsed(read, proxy.Sessions, ProxySettings.SessionsPort, "sessions", used) };
        proxy = proxy with { Binlog = UnlessUsed(read, proxy.Binlog, ProxySettings.BinlogPort, "binlog", [.. used, proxy.Sessions]) };
        if (problems.Count == before
            && (proxy.ReadWrite == proxy.ReadOnly || taken.Contains(proxy.ReadWrite) || taken.Contains(proxy.ReadOnly)))
        {
            var same = $"uses a port twice (read-write {proxy.ReadWrite}, read-only {proxy.ReadOnly}, "
                + $"ring {others.Ring}, http {others.Http}, mysql {others.Mysql})";
            read.Refuse("proxy", same, "ports of its own");
        }

        return proxy;
    }

    /// <summary>An optional port gives way to another use of its default number. Any other clash is refused.</summary>
    private static int? UnlessUsed(OptionsReader read, int? port, int standard, string key, int?[] used)
    {
        if (port is null || !used.Contains(port))
        {
            return port;
        }

        if (port != standard)
        {
            read.Refuse("proxy", $"uses port {port} for {key} and for something else", "ports of its own");
        }

        return null;
    }

    private static HookSettings? HooksOf(OptionsReader read)
    {
        const string Allowed = "a mapping with the key directory, and optional keys timeout, suitability-every";
        if (read.Map("hooks", ConfigurationKeys.In("hooks"), Allowed) is not { } given)
        {
            return null;
        }

        const string Directories = "the absolute or relative path of a directory with executables";
        if (!given.Has("directory"))
        {
            given.Refuse("directory", "is missing", Directories);
        }

        return new HookSettings(
            given.Path("directory", Directories) ?? "/",
            given.Optional("timeout", ValueText.TryHookTime, ValueText.HookTimes, TimeSpan.FromSeconds(30)),
            given.Optional("suitability-every", ValueText.TryInterval, ValueText.Intervals, TimeSpan.FromSeconds(5)));
    }

    private static NodeTags TagsOf(OptionsReader read)
    {
        const string Allowed = "a mapping with optional keys nofailover, priority, nosync, clonefrom, noload";
        return read.Map("tags", ConfigurationKeys.In("tags"), Allowed) is not { } given
            ? NodeTags.None
            : new NodeTags(
                given.Optional("nofailover", ValueText.TrySwitch, ValueText.Switches, false),
                given.Optional("priority", ValueText.TryPriority, ValueText.Priorities, NodeTags.Usual),
                given.Optional("nosync", ValueText.TrySwitch, ValueText.Switches, false),
                given.Optional("clonefrom", ValueText.TrySwitch, ValueText.Switches, false),
                given.Optional("noload", ValueText.TrySwitch, ValueText.Switches, false));
    }

    private static ApiSettings ApiOf(OptionsReader read)
    {
        if (read.Map(
            "api", ConfigurationKeys.In("api"),
            "a mapping with optional keys tokens, read, tls, certificate, key, without-token")
            is not { } given)
        {
            return new ApiSettings();
        }

        if (given.Has("certificate") != given.Has("key"))
        {
            var (there, missing) = given.Has("certificate") ? ("certificate", "key") : ("key", "certificate");
            given.Refuse(missing, $"is missing, and {there} is given", "both, or neither for the ring's own certificate");
        }

        return new ApiSettings(
            given.Path("tokens", "a file with the lines that 'mysqlha token new' prints"),
            given.Optional("read", ValueText.TryReaders, ValueText.Readers, false),
            given.Optional("tls", ValueText.TryTls, ValueText.TlsWords, false),
            given.Path("certificate", "a PEM file with the certificate and its chain"),
            given.Path("key", "a PEM file with the certificate's private key"))
        {
            CensusOnly = given.Optional("without-token", ValueText.TryWithoutToken, ValueText.WithoutToken, true),
        };
    }

    /// <summary>Returns the other nodes. Empty: this node waits to be added, is named by other nodes, or stays alone.</summary>
    private static ImmutableArray<PeerAddress> Peers(OptionsReader read, string listen, NodePorts ports, Topology topology)
    {
        const string Allowed = "host or host:port of another node, like 10.0.0.12 or db2:9638";
        bool TryPeer(string text, [MaybeNullWhen(false)] out PeerAddress value) => PeerAddress.TryParse(text, ports.Ring, out value);
        var given = read.List<PeerAddress>("peers", TryPeer, Allowed);
        if (given.Length > NodeAddress.MaxPeers)
        {
            read.Refuse(
                "peers",
                $"names {given.Length} nodes",
                $"at most {NodeAddress.MaxPeers}: one running node is enough to find the others");
        }

        foreach (var peer in given.Where(p => p.Host.Length > NodeAddress.LongestHost))
        {
            read.Refuse(
                "peers",
                $"names '{peer.Host}', which has {peer.Host.Length} characters",
                $"at most {NodeAddress.LongestHost}, or an IP address");
        }

        if (given.Length > 0 && topology == Topology.Standalone)
        {
            read.Refuse(
                "peers", "names other nodes, but the topology is standalone", "no peers, or topology leader");
            return [];
        }

        var others = given.Where(p => p.Host != listen || p.Port != ports.Ring).Distinct().ToImmutableArray();
        if (given.Length > 0 && others.Length == 0)
        {
            read.Refuse("peers", "names only this node itself", $"at least one {Allowed}; or none: the node waits to be added");
        }

        return others;
    }

    private static Timing TimingOf(OptionsReader read)
    {
        if (!read.IsMapping("timing"))
        {
            const string Allowed = $"{TimingText.Presets}, or a mapping with lease and clock-drift";
            return read.Optional("timing", TimingText.TryParsePreset, Allowed, Timing.Lan);
        }

        var given = read.Map("timing", ConfigurationKeys.In("timing"), "")!;
        return new Timing
        {
            Lease = given.Required("lease", TimingText.TryParseLease, TimingText.Leases, Timing.Lan.Lease),
            ClockDrift = given.Optional("clock-drift", TimingText.TryParseDrift, TimingText.Drifts, Timing.Lan.ClockDrift),
        };
    }

    private static ImmutableSortedDictionary<string, string> Settings(OptionsReader read)
    {
        var settings = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        if (read.Map("settings", known: null, "a mapping of mysqld settings to their values") is not { } given)
        {
            return settings.ToImmutable();
        }

        foreach (var name in given.Keys)
        {
            if (!SettingNames.IsName(name))
            {
                given.Refuse(name, "is not a setting name", "letters, digits, _ and -, like max_connections");
            }
            else if (SettingNames.IsOwned(name))
            {
                if (SettingNames.FixedValue(name) is null || !SettingNames.Holds(name, given.Line(name) ?? ""))
                {
                    given.Refuse(
                        name, "can be set only by the agent", "settings that do not touch replication, durability, ports or files");
                }
            }
            else if ((given.Line(name) ?? "") is var value
                && SettingNames.Unsafe(name, value) is { } allowed)
            {
                given.Refuse(name, "skips disk syncs that commits depend on", allowed);
            }
            else if (!settings.TryAdd(SettingNames.Normal(name), value))
            {
                given.Refuse(name, "is set twice, with - and with _", "each setting once");
            }
        }

        return settings.ToImmutable();
    }

    private static void CheckPaths(OptionsReader read, string? data, AgentOptions options)
    {
        if (data is null)
        {
            return;
        }

        // mysqld limits the path of a file to 512 bytes, including the names of schema and table.
        const int Longest = 200;
        var length = Encoding.UTF8.GetByteCount(options.Data);
        if (data == "/")
        {
            read.Refuse("data", "is the root directory", "a directory of its own");
        }
        else if (length > Longest)
        {
            read.Refuse("data", $"is too long: it has {length} bytes", $"a path of at most {Longest} bytes");
        }
        else if (options.RingKeyPath.StartsWith(options.MysqldDirectory + "/", StringComparison.Ordinal))
        {
            var wrong = $"is in MySQL's own directory {options.MysqldDirectory}, which is deleted when the node is cloned";
            read.Refuse("ring-key", wrong, "a path outside of it");
        }
        else if (options.Backup is { } backup && new[] { backup.Key, backup.Scratch, backup.To.IsBucket ? "" : backup.To.Path }.Any(
            path => $"{path}/".StartsWith(options.MysqldDirectory + "/", StringComparison.Ordinal)))
        {
            var wrong = $"has a path in MySQL's own directory {options.MysqldDirectory}, which is deleted when the node is cloned";
            read.Refuse("backup", wrong, "paths outside of it");
        }
    }
}
