using System.Collections.Immutable;
using System.Globalization;
using System.Security.Cryptography;
using System.Text.Json;
using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Supervision;

/// <summary>One file of an archive, byte for byte as it was.</summary>
public sealed record ArchivedFile(string Name, long Bytes, string Sha256);

/// <summary>
/// The content of an archive: the transactions, and the logs that contain them. As JSON beside the files (manifest.json).
/// </summary>
/// <param name="NotFound">Transactions of the set that no log was seen to hold (purged, or in a log that cannot be read).</param>
public sealed record ArchiveManifest(DateTimeOffset At, string? ServerUuid, GtidSet Transactions, GtidSet NotFound,
    ImmutableArray<ArchivedFile> Files);

/// <summary>
/// I5: archives transactions that have to be undone, as log files that mysqlbinlog can read. Only while mysqld is down. It is complete when
/// every file and name is on the disk and each copy's hash equals its original's.
/// </summary>
public static class BinlogArchive
{
    /// <summary>
    /// Returns the archive's own directory under <paramref name="destination"/>. Throws <see cref="SupervisionException"/>.
    /// </summary>
    public static async Task<(string Directory, ArchiveManifest Manifest)> ArchiveAsync(
        string dataDirectory, GtidSet extra, string destination, DateTimeOffset now, CancellationToken cancellation)
    {
        try
        {
            var (paths, notFound) = Choose(dataDirectory, extra);
            var uuid = DataDirectory.ServerUuid(dataDirectory);
            var name = string.Create(CultureInfo.InvariantCulture, $"{now.UtcDateTime:yyyyMMdd'T'HHmmss.fff'Z'}-{Short(uuid)}");
            SecretFile.CreateDirectory(destination);
            var directory = Path.Combine(destination, name);
            SecretFile.CreateDirectory(directory);
            var files = ImmutableArray.CreateBuilder<ArchivedFile>();
            foreach (var path in paths)
            {
                files.Add(await CopyAsync(path, Path.Combine(directory, Path.GetFileName(path)), cancellation));
            }

            var manifest = new ArchiveManifest(now, uuid, extra, notFound, files.ToImmutable());
            SecretFile.Write(
                Path.Combine(directory, "manifest.json"), JsonSerializer.Serialize(manifest, SupervisionJson.Default.ArchiveManifest));
            DurableDirectory.Sync(directory);
            DurableDirectory.Sync(destination);
            return (directory, manifest);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new SupervisionException(
                SupervisionError.ArchiveFailed, $"The transactions could not be archived, so they stay where they are: {e.Message}", e);
        }
    }

    /// <summary>
    /// Chooses all binary logs from the first that may hold an extra transaction; relay logs only for those still missing.
    /// </summary>
    private static (List<string> Paths, GtidSet NotFound) Choose(string dataDirectory, GtidSet extra)
    {
        var binlogs = Binlogs(dataDirectory, extra);
        var first = binlogs.FindIndex(f => MayHold(f, extra));
        var chosen = first < 0 ? [] : binlogs[first..];
        var missing = Without(extra, chosen);
        if (!missing.IsEmpty)
        {
            var relays = LogFiles(dataDirectory, "relay").Select(BinlogFile.Read).Where(f => MayHold(f, missing)).ToList();
            missing = Without(missing, relays);
            chosen = [.. chosen, .. relays];
        }

        return ([.. chosen.Select(f => f.Path)], missing);
    }

    /// <summary>Shortens the uuid for a directory name. A uuid read from a damaged file may be any text.</summary>
    private static string Short(string? uuid) => Guid.TryParseExact(uuid, "D", out _) ? uuid[..8] : "unknown";

    private static bool MayHold(BinlogFile file, GtidSet extra) =>
        file.Inside is null || file.Torn || !extra.Minus(file.Inside).Equals(extra);

    private static GtidSet Without(GtidSet set, IEnumerable<BinlogFile> files) =>
        files.Aggregate(set, (rest, f) => rest.Minus(f.Inside ?? GtidSet.Empty));

    /// <summary>Oldest first: name.000001, name.000002, …</summary>
    public static IEnumerable<string> LogFiles(string directory, string name) =>
        Directory.EnumerateFiles(directory, $"{name}.*")
            .Select(f => (Path: f, Number: NumberOf(f))).Where(f => f.Number is not null).OrderBy(f => f.Number).Select(f => f.Path);

    /// <summary>The name that mysqld gives to the log after this one.</summary>
    internal static string NextAfter(string log) => Path.ChangeExtension(log, FormattableString.Invariant($"{NumberOf(log) + 1:000000}"));

    /// <summary>Null: the file is not a log ("binlog", "binlog.", "binlog.index").</summary>
    private static int? NumberOf(string path) =>
        Path.GetExtension(path) is ['.', .. var text] && int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : null;

    /// <summary>
    /// Each log's header names all transactions in the logs before it. So a log is read completely only if its header and the next one's do
    /// not exclude that it contains some of the set: of hundreds of gigabytes, only the last few files.
    /// </summary>
    private static List<BinlogFile> Binlogs(string directory, GtidSet extra)
    {
        var heads = LogFiles(directory, "binlog").Select(path => (Path: path, Before: BinlogFile.ReadBefore(path))).ToList();
        return [.. heads.Select((log, i) => i + 1 < heads.Count && RuledOut(log.Before, heads[i + 1].Before)
            ? new BinlogFile(log.Path, log.Before, GtidSet.Empty, Torn: false)
            : BinlogFile.Read(log.Path))];

        bool RuledOut(GtidSet? before, GtidSet? after) => before is not null && after is not null && after.Contains(before)
            && extra.Minus(after.Minus(before)).Equals(extra);
    }

    private static async Task<ArchivedFile> CopyAsync(string from, string to, CancellationToken cancellation)
    {
        await using (var source = File.OpenRead(from))
        await using (var target = new FileStream(to, new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
        }))
        {
            await source.CopyToAsync(target, cancellation);
            target.Flush(flushToDisk: true);
        }

        var hash = await HashAsync(from, cancellation);
        var copied = await HashAsync(to, cancellation);
        return hash == copied
            ? new ArchivedFile(Path.GetFileName(to), new FileInfo(to).Length, hash)
            : throw new IOException($"the copy of '{from}' differs from it");
    }

    private static async Task<string> HashAsync(string path, CancellationToken cancellation)
    {
        await using var file = File.OpenRead(path);
        return Convert.ToHexStringLower(await SHA256.HashDataAsync(file, cancellation));
    }
}
