using System.Collections.Concurrent;
using Microsoft.Win32.SafeHandles;
using MySqlHa.Linux;

namespace MySqlHa.Backups;

/// <summary>Writes the files of a base copy to a folder, which is then a data directory for mysqld.</summary>
internal static class CopyWriter
{
    /// <summary>Each worker has one part in memory, compressed and uncompressed.</summary>
    private const int Workers = 4;

    private const int WorthSyncing = 1 << 20;

    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>
    /// Returns when all files are durably on the disk. The folder is created if necessary. It may have <see cref="FetchedFiles"/>; for
    /// any other file, this throws <see cref="CopyException"/>. If a part is missing, truncated, swapped or forged, a
    /// <see cref="BackupDamagedException"/> names it.
    /// </summary>
    public static async Task RestoreAsync(
        BackupVault vault,
        string copyId,
        BaseCopy copy,
        string directory,
        Pace pace,
        IProgress<CopyProgress> progress,
        CancellationToken cancellation)
    {
        var layout = CopyLayout.Of(copy, $"{vault.Cluster}/{ObjectNames.Manifest(copyId)}");
        var resumes = RequireOnlyFilesOf(copy, directory);
        CreateFiles(copy, directory);
        var parts = new PartReader(vault, copyId, copy);
        var buffers = new ConcurrentBag<byte[]>();
        var sum = new ProgressSum(progress, CopyStep.Fetch, layout.Length);
        var bufferLength = Math.Min(copy.PartLength, layout.Length);
        var numbers = Enumerable.Range(0, layout.Parts);
        var options = new ParallelOptions
        {
            MaxDegreeOfParallelism = Workers,
            CancellationToken = cancellation,
        };
        await Parallel.ForEachAsync(numbers, options, async (number, ending) =>
        {
            await pace.PassAsync(layout.LengthOf(number), ending);
            var buffer = buffers.TryTake(out var free) ? free : new byte[bufferLength];
            var part = buffer.AsMemory(0, layout.LengthOf(number));
            var pieces = layout.PiecesOf(number);
            var isFetched =
                resumes && FetchedFiles.HavePart(directory, pieces, copy.Parts[number], part.Span);
            if (!isFetched)
            {
                await parts.ReadAsync(number, part, ending);
                Write(directory, pieces, part.Span);
            }

            buffers.Add(buffer);
            sum.Add(part.Length);
        });
        Sync(copy, directory, cancellation);
    }

    private static void Write(
        string directory, IEnumerable<CopyPiece> pieces, ReadOnlySpan<byte> part)
    {
        foreach (var piece in pieces)
        {
            using var file = Open(Path.Combine(directory, piece.File.Path));
            RandomAccess.Write(file, part.Slice(piece.InPart, piece.Length), piece.Offset);
            if (piece.Length >= WorthSyncing)
            {
                // So the disk works while other parts are decompressed.
                RandomAccess.FlushToDisk(file);
            }
        }
    }

    /// <summary>Returns whether the folder has any file.</summary>
    private static bool RequireOnlyFilesOf(BaseCopy copy, string directory)
    {
        var present = Directory.Exists(directory)
            ? Directory.GetFiles(directory, "*", SearchOption.AllDirectories)
            : [];
        var others = present.Except(copy.Files.Select(file => Path.Combine(directory, file.Path)));
        if (File.Exists(directory) || others.Any())
        {
            var sentence = $"'{directory}' is not empty: restore into an empty or new folder";
            throw new CopyException(CopyProblem.Occupied, sentence);
        }

        return present.Length > 0;
    }

    private static void CreateFiles(BaseCopy copy, string directory)
    {
        SecretFile.CreateDirectory(directory);
        foreach (var folder in copy.Folders.IsDefault ? [] : copy.Folders)
        {
            SecretFile.CreateDirectory(Path.Combine(directory, folder));
        }

        foreach (var file in copy.Files)
        {
            var path = Path.Combine(directory, file.Path);
            SecretFile.CreateDirectory(Path.GetDirectoryName(path)!);
            var made = new FileStreamOptions
            {
                Mode = FileMode.OpenOrCreate,
                Access = FileAccess.Write,
                UnixCreateMode = OwnerOnly,
            };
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

        var folders = copy.Files.Select(f => Path.GetDirectoryName(Path.Combine(directory, f.Path))!);
        foreach (var folder in folders.Append(directory).Distinct())
        {
            DurableDirectory.Sync(folder);
        }

        var fullPath = Path.GetFullPath(Path.TrimEndingDirectorySeparator(directory));
        DurableDirectory.Sync(Path.GetDirectoryName(fullPath)!);
    }

    // There is no lock, because several workers write to a large file at the same time.
    private static SafeFileHandle Open(string path) =>
        File.OpenHandle(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
}
