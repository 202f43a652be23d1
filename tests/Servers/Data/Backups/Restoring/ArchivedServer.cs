using System.Collections.Immutable;
using System.Data.Common;
using MySqlHa.Administration;
using MySqlHa.Backups;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Supervision;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Backups.Restoring;

/// <summary>A leader that archives its log to a folder, with a base copy of its initial, empty data. Also runs restores.</summary>
internal sealed class ArchivedServer : IAsyncDisposable
{
    private readonly BackupKeys _keys = new([BackupKey.Make()]);
    private readonly TestNode _node;
    private LogArchiver? _archiver;
    private ArchivedServer(TestNode node, string home) => (_node, Node, Home) = (node, node, home);

    public const string Cluster = "c1";

    public string Home { get; }

    public string Store => Path.Combine(Home, "store");

    /// <summary>The parent of the directories that <see cref="RestoreAsync"/> creates.</summary>
    public string Restored => Path.Combine(Home, "restored");

    /// <summary>Null: the log is written as by 0.6.0, which recorded no time zone.</summary>
    public SettingsRecord? Record { get; set; }

    /// <summary>See <see cref="RestoreRun.AssumedZone"/>.</summary>
    public string? AssumedZone { get; set; }

    public bool AcceptsNewIds { get; set; }

    public XaDecisions PreparedXa { get; set; } = XaDecisions.None;

    public TestNode Node { get; private set; }

