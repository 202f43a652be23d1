using System.Collections.Concurrent;
using System.Data.Common;
using MySqlHa.Backups;
using MySqlHa.Connections;
using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Auditing;

/// <summary>
/// This node's part of the audit. mysqld writes its general log into files and waits for nobody. One job turns those into batches on the
/// disk, and another one seals the batches into the backups' place, so a slow bucket delays neither.
/// </summary>
public sealed class AuditJobs : IAsyncDisposable
{
    private const int LargeBuffer = 16 << 20;

    /// <summary>A loaded server is slow, not dead.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    private readonly IAuditedNode _node;
    private readonly NodeId _self;
    private readonly AuditSettings? _settings;
    private readonly Func<BackupVault?> _vault;
    private readonly GeneralLogFolder _log;
    private readonly string _folder;
    private readonly SemaphoreSlim _sendDue = new(0);

    /// <summary>The folders that may have small objects of this node.</summary>
    private readonly ConcurrentDictionary<string, bool> _unpacked = new();

    private AuditRecorder? _recorder;
    private MysqlSession? _session;
    private bool _knowsEarlierHours;

    /// <param name="settings">Null: the audit is off.</param>
    /// <param name="vault">Returns null while the node is in no cluster, or has no backups.</param>
    public AuditJobs(IAuditedNode node, NodeId self, AuditSettings? settings, Func<BackupVault?> vault)
    {
        _node = node;
        _self = self;
        _settings = settings;
        _vault = vault;
        _log = new GeneralLogFolder(node.RunDirectory);
        _folder = Path.Combine(node.Data, "audit");
    }

    /// <summary>The time between two rounds of the recorder.</summary>
    internal static TimeSpan Pause { get; } = TimeSpan.FromSeconds(2);

    private AuditSpool Spool =>
        LazyInitializer.EnsureInitialized(ref field, () => new AuditSpool(_folder, _self.Hex, Days) { Added = WakeSender });

    private bool HasLeftovers => _log.Exists || Directory.Exists(_folder);

    private int Days => (int)Math.Ceiling(_settings?.Keep.TotalDays ?? 0);

    /// <summary>None if the audit is off, and nothing is left of an earlier one.</summary>
    public IEnumerable<BackgroundJob> Jobs()
    {
        if (_settings is null)
        {
            var pause = () => HasLeftovers ? Pause : System.Threading.Timeout.InfiniteTimeSpan;
            return HasLeftovers ? [new BackgroundJob("audit-end", "end the audit that was switched off", pause, EndAsync)] : [];
        }

        return
        [
            new("audit", "record the audit", () => Pause, RecordAsync),
            new("audit-sealing", "seal the audit into the backups' place", () => AuditRecorder.Heartbeat, SendAsync)
            {
                Wake = _sendDue,
                AfterFailure = Pause,
            },
            new("audit-packing", "join the audit's objects", () => TimeSpan.FromMinutes(10), PackAsync)
            {
                FirstDelay = TimeSpan.FromMinutes(1),
            },
        ];
    }

    public async ValueTask DisposeAsync()
    {
        _sendDue.Dispose();
        await (_session?.DisposeAsync() ?? ValueTask.CompletedTask);
    }

    internal async Task RecordAsync(CancellationToken stopping)
    {
        var now = DateTimeOffset.UtcNow;
        var files = _log.Files();
        LogTurn? turn = null;
        if (_node.ServerAnswers)
        {
            turn = await OnServerAsync(server => GeneralLog.TurnAsync(server, _log), stopping);
            files = [.. _log.Files().TakeWhile(file => file != turn.Open && file.Life <= turn.Open.Life)];
        }
        else if (files.Count > 0 && _node.HasServerProcess())
        {
            return;
        }

        SecretFile.CreateDirectory(_folder);
        _recorder ??= new AuditRecorder(_node, _settings!, Spool, now);
        if (_recorder.Round(files, turn, now) > LargeBuffer)
        {
            Heap.Trim();
        }
    }

    internal async Task SendAsync(CancellationToken stopping)
    {
        if (!Spool.IsEmpty && _vault() is { } vault)
        {
            await Spool.SendAsync(vault, sent => _unpacked[sent.Folder] = true, stopping);
        }
    }

    private void WakeSender()
    {
        if (_sendDue.CurrentCount == 0)
        {
            _ = _sendDue.Release();
        }
    }

    /// <summary>Tries twice, because the connection may be one to an earlier mysqld.</summary>
    private async Task<T> OnServerAsync<T>(Func<DbConnection, Task<T>> work, CancellationToken stopping)
    {
        _session ??= new MysqlSession(_node.Agent);
        var limit = ServerCalls.Within(Timeout, stopping);
        var outcome = await Outcomes.RunAsync(_session, work, limit);
        return (outcome is Outcome<T>.Unknown && _node.ServerAnswers ? await Outcomes.RunAsync(_session, work, limit) : outcome).OrThrow();
    }

    private async Task PackAsync(CancellationToken stopping)
    {
        if (!Spool.IsEmpty || _vault() is not { } vault)
        {
            return;
        }

        if (!_knowsEarlierHours)
        {
            // The last agent of this node may have ended before it could join them.
            foreach (var hour in (await vault.FoldersAsync(AuditObject.Prefix, stopping)).TakeLast(24))
            {
                _unpacked[$"{AuditObject.Prefix}{hour}/{_self.Hex}/"] = true;
            }

            _knowsEarlierHours = true;
        }

        var present = AuditObject.HourOf(DateTimeOffset.UtcNow - AuditSearch.Lateness);
        foreach (var folder in _unpacked.Keys.Where(folder => string.CompareOrdinal(folder, present) < 0))
        {
            await AuditPacker.PackAsync(vault, folder, stopping);
            _ = _unpacked.TryRemove(folder, out _);
        }
    }

    /// <summary>mysqld outlives the agent that had the audit on. Batches that were made are still sent.</summary>
    private async Task EndAsync(CancellationToken stopping)
    {
        if (_log.Exists && (_node.ServerAnswers || !_node.HasServerProcess()))
        {
            _ = _node.ServerAnswers ? await OnServerAsync(server => GeneralLog.EndAsync(server, _log), stopping) : default;
            Directory.Delete(_log.Path, recursive: true);
        }

        await SendAsync(stopping);
        if (Spool.IsEmpty && Directory.Exists(_folder))
        {
            Directory.Delete(_folder, recursive: true);
        }
    }
}
