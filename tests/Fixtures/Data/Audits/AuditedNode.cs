using MySqlHa.Auditing;
using MySqlHa.Backups;
using MySqlHa.Connections;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Fixtures.Audits;

/// <summary>The audit of one node without an agent around it, and a folder as the backups' place. A test runs its rounds.</summary>
internal sealed class AuditedNode : IAuditedNode, IAsyncDisposable
{
    public static readonly string Cluster = new('c', 32);
    public static readonly AuditFilter Everything = new([], [], []);

    private readonly TemporaryDirectory _home = new();
    private readonly ServerAccess? _agent;

    /// <param name="agent">Null: there is no server, and the test writes the general log.</param>
    public AuditedNode(string? runDirectory = null, ServerAccess? agent = null)
    {
        RunDirectory = runDirectory ?? _home.File("run");
        _agent = agent;
        ServerAnswers = agent is not null;
        var keys = new BackupKeys([BackupKey.Make()]);
        BackupKeyFile.Create(KeyFile, keys);
        Vault = new BackupVault(new FolderStorage(Directory.CreateDirectory(Backups).FullName), keys, Cluster);
        Jobs = new AuditJobs(this, Id, Settings, () => Vault);
    }

    public static AuditSettings Settings { get; } = new() { Tables = [new TableName("shop", "customers")] };

    public static NodeId Id { get; } = NodeId.Parse(new string('1', 32));

    public DateTimeOffset Since { get; } = DateTimeOffset.UtcNow;

    public string Name => "db1";

    public string Data => _home.Path;

    public string Backups => _home.File("backups");

    public string KeyFile => _home.File("key");

    public string RunDirectory { get; }

    public GeneralLogFolder Log => new(RunDirectory);

    public ClusterView? View { get; set; }

    public ServerAccess Agent => _agent! with { IsUnlogged = true };

    public bool ServerAnswers { get; set; }

    public BackupVault Vault { get; }

    public AuditJobs Jobs { get; private set; }

    public List<Reason> Events { get; } = [];

    public bool HasServerProcess() => ServerAnswers;

    public void ReportEvent(Reason happened) => Events.Add(happened);

    /// <param name="settings">Null: the next agent has the audit off.</param>
    public async Task RestartAgentAsync(AuditSettings? settings)
    {
        await Jobs.DisposeAsync();
        Jobs = new AuditJobs(this, Id, settings, () => Vault);
    }

    /// <summary>Runs the rounds that the last entries need, and returns all stored records. The time before the first is no gap.</summary>
    public async Task<List<AuditRecord>> RecordsAsync()
    {
        for (var round = 0; round < 3; round++)
        {
            await Jobs.RecordAsync(default);
        }

        await Jobs.SendAsync(default);
        var start = Since.AddMinutes(-1);
        var search = new AuditSearch(Vault, start, DateTimeOffset.UtcNow, Everything);
        return await search.ReadAsync(default).Where(record => record.At != start).ToListAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await Jobs.DisposeAsync();
        _home.Dispose();
    }
}