    public static async Task<ArchivedServer> StartAsync(MysqldTemplate template, int number, bool recordsZone = true)
    {
        var home = Directory.CreateTempSubdirectory("ha-restoring").FullName;
        var server = new ArchivedServer(await TestNode.StartAsync(template, number), home);
        var defaults = SettingValues.Empty.Add(SettingsRecord.ZoneKey, ServerZone.OfMachine);
        server.Record = recordsZone ? SettingsRecord.Empty with { Defaults = defaults } : null;
        _ = Directory.CreateDirectory(server.Store);
        try
        {
            await server.CopyAsync(template.Options.DataDirectory, "first", GtidSet.Empty);
            await server._node.LeadAsync(0);
            server.Lead(1);
            _ = await server.ArchiveAsync();
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    public BackupVault Vault(string? store = null) => new(new FolderStorage(store ?? Store), _keys, Cluster);

    /// <summary>Returns the path of a new file with the key of the backups.</summary>
    public string WriteKeyFile()
    {
        var path = Path.Combine(Home, "backup.key");
        BackupKeyFile.Create(path, _keys);
        return path;
    }

    /// <summary>What the leader tells its archiver after DDL.</summary>
    public ImmutableArray<TableStopWords> StopWords { get; set; } = [];

    /// <summary>Simulates a new leader on the same server, which archives the transactions that the archive lacks.</summary>
    public void Lead(long epoch, TestNode? successor = null)
    {
        Node = successor ?? _node;
        _archiver = new LogArchiver(Vault(), new LogCutter(Node.Options.DataDirectory), epoch, "8.4.0", TimeProvider.System)
        {
            TakeStopWords = (afterDdl, _) => Task.FromResult(afterDdl ? StopWords : []),
        };
    }

    /// <summary>Runs the statements in order on one connection, archives their transactions and returns the executed GTID set.</summary>
    public async Task<GtidSet> DoAsync(params string[] statements)
    {
        await Node.ClientDoesAsync(statements);
        return await ArchiveAsync();
    }

    public async Task<GtidSet> ArchiveAsync()
    {
        await using var server = new ExecutedTransactions(TestNode.Access(Node.Options));
        var executed = (await server.ReadAsync(TestNode.Within(60))).OrThrow();
        _archiver!.Record = Record;
        await _archiver.ArchiveAsync(executed with { Purged = GtidSet.Empty }, DateTimeOffset.UtcNow, TestNode.Within(300));
        return executed.All;
    }

    /// <summary>The newest object of the log.</summary>
    public async Task<string> LastObjectAsync()
    {
        var last = "";
        await foreach (var found in Vault().ListAsync(ObjectNames.Logs, "", CancellationToken.None))
        {
            last = found.Name;
        }

        return last;
    }

    /// <summary>A copy of all backups, for a test to damage.</summary>
    public string CopyStore()
    {
        var copy = Path.Combine(Home, $"store-{Guid.NewGuid():N}");
        Run("cp", "-a", Store, copy);
        return copy;
    }

    public Task<RestorePlan> PlanAsync(string point, bool before = false, string? store = null) =>
        new ArchiveReader(Vault(store)).PlanAsync(
            RestorePoint.Parse(point, before, out var why) ?? throw new ArgumentException(why), TestNode.Within(120));

    /// <summary>Restores into a new directory. Batches are small, so that there are several.</summary>
    public async Task<(string Directory, ImmutableArray<string> Notes)> RestoreAsync(
        RestorePlan plan, string? store = null, long batchLength = 20_000)
    {
        var directory = Path.Combine(Restored, $"{Random.Shared.Next():x8}");
        var run = new RestoreRun(new ArchiveReader(Vault(store)), MysqldOnThisMachine.Mysqld, directory)
        {
            BatchLength = batchLength,
            AssumedZone = AssumedZone,
            AcceptsNewIds = AcceptsNewIds,
            PreparedXa = PreparedXa,
        };
        return (directory, await run.RunAsync(plan, new Progress<RestoreProgress>(), TestNode.Within(600)));
    }

    /// <summary>Runs a query on restored data, using a server that needs no password.</summary>
    public async Task<ImmutableArray<Row>> QueryAsync(string directory, string query)
    {
        var options = new MysqldOptions
        {
            Command = MysqldOnThisMachine.Mysqld, DataDirectory = directory, RunDirectory = $"{directory}-run",
            ErrorLog = $"{directory}.log",
            Settings = CarriedSettings.Read(directory),
            Host = "127.0.41.99", ServerId = 99,
        };
        var mysqld = await PrivateMysqld.StartAsync(options, TestNode.Within(300));
        try
        {
            await using var root = MysqlDriver.Local(PrivateMysqld.SocketOf(options), "root", "");
            await MysqlDriver.OpenAsync(root);
            return await root.QueryAsync(query);
        }
        finally
        {
            mysqld.ShutDown();
            Assert.Equal(0, (await mysqld.Exited).ExitCode);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _node.DisposeAsync();
        Directory.Delete(Home, recursive: true);
    }

    /// <summary>Creates a base copy from the files of a stopped server.</summary>
    public async Task CopyAsync(string data, string id, GtidSet transactions)
    {
        var scratch = Path.Combine(Home, $"scratch-{id}");
        Run("cp", "-a", data, scratch);
        File.Delete(Path.Combine(scratch, "mysqlha.json"));
        const int partLength = 4 << 20;
        var files = new DirectoryInfo(scratch).EnumerateFiles("*", SearchOption.AllDirectories)
            .Select(f => new CopiedFile(Path.GetRelativePath(scratch, f.FullName), f.Length))
            .OrderBy(f => f.Path, StringComparer.Ordinal).ToImmutableArray();
        var begun = DateTimeOffset.UtcNow;
        var hashes = await new PartSender(Vault(), id, scratch, files, partLength)
            .SendAsync(new Progress<CopyProgress>(), TestNode.Within(300));
        var copy = new BaseCopy
        {
            Transactions = transactions, Begun = begun, Ended = DateTimeOffset.UtcNow, Node = "n1", Server = "8.4.0", Files = files,
            Parts = hashes, Format = BaseCopy.WithZstandard,
            PartLength = partLength, Settings = ImmutableSortedDictionary<string, string>.Empty.Add("innodb_page_size", "16384"),
        };
        await CopyManifests.WriteAsync(Vault(), id, copy, TestNode.Within(60));
    }

    private static void Run(string program, params string[] arguments) => new ProgramCall(program, arguments).Run();
}
