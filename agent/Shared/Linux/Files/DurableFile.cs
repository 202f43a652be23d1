using System.Globalization;
using System.Text;

namespace MySqlHa.Linux;

/// <summary>
/// Small files that are replaced as a whole. After <see cref="WriteAtomically"/> has returned, the new content survives a crash of the
/// machine. If the machine crashes earlier, the file has the old or the new content, never a mixture. Only one writer per path.
/// </summary>
public static class DurableFile
{
    /// <summary>The default for all files of the agent, because whoever can read them could impersonate the node.</summary>
    public const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private const string Magic = "crc32c";

    /// <summary>
    /// Replaces a file durably. Throws <see cref="StorageException"/> with the file's name if that fails; then the old content is still
    /// there.
    /// </summary>
    public static void WriteAtomically(string path, ReadOnlySpan<byte> bytes, UnixFileMode mode)
    {
        var full = Path.GetFullPath(path);
        try
        {
            AtomicFile.Replace(full, bytes, mode, FileSync.ContentAndName);
        }
        catch (Exception bad) when (bad is IOException or UnauthorizedAccessException)
        {
            throw new StorageException($"cannot write {full}: {bad.Message}", bad);
        }
    }

    /// <summary>
    /// Like <see cref="WriteAtomically"/>, but with a checksum that <see cref="ReadChecked"/> verifies. For content in which people would
    /// not notice an error.
    /// </summary>
    public static void WriteChecked(string path, ReadOnlySpan<byte> bytes, UnixFileMode mode)
    {
        var head = Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{Magic} {Crc32C.Of(bytes):x8} {bytes.Length}\n"));
        WriteAtomically(path, [.. head, .. bytes], mode);
    }

    /// <summary>Returns the content; null: the file does not exist. Throws <see cref="StorageException"/> if it cannot be read.</summary>
    public static byte[]? Read(string path)
    {
        try
        {
            return File.ReadAllBytes(path);
        }
        catch (Exception missing) when (missing is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
        catch (Exception bad) when (bad is IOException or UnauthorizedAccessException)
        {
            throw new StorageException($"cannot read {Path.GetFullPath(path)}: {bad.Message}", bad);
        }
    }

    /// <summary>
    /// Reads what <see cref="WriteChecked"/> wrote; null: the file does not exist. Throws <see cref="StorageCorruptException"/> if the
    /// content is anything else.
    /// </summary>
    public static byte[]? ReadChecked(string path)
    {
        if (Read(path) is not { } bytes)
        {
            return null;
        }

        var end = Array.IndexOf(bytes, (byte)'\n');
        var words = end is > 0 and < 64 ? Encoding.ASCII.GetString(bytes, 0, end).Split(' ') : [];
        if (words is not [Magic, var crcText, var lengthText]
            || crcText.Length != 8
            || !uint.TryParse(crcText, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var crc)
            || !int.TryParse(lengthText, NumberStyles.None, CultureInfo.InvariantCulture, out var length))
        {
            throw new StorageCorruptException(Path.GetFullPath(path), 0, "its first line is not a checksum");
        }

        var body = bytes[(end + 1)..];
        return body.Length == length && Crc32C.Of(body) == crc
            ? body
            : throw new StorageCorruptException(Path.GetFullPath(path), end + 1, "its content does not match its checksum");
    }
}
