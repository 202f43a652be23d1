using System.Collections.Concurrent;
using Microsoft.Win32.SafeHandles;
using MySqlHa.Model;
using MySqlHa.Supervision;

namespace MySqlHa.Backups;

/// <summary>Writes the files of a base copy to a folder, which is then a data directory for mysqld.</summary>
internal static class CopyWriter
{
    /// <summary>Each worker has one part in memory, compressed and uncompressed.</summary>
    private const int Workers = 4;

    private const int WorthSyncing = 1 << 20;

    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>
    /// Returns when all files are durably on the disk. The folder is created if necessary. If it is not empty, this throws
    /// <see cref="CopyException"/>. If a part is missing, truncated, swapped or forged, a <see cref="BackupDamagedException"/> names it.
    /// After an exception or a cancellation the caller removes the folder. The rate is a limit in MiB per second; 0: none.
    /// </summary>
    public static async Task RestoreAsync(
        BackupVault vault, string copyId, BaseCopy copy, string directory, int rate, IProgress<CopyProgress> progress,
        CancellationToken cancellation)
    {
        var layout = CopyLayout.Of(copy, $"{vault.Cluster}/{ObjectNames.Manifest(copyId)}");
        CreateEmptyFiles(copy, directory);
        var parts = new PartReader(vault, copyId, copy);
        var pace = Pace.Of(rate);
        var buffers = new ConcurrentBag<byte[]>();
        var sum = new ProgressSum(progress, CopyStep.Fetch, layout.Length);
        var options = new ParallelOptions { MaxDegreeOfParallelism = Workers, CancellationToken = cancellation };
        await Parallel.ForEachAsync(Enumerable.Range(0, layout.Parts), options, async (number, ending) =>
        {
            await pace.PassAsync(layout.LengthOf(number), ending);
            var buffer = buffers.TryTake(out var free) ? free : new byte[Math.Min(copy.PartLength, layout.Length)];
            var part = buffer.AsMemory(0, layout.LengthOf(number));
            await parts.ReadAsync(number, part, ending);
            foreach (var piece in layout.PiecesOf(number))
            {
                using var file = Open(Path.Combine(directory, piece.File.Path));
                RandomAccess.Write(file, part.Span.Slice(piece.InPart, piece.Length), piece.Offset);
                if (piece.Length >= WorthSyncing)
                {
                    RandomAccess.FlushToDisk(file); // so the disk works while other parts are decompressed
                }
            }

            buffers.Add(buffer);
            sum.Add(part.Length);
        });
        Sync(copy, directory, cancellation);
    }

    private static void CreateEmptyFiles(BaseCopy copy, string directory)
    {
        if (File.Exists(directory) || (Directory.Exists(directory) && Directory.EnumerateFileSystemEntries(directory).Any()))
        {
            throw new CopyException(
                CopyProblem.Occupied, $"'{directory}' is not empty: restore into an empty or new folder");
        }

        SecretFile.CreateDirectory(directory);
        foreach (var folder in copy.Folders.IsDefault ? [] : copy.Folders)
        {
            SecretFile.CreateDirectory(Path.Combine(directory, folder));
        }

        foreach (var file in copy.Files)
        {
            var path = Path.Combine(directory, file.Path);
            SecretFile.CreateDirectory(Path.GetDirectoryName(path)!);
            var made = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, UnixCreateMode = OwnerOnly };
            new FileStream(path, made).Dispose();
        }
    }

    private static void Sync(BaseCopy copy, string directory, CancellationToken cancellation)
    {
        foreach (var file in copy.Files)
        {
            cancellation.ThrowIfCancellationRequested();
            using var handle = Open(Path.Combine(directory, file.Path));
            RandomAccess.FlushToDisk(handle);
        }

        foreach (var folder in copy.Files.Select(f => Path.GetDirectoryName(Path.Combine(directory, f.Path))!).Append(directory).Distinct())
        {
            DurableDirectory.Sync(folder);
        }

        DurableDirectory.Sync(Path.GetDirectoryName(Path.GetFullPath(Path.TrimEndingDirectorySeparator(directory)))!);
    }

    // There is no lock, because several workers write to a large file at the same time.
    private static SafeFileHandle Open(string path) => File.OpenHandle(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
}
