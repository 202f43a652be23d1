using System.Security.Cryptography;
using System.Text;

namespace MySqlHa.Guard;

/// <summary>
/// One line that another process reads while it is being replaced in place. The file contains the line twice: a reader in the middle of a
/// write sees two different ones, or a wrong checksum. It is not synced, because its content means nothing after a reboot.
/// </summary>
public sealed class LineFile : IDisposable
{
    private const int Width = 256;
    private const int SumWidth = 16;
    private const int TextWidth = Width - SumWidth - 1;
    private readonly FileStream _file;

    /// <summary>Creates the file if it is missing, with access for its owner only.</summary>
    public LineFile(string path)
    {
        Path = path;
        _file = new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);
        File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
    }

    public string Path { get; }

    public void Write(string line)
    {
        var text = line.PadRight(TextWidth);
        var whole = $"{text}{SumOf(Encoding.ASCII.GetBytes(text))}\n";
        RandomAccess.Write(_file.SafeFileHandle, Encoding.ASCII.GetBytes(whole + whole), 0);
    }

    /// <summary>Null: nothing was written yet, or it is damaged.</summary>
    public string? Read()
    {
        Span<byte> bytes = stackalloc byte[2 * Width];
        for (var tries = 0; tries < 3; tries++)
        {
            var length = RandomAccess.Read(_file.SafeFileHandle, bytes, 0);
            if (length == bytes.Length && bytes[..Width].SequenceEqual(bytes[Width..])
                && Encoding.ASCII.GetString(bytes[TextWidth..(TextWidth + SumWidth)]) == SumOf(bytes[..TextWidth]))
            {
                return Encoding.ASCII.GetString(bytes[..TextWidth]).TrimEnd();
            }
        }

        return null;
    }

    private static string SumOf(ReadOnlySpan<byte> text) => Convert.ToHexString(SHA256.HashData(text).AsSpan(0, SumWidth / 2));

    public void Dispose() => _file.Dispose();
}
