using System.Text.RegularExpressions;
using MySqlHa.Binlogs;
using MySqlHa.Tables;
using MySqlHa.Tests.Support;
using MySqlHa.Warming;
using Xunit;

namespace MySqlHa.Tests.Agent.Fuzz;

/// <summary>
/// Maps every source file of the agent that reads bytes to its fuzz target. A new reader fails this test until it has a row. Readers are
/// detected by a pattern of API names, so a reader that uses other APIs is not detected and its author must add it.
/// </summary>
public sealed partial class ReaderTableTests
{
    /// <summary>The file reads data that only the kernel or this program can write.</summary>
    private const string Trusted = "trusted: ";

    /// <summary>The file only opens or passes on data, and other code parses it.</summary>
    private const string Carries = "carries: ";

    private static readonly Dictionary<string, string[]> Readers = new()
    {
        ["Api/Status/CensusPage"] = [Trusted + "a part of the program"],
        ["Api/Operators/OperatorBody"] = ["bodies of operators"],
        ["Api/Security/FilePiece"] =
            [Carries + "files of people, to TokenFile and to the runtime's PEM reader", "files of tokens", "certificates"],
        ["Api/Operators/OperatorGateway"] = [nameof(HttpFuzzTests)],
        ["Api/Security/PipeStream"] = [Carries + "a connection's bytes to TLS"],
        ["Api/Operators/RequestBody"] = ["bodies of operators", nameof(HttpFuzzTests)],
        ["Api/Security/TlsOrPlain"] = [nameof(HttpFuzzTests)],
        ["Backups/Archiving/ArchiveEnd"] = [Carries + "objects to LogObjectFormat", "objects of the archived log"],
        ["Backups/Archiving/LogArchiver"] = [Carries + "what other members wrote to LogObjectFormat", "objects of the archived log"],
        ["Backups/Archiving/LogFill"] = [Carries + "objects to LogObjectFormat", "objects of the archived log"],
        ["Importing/DumpImport"] = ["dumps"],
        ["Importing/Reading/DumpSource"] = ["archives of dumps"],
        ["Importing/Reading/PeekedStream"] = ["packed dumps"],
        ["Importing/Reading/ShellDump"] = ["metadata of MySQL Shell"],
        ["Importing/Reading/TextRows"] = ["rows of MySQL Shell"],
        ["Backups/Objects/ApplierStop"] = ["sealed objects", "GTID sets"],
        ["Sandbox/SpareMemory"] = [Trusted + "/proc"],
        ["Supervision/MachineMemory"] = [Trusted + "/proc and /sys"],
        ["Supervision/AdminPort"] = [Trusted + "the my.cnf that the agent wrote"],
        ["Supervision/Damage/BinlogCheck"] = [Carries + "logs to BinlogReader; names in the index are only looked up"],
        ["Supervision/Damage/DamageLog"] = [nameof(CheckInputTests)],
        ["Supervision/Damage/PageFile"] = [nameof(CheckInputTests)],
        ["Cli/Linking/LinkOptions"] = [Carries + "a password to the source, and certificates to the runtime's PEM reader"],
        ["Tables/Reading/JsonColumn"] = [Carries + "JSON that MySQL printed to the runtime's reader"],
        ["Linking/Channels/WayBack"] = [Carries + "rows of MySQL's driver"],
        ["Linking/Channels/WayIn"] = [Carries + "rows of MySQL's driver"],
        ["Linking/Copying/FirstCopy"] = [Carries + "rows of MySQL's driver"],
        ["Linking/LinkSteps"] = [Carries + "rows of MySQL's driver"],
        ["Linking/Source/Enrolment"] = [Carries + "rows of MySQL's driver"],
        ["Linking/Switching/ScheduledEvents"] = [Carries + "rows of MySQL's driver"],
        ["Replication/Clients/SlowLogFile"] = [nameof(SlowLogFileTests)],
        ["Backups/Rehearsing/Rehearsal"] = [Carries + "rows of MySQL's driver"],
        ["Warming/CachePublisher"] = [Trusted + "the list of pages that mysqld wrote; lines without two numbers are skipped"],
        ["Warming/CacheWarmer"] = [Carries + "the leader's JSON to the runtime's reader", nameof(NodePointersTests)],
        ["Warming/WorkingSetReader"] = [Carries + "pages to NodePointers", nameof(NodePointersTests)],
        ["Runtime/Upkeep/CertificateUpkeep"] = [Carries + "the owner's certificate, only to notice a change"],
        ["Runtime/Usage/TrendFile"] = [Carries + "lines that it wrote to the runtime's JSON reader"],
        ["Verification/CheckLedger"] = [nameof(CheckInputTests)],
        ["Verification/ReplacedRows"] = [Carries + "what it writes"],
        ["Backups/Objects/LogObjectFormat"] = ["objects of the archived log"],
        ["Backups/Reading/ArchiveReader"] = [Carries + "objects to LogObjectFormat and CopyManifests", "objects of the archived log"],
        ["Backups/Reading/ArchiveAccess"] = [Carries + "objects to SealedObject", "sealed objects"],
        ["Backups/Reading/ArchiveSurvey"] = [Carries + "names to ArchiveReader"],
        ["Backups/Reading/CopyMap"] = [Carries + "objects to CopyManifests and PartReader", "manifests of base copies"],
        ["Backups/Reading/LogMap"] = [Carries + "objects to LogObjectFormat", "objects of the archived log"],
        ["Backups/Restoring/RestoreSearch"] = [Carries + "names to ArchiveReader", "restore points"],
        ["Backups/Restoring/RestoredSettings"] = [Carries + "lines that it wrote, whose names are held against a list"],
        ["Backups/Undoing/ArchivedTransactions"] = [Carries + "events to TransactionContent", "rows of transactions"],
        ["Backups/Undoing/Undo"] = [Carries + "rows to LoggedCell", "rows of transactions", "binary JSON"],
        ["Backups/Keeping/LogArchiving"] = [Carries + "rows of MySQL's driver"],
        ["Backups/Copying/BrokenPage"] = [Carries + "pages to PageCheck, which compares numbers"],
        ["Backups/Copying/CopiedFiles"] = [Carries + "the first bytes of files to PageCheck, which compares numbers"],
        ["Backups/Copying/CopyScratch"] = [Carries + "an id that it wrote, held against a pattern"],
        ["Backups/Copying/CopyManifests"] = ["manifests of base copies"],
        ["Backups/Copying/CopyWriter"] = [Carries + "what PartReader read"],
        ["Backups/Copying/PartReader"] = [Carries + "parts to Brotli or Zstandard; what comes out is held against a hash"],
        ["Backups/Copying/PartSender"] = [Carries + "files to the backups"],
        ["Backups/Objects/BaseCopies"] = [Carries + "manifests to CopyManifests", "manifests of base copies"],
        ["Backups/Proving/BackupProof"] = [Carries + "a manifest to CopyManifests", "manifests of base copies"],
        ["Backups/Proving/ProofRecords"] = ["results of proofs"],
        ["Backups/Restoring/RelayLogWriter"] = [Carries + "what it writes"],
        ["Backups/Restoring/RestoreEstimate"] = [Carries + "what PartReader and ArchiveReader read, only to measure the time"],
        ["Backups/Restoring/RestoreFolder"] = [Carries + "a lock"],
        ["Backups/Sealing/BackupKeyFile"] = [Carries + "64 KiB at most, to BackupKeyText", "backup keys"],
        ["Backups/Sealing/KeptKey"] = [Carries + "objects to SealedObject; what is in them is only hashed", "sealed objects"],
        ["Backups/Storage/FolderStorage"] = [Carries + "objects to SealedObject", "sealed objects"],
        ["Backups/Storage/S3Storage"] = [Carries + "objects to SealedObject; the rest is the SDK's", "sealed objects"],
        ["Cli/Access/Credentials"] = [Carries + "the first line of a file, to be a token; PEM to the runtime's reader"],
        ["Cli/Status/HistoryCommand"] = ["audits"],
        ["Cli/Status/CensusCommand"] = [Carries + "what ClusterClient read"],
        ["Cli/Status/ServicesCommand"] = ["groups of a ring"],
        ["Cli/ClientOptions"] = [Carries + "what ClusterClient read"],
        ["ApiClient/ClusterClient"] = [nameof(ClientFuzzTests)],
        ["Cli/Terminal/Confirmation"] = [Carries + "a line that is typed, held against a name"],
        ["Cli/Settings/ConfigEdit"] = [Carries + "what a person wrote in an editor to SettingsFile", "files of settings"],
        ["Cli/Node/StopCommand"] = [Trusted + "/proc, and a number that systemctl prints"],
        ["Cli/Settings/ConfigCommand"] = [Carries + "a file of people to SettingsFile", "files of settings"],
        ["Cli/Status/TopCommand"] = [Carries + "keys; what a node says is ClusterClient's and ViewReader's"],
        ["Model/ViewReader"] = ["views", "events", "answers to operators", "problems", "audits", "groups of a ring"],
        ["Configuration/AgentOptionsFile"] = ["configuration"],
        ["Configuration/ClientNames"] = ["names of clients"],
        ["Configuration/KnownNodes"] = ["configuration for clients"],
        ["Consensus/WireRead"] = ["frames between agents"],
        ["Core/Controller/KeptLog"] = ["commands in the log"],
        ["Core/Controller/ReplicatedLog"] = ["commands in the log", nameof(FuzzTests)],
        ["Core/Messages/PeerCodec"] = ["frames between agents"],
        ["Cli/Applications/ElectionAccount"] = [Carries + "client.cnf to ClientAccount, a password's line to MySQL's driver", "client.cnf"],
        ["Cli/Node/AdoptCheckCommand"] = [Carries + "a password's line to MySQL's driver"],
        ["ApplicationLeases/ElectionSql"] = [Trusted + "a part of the program"],
        ["Installation/DebianFile"] = [Carries + "two lines of a package that the user names, to be compared with known words"],
        ["Installation/RemoteScript"] = [Trusted + "a part of the program"],
        ["Installation/SshProcess"] = [Carries + "lines of ssh to Survey, which knows its words, and to a person"],
        ["Guard/GuardProcess"] = [Carries + "a lock; its lines are LineFile's"],
        ["Guard/LineFile"] = ["lines of guard and agent", "the guard's orders", "the guard's signs"],
        ["Hooks/HookProcess"] = [Carries + "the last line of what a hook wrote, to a person, and as a number at most"],
        ["Gossip/GossipCodec"] = ["gossip"],
        ["Gossip/GossipJson"] = ["gossip"],
        ["Proxy/Relay"] = [Carries + "bytes between a client and its server"],
        ["Runtime/AgentRunner"] = ["checked records"],
        ["Runtime/Loop/AnnouncedFile"] = ["what was told"],
        ["Runtime/Mysqld/ClientFile"] = [Carries + "its own text, only to see whether it is there"],
        ["Runtime/Loop/LeaseFile"] = ["leases"],
        ["Replication/Clients/DrillClients"] = [Carries + "rows of MySQL's driver"],
        ["Replication/Connections/Greeting"] = [nameof(ClientFuzzTests)],
        ["Replication/Connections/Rows"] = [Carries + "rows of MySQL's driver", "GTID sets"],
        ["Transport/BlockingStream"] = [Carries + "bytes to TLS"],
        ["Transport/DatagramPort"] = [Carries + "datagrams to DatagramOpener", "sealed datagrams"],
        ["Transport/Frames"] = [Carries + "8 MiB at most, from who holds the ring's key, to PeerCodec", "frames between agents"],
        ["Transport/PeerLink"] = [Carries + "nothing: it only waits for the end"],
        ["Transport/PeerListener"] = [Carries + "frames to PeerCodec", "frames between agents"],
        ["Transport/PortHolder"] = [Trusted + "/proc/net"],
        ["Transport/RingHandshake"] = [Carries + "TLS; one byte of welcome is compared"],
        ["Transport/RingKeyFile"] = [Carries + "64 KiB at most, to RingKeys", "ring key files", "ring keys"],
        ["Transport/RingTransport"] = [Carries + "the port's loop"],
        ["Sandbox/AgentStart"] = [Carries + "the last lines of a log, to a person"],
        ["Sandbox/ClientAccount"] = ["client.cnf"],
        ["Sandbox/SandboxOwner"] = [Trusted + "/etc/passwd, for a name in a sentence"],
        ["Sandbox/LiveProcess"] = [Trusted + "/proc"],
        ["Sandbox/MachineLoad"] = [Trusted + "/proc/loadavg"],
        ["Sandbox/NetworkPartition"] = [Carries + "what nft or iptables says, to a person"],
        ["Sandbox/SandboxActions"] = [Carries + "a log, to a person"],
        ["Sandbox/SandboxPlace"] = ["sandboxes"],
        ["Sessions/Cluster/MessageSocket"] = ["messages of proxies"],
        ["Sessions/Connections/ClientLogin"] = ["logins"],
        ["Packets/ReadAheadStream"] = [Carries + "bytes to TLS"],
        ["Packets/ServerConnection"] = ["greetings"],
        ["Packets/Wire"] = [Carries + "packets of a limited length to their readers", "answers of servers"],
        ["Sessions/Hosting/NodeProxy"] = [Trusted + "a private file of the node's agent"],
        ["Sessions/Hosting/ProxyControl"] = [Trusted + "one byte from a process of the same user"],
        ["Sessions/ProxySession"] = ["SQL of clients", "changes of user", "executions of statements"],
        ["Cli/Node/ProxyCommand"] = [Carries + "PEM to the runtime's reader"],
        ["Cloud/AwsApi"] = [Carries + "answers of AWS, to the runtime's JSON reader and to a person"],
        ["Cloud/LoginSecret"] = [Trusted + "client.cnf"],
        ["Cloud/MountedDisks"] = [Trusted + "what findmnt and blockdev say"],
        ["Cloud/WatchSettings"] = [Carries + "the stack's file, to the runtime's JSON reader"],
        ["Sessions/Hosting/PortProbe"] = [Trusted + "one byte of the proxy's greeting"],
        ["Runtime/Proxies/ProxyKeeper"] = [Carries + "the last line of a log, to a person"],
        ["Supervision/Binlogs/CommitEvidence"] = [Carries + "logs to BinlogReader", "binary logs"],
        ["Storage/DirectoryLock"] = [Carries + "a lock"],
        ["Storage/DurableFile"] = ["checked records", "ids of nodes"],
        ["Storage/RaftLogFile"] = ["the Raft log"],
        ["Supervision/PersistedSettings"] = ["persisted settings"],
        ["Supervision/Binlogs/BinlogArchive"] = [Carries + "logs byte for byte", "binary logs"],
        ["Supervision/Binlogs/BinlogPurge"] = [Carries + "lines of the index, which it compares with the names of files"],
        ["Binlogs/BinlogReader"] = [nameof(BinlogFuzzTests), "binary logs"],
        ["Supervision/Binlogs/BinlogRewind"] = [nameof(BinlogFuzzTests), "manifests of archives"],
        ["Sessions/Hosting/ReplacedLibraries"] = [Trusted + "/proc"],
        ["Runtime/Watches/PendingUpdates"] = [Carries + "names of packages, to a person"],
        ["Cli/Stack/MysqlStep"] = [Carries + "a program, to a hash function"],
        ["Supervision/BootClock"] = [Trusted + "the boot's id"],
        ["Supervision/OomScore"] = [Trusted + "/proc"],
        ["Supervision/Confining/Confinement"] = [Trusted + "the first byte of the server's program"],
        ["Supervision/DataDirectory"] = ["auto.cnf", "marks"],
        ["Supervision/DataInUse"] = [Trusted + "/proc; of the tablespace only the lock"],
        ["Supervision/ForeignData"] = ["mysql_upgrade_history", "descriptions of tables"],
        ["Supervision/LinuxProcess"] = [Trusted + "/proc"],
        ["Supervision/MysqldBinary"] = ["mysqld's version"],
        ["Supervision/MysqldErrorLog"] = ["mysqld's error log"],
        ["Supervision/MysqldProcess"] = ["records of processes"],
        ["Supervision/NamedTimeZones"] = [Carries + "the output of mysql_tzinfo_to_sql, to mysqld"],
        ["Supervision/RedoLog"] = ["InnoDB's logs"],
        ["Supervision/Binlogs/RelayLogFiles"] = ["the relay log's index"],
        ["Supervision/SettingsCheck"] = [Carries + "what mysqld --validate-config says, to a person"],
        ["Supervision/ShownCertificate"] = ["certificates in a data directory"],
        ["Supervision/SecretFile"] = [Carries + "what it writes"],
    };

