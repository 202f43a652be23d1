namespace MySqlHa.Backups;

/// <summary>
/// What an interrupted restore has left. A server may have changed these files since, or they may be of another copy, so only the hash of
/// a part tells whether it can stay.
/// </summary>
internal static class FetchedFiles
{
    /// <summary>Removes all that the copy does not have, and returns the number of bytes that remain.</summary>
    public static long Prune(BaseCopy copy, string directory)
    {
        var lengths = copy.Files.ToDictionary(f => Path.Combine(directory, f.Path), f => f.Length);
        return Directory.Exists(directory) ? Prune(new DirectoryInfo(directory), lengths) : 0;
    }

    /// <param name="buffer">Has the length of the part.</param>
    public static bool HavePart(
        string directory, IEnumerable<CopyPiece> pieces, string hash, Span<byte> buffer)
    {
        foreach (var piece in pieces)
        {
            var path = Path.Combine(directory, piece.File.Path);
            using var file = File.OpenHandle(path, share: FileShare.ReadWrite);
            var into = buffer.Slice(piece.InPart, piece.Length);
            var read = RandomAccess.Read(file, into, piece.Offset);
            if (read < piece.Length)
            {
                return false;
            }
        }

        return PartCodec.Hash(buffer) == hash;
    }

    private static long Prune(DirectoryInfo folder, Dictionary<string, long> lengths)
    {
        var kept = 0L;
        foreach (var entry in folder.GetFileSystemInfos())
        {
            var remaining = entry switch
            {
                { LinkTarget: not null } => 0,
                DirectoryInfo schema => Prune(schema, lengths),
                _ => Shorten(entry.FullName, lengths.GetValueOrDefault(entry.FullName)),
            };
            if (remaining == 0)
            {
                entry.Delete();
            }

            kept += remaining;
        }

        return kept;
    }

    private static long Shorten(string path, long most)
    {
        if (most == 0)
        {
            return 0;
        }

        using var file = File.OpenHandle(path, FileMode.Open, FileAccess.Write);
        var length = Math.Min(most, RandomAccess.GetLength(file));
        RandomAccess.SetLength(file, length);
        return length;
    }
}
