using System.Collections.Concurrent;
using System.Collections.Immutable;

namespace MySqlHa.Backups;

/// <summary>Writes the files of a folder to the backups, in parts. Each file is deleted when all of it is in the backups.</summary>
internal sealed class PartSender(
    BackupVault vault,
    string copyId,
    string directory,
    ImmutableArray<CopiedFile> files,
    int partLength)
{
    /// <summary>
    /// Each worker has one part in memory, uncompressed and compressed. Half of the cores stay free, because production runs beside them.
    /// </summary>
    private static readonly int Workers = Math.Clamp(Environment.ProcessorCount / 2, 2, 8);

    private readonly CopyLayout _layout = new(files, partLength);

    /// <summary>Called with every piece before it is sent, by several threads at a time. An exception ends the copy.</summary>
    public Action<CopyPiece, ReadOnlySpan<byte>> Inspect { get; init; } = static (_, _) => { };

    public Pace Pace { get; init; } = Pace.Of(0);

    /// <summary>Sends all parts, and returns their hashes.</summary>
    public async Task<ImmutableArray<string>> SendAsync(
        IProgress<CopyProgress> progress, CancellationToken cancellation)
    {
        var hashes = new string[_layout.Parts];
        var lengths = files.Select(file => KeyValuePair.Create(file, file.Length));
        var left = new ConcurrentDictionary<CopiedFile, long>(lengths);
        var buffers = new ConcurrentBag<(byte[] Plain, byte[] Packed)>();
        var most = PartCodec.MaxPacked(partLength);
        var sum = new ProgressSum(progress, CopyStep.Send, _layout.Length);
        var numbers = Enumerable.Range(0, _layout.Parts);
        var options = new ParallelOptions
        {
            MaxDegreeOfParallelism = Workers,
            CancellationToken = cancellation,
        };
        await Parallel.ForEachAsync(numbers, options, async (number, ending) =>
        {
            var length = _layout.LengthOf(number);
            await Pace.PassAsync(length, ending);
            var (plain, packed) = buffers.TryTake(out var free)
                ? free
                : (new byte[SealedObject.LengthOf(most)], new byte[most]);
            Read(number, plain);
            hashes[number] = PartCodec.Hash(plain.AsSpan(0, length));
            var part = packed.AsMemory(0, PartCodec.Pack(plain.AsSpan(0, length), packed));
            await WriteAsync(ObjectNames.Part(copyId, number), part, plain, ending);
            buffers.Add((plain, packed));
            foreach (var piece in _layout.PiecesOf(number))
            {
                var unsent = left.AddOrUpdate(piece.File, 0, (_, before) => before - piece.Length);
                if (unsent == 0)
                {
                    File.Delete(Path.Combine(directory, piece.File.Path));
                }
            }

            sum.Add(length);
        });
        return [.. hashes];
    }

    /// <summary>
    /// The encrypted part replaces the plain one. An attempt that timed out may still read that buffer, so later ones get their own.
    /// </summary>
    private Task WriteAsync(
        string name, ReadOnlyMemory<byte> part, byte[] plain, CancellationToken cancellation)
    {
        var attempts = 0;
        return StorageRetry.RunAsync(AttemptAsync, cancellation);

        Task AttemptAsync(CancellationToken ending)
        {
            attempts++;
            return attempts == 1
                ? vault.WriteAsync(name, part, plain, ending)
                : vault.WriteAsync(name, part, ending);
        }
    }

    private void Read(int number, byte[] into)
    {
        foreach (var piece in _layout.PiecesOf(number))
        {
            var path = piece.File.Path;
            using var file = File.OpenHandle(Path.Combine(directory, path), share: FileShare.ReadWrite);
            var to = into.AsSpan(piece.InPart, piece.Length);
            for (var done = 0; done < to.Length;)
            {
                var read = RandomAccess.Read(file, to[done..], piece.Offset + done);
                if (read == 0)
                {
                    throw new EndOfStreamException($"'{path}' became shorter while it was copied");
                }

                done += read;
            }

            Inspect(piece, to);
        }
    }
}