    [Fact]
    public void Every_reader_is_fuzzed_or_has_a_stated_exemption() => Repository.None(Mismatches(Repository.Sources, Text));

    [Fact]
    public void Missing_and_stale_rows_are_detected()
    {
        Assert.Contains("agent/Runtime/NewFile.cs reads, and has no row", Mismatches(
            [.. Repository.Sources, "agent/Runtime/NewFile.cs"],
            file => file == "agent/Runtime/NewFile.cs" ? "var text = File.ReadAllText(path);" : Text(file)));
        Assert.Contains("agent/Runtime/Loop/LeaseFile.cs has a row, and reads nothing", Mismatches(
            Repository.Sources, file => file == "agent/Runtime/Loop/LeaseFile.cs" ? "" : Text(file)));
    }

    [Fact]
    public void Every_row_names_an_existing_target() => Repository.None(
        from row in Readers
        from how in row.Value
        where !how.StartsWith(Trusted, StringComparison.Ordinal) && !how.StartsWith(Carries, StringComparison.Ordinal)
            && FuzzTargets.All.All(t => t.Name != how)
            && typeof(ReaderTableTests).Assembly.GetType($"{typeof(ReaderTableTests).Namespace}.{how}") is null
        select $"{row.Key}: there is no {how}");

    private static string Text(string file) => File.ReadAllText(Path.Combine(Repository.Root, file));

    private static List<string> Mismatches(IEnumerable<string> files, Func<string, string> text) =>
    [
        .. from file in files
           where file.StartsWith("agent/", StringComparison.Ordinal)
           let reads = Reading().IsMatch(text(file))
           let known = Readers.ContainsKey(file["agent/".Length..^".cs".Length])
           where reads != known
           select reads ? $"{file} reads, and has no row" : $"{file} has a row, and reads nothing",
    ];

    [GeneratedRegex(
        @"\bFile\.(ReadAll\w+|ReadLines|Open(Read|Text)?)[()]|new (FileStream|StreamReader)\(|FileStream \w+\(.*\) => new\("
        + @"|JsonSerializer\.Deserialize|JsonDocument\.Parse|RandomAccess\.Read\(|Request\.Body|StandardOutput"
        + @"|\.(Receive(From)?(Async)?|ReadExactly(Async)?|ReadAtLeast(Async)?|Read(Large)?Async|ReadToEnd(Async)?|ReadLine)\("
        + @"|\.(ReadAs(ByteArray|String|Stream)Async|Get(ByteArray|String|Stream)Async|ReadFromJsonAsync|GetFromJsonAsync)\(")]
    private static partial Regex Reading();
}
