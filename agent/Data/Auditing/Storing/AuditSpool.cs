using MySqlHa.Backups;
using MySqlHa.Linux;

namespace MySqlHa.Auditing;

/// <summary>The node's batches that the backups' place does not have yet. One thread adds, and another one sends.</summary>
/// <param name="days">The retention of new batches.</param>
internal sealed class AuditSpool(string folder, string node, int days, long mostBytes = 256 << 20)
{
    /// <summary>What a small file takes of a disk.</summary>
    private const long Block = 4096;

    private long _bytes = Waiting(folder, node).Sum(batch => SizeOf(new FileInfo(Path.Combine(folder, batch.File)).Length));
    private bool _drops;

    public string StateFile => Path.Combine(folder, "state.json");

    /// <summary>Called after each new batch.</summary>
    public Action Added { get; init; } = () => { };

    public bool IsEmpty => Interlocked.Read(ref _bytes) == 0;

    /// <summary>Returns why batches are dropped, for the first one in a row. The oldest stay, because they may show how it began.</summary>
    public string? TryAdd(AuditBatch batch)
    {
        var content = AuditFormat.Write([batch]);
        var why = Interlocked.Read(ref _bytes) + content.Length > mostBytes
            ? $"{mostBytes >> 20} MiB wait for the backups' place already; check why it takes nothing"
            : Write(Path.Combine(folder, new AuditObject(node, batch.From, batch.Until, days).File), content);
        var isFirst = !_drops;
        _drops = why is not null;
        return isFirst ? why : null;
    }

    /// <summary>Seals the batches into the vault, the oldest first, and deletes them here.</summary>
    public async Task SendAsync(BackupVault vault, Action<AuditObject> sent, CancellationToken cancellation)
    {
        var options = new ParallelOptions { MaxDegreeOfParallelism = 8, CancellationToken = cancellation };
        await Parallel.ForEachAsync(Waiting(folder, node), options, SendOneAsync);

        async ValueTask SendOneAsync(AuditObject batch, CancellationToken ending)
        {
            var path = Path.Combine(folder, batch.File);
            var content = await File.ReadAllBytesAsync(path, ending);
            await vault.WriteAsync(batch.Name, content, ending);
            File.Delete(path);
            _ = Interlocked.Add(ref _bytes, -SizeOf(content.Length));
            sent(batch);
        }
    }

    private static long SizeOf(long length) => Math.Max(length, Block);

    private static List<AuditObject> Waiting(string folder, string node) =>
    [
        .. (Directory.Exists(folder) ? Directory.GetFiles(folder) : []).Select(path => AuditObject.Parse(node, Path.GetFileName(path)))
            .OfType<AuditObject>().OrderBy(batch => batch.From),
    ];

    private string? Write(string path, byte[] content)
    {
        try
        {
            AtomicFile.Replace(path, content, DurableFile.Private, FileSync.None);
            _ = Interlocked.Add(ref _bytes, SizeOf(content.Length));
            Added();
            return null;
        }
        catch (IOException e)
        {
            File.Delete(AtomicFile.TemporaryOf(path));
            return $"{e.Message}; make room on the disk";
        }
    }
}
