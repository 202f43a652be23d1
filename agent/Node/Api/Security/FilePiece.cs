namespace MySqlHa.Api;

/// <summary>Reads small files that operators maintain.</summary>
internal static class FilePiece
{
    /// <summary>Reads the whole file. Throws <see cref="IOException"/> if it has more than <paramref name="longest"/> bytes.</summary>
    public static byte[] Read(string path, int longest)
    {
        const FileShare WithWriters = FileShare.ReadWrite | FileShare.Delete;
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, WithWriters, bufferSize: 0);
        if (file.Length > longest)
        {
            throw new IOException($"it has more than {longest} bytes");
        }

        var bytes = new byte[file.Length];
        return bytes[..file.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false)];
    }
}
