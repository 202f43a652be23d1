using System.Collections.Immutable;
using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Supervision;

/// <summary>All options with which this node's mysqld is run. Paths are absolute.</summary>
public sealed record MysqldOptions
{
    private const string SocketName = "mysql.sock";

    /// <summary>The server program, or a script that execs it.</summary>
    public required string Command { get; init; }

    public required string DataDirectory { get; init; }

    /// <summary>The cluster that a new data directory is made for; empty: unspecified.</summary>
    public string Cluster { get; init; } = "";

    /// <summary>The node that a new data directory is made on; empty: unspecified.</summary>
    public string Node { get; init; } = "";

    /// <summary>
    /// Our own directory (0700) for socket, my.cnf and the record of the process.
    /// </summary>
    public required string RunDirectory { get; init; }

    /// <summary>The address that mysqld listens on, and that it reports to its source.</summary>
    public required string Host { get; init; }

    public int Port { get; init; } = 3306;

    /// <summary>
    /// Different on each node, never 0, and derived from the node's id by the caller. It does not show which server holds a transaction.
    /// </summary>
    public required uint ServerId { get; init; }

    public required string ErrorLog { get; init; }

    /// <summary>
    /// Whether each received transaction is on disk before it is acknowledged (sync_relay_log = 1). Without it a
    /// power cut takes acknowledged transactions out of the relay log; with it about half the commits per second.
    /// </summary>
    public bool SyncRelayLog { get; init; }

    /// <summary>
    /// Silence of a source after which the receiver reconnects, and the longest that it tries to connect: 1 s to 60 s, whole seconds
    /// (MySQL's unit). While it tries, STOP REPLICA waits for it.
    /// </summary>
    public int ReplicaNetTimeoutSeconds { get; init; } = 3;

    /// <summary>Further mysqld settings by name. May not contain those the protocol rests on: see <see cref="MysqldSettings"/>.</summary>
    public ImmutableSortedDictionary<string, string> Settings { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>
    /// Replaces the agent's small defaults, unless <see cref="Settings"/> overrides them: see <see cref="ServerDefaults"/>.
    /// </summary>
    public ImmutableSortedDictionary<string, string> Defaults { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>
    /// Statements that mysqld runs with all rights before it accepts connections, on this server only; each may be repeated.
    /// </summary>
    public ImmutableArray<string> StartStatements { get; init; } = [];

    /// <summary>The server writes its general log into the <see cref="GeneralLogFolder"/>. A private one never does.</summary>
    public bool IsAudited { get; init; }

    /// <summary>If this is null, or the server has its owner's certificate, mysqld finds its certificate itself.</summary>
    public ShownCertificate? Certificate { get; init; }

    /// <summary>Further environment variables, as NAME=VALUE.</summary>
    internal ImmutableArray<string> Variables { get; init; } = [];

    /// <summary>Null: the server may use all files of the agent's user.</summary>
    public Confinement? Confinement { get; init; } = Confinement.OfProcess;

    /// <summary>See <see cref="ServerZone"/>; null: the machine's.</summary>
    public string? Zone => new SettingsRecord(Defaults, Settings).Zone();

    /// <summary>The socket's path for this process; another process may need another path to the same socket.</summary>
    public string Socket => SocketPath.ForUs(RunDirectory, SocketName);

    /// <summary>The socket's path for a mysqld with these options.</summary>
    internal string SocketOfServer =>
        SocketPath.ForServer(RunDirectory, SocketName, DataDirectory) ?? Path.Combine(RunDirectory, SocketName);

    /// <summary>For mysqld's temporary files, unless its settings name another.</summary>
    public string TemporaryDirectory => Path.Combine(RunDirectory, "tmp");

    public string ConfigFile => Path.Combine(RunDirectory, "my.cnf");

    internal string RecordFile => Path.Combine(RunDirectory, "mysqld.json");

    /// <summary>The same options with absolute paths. Throws <see cref="SupervisionException"/> naming the invalid value.</summary>
    public MysqldOptions Validated()
    {
        var absolute = this with
        {
            DataDirectory = Absolute(DataDirectory),
            RunDirectory = Absolute(RunDirectory),
            ErrorLog = Absolute(ErrorLog),
        };
        Require(ServerId != 0, "ServerId is 0: mysqld needs a number from 1 to 4294967295.");
        Require(System.Net.IPAddress.TryParse(Host, out _), $"Host '{Host}' is not an IP address: use an address of this machine.");
        Require(Port is > 0 and < 65536, $"Port {Port} is not a port: 1 to 65535.");
        Require(ReplicaNetTimeoutSeconds is >= 1 and <= 60, $"ReplicaNetTimeoutSeconds {ReplicaNetTimeoutSeconds} is not within 1 to 60.");
        Require(
            SocketPath.ForServer(absolute.RunDirectory, SocketName, absolute.DataDirectory) is not null,
            $"The socket's path in '{absolute.RunDirectory}' is longer than the 106 bytes that the system allows: choose a shorter one.");
        MysqldSettings.Check(Settings);
        return absolute;
    }

    private static string Absolute(string path) => Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));

    private static void Require(bool good, string sentence)
    {
        if (!good)
        {
            throw new SupervisionException(SupervisionError.WrongOptions, sentence);
        }
    }
}
