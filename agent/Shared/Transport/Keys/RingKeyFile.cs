using System.Runtime.InteropServices;
using System.Text;
using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Transport;

/// <summary>Reads and replaces the file with a node's ring keys. A file that other users can access is refused.</summary>
public static class RingKeyFile
{
    internal const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>In bytes. Three keys need less than a tenth of this.</summary>
    private const int Longest = 64 * 1024;


    /// <summary>
    /// Returns the file's text. Throws a <see cref="RingKeyException"/> that names the path if the file is missing, accessible to other
    /// users, or too long.
    /// </summary>
    public static string Read(string path)
    {
        try
        {
            using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            // The command line also runs on Windows, which has no file modes.
            var mode = OperatingSystem.IsWindows() ? OwnerOnly : File.GetUnixFileMode(file.SafeFileHandle);
            if ((mode & ~(OwnerOnly | UnixFileMode.UserExecute)) != 0)
            {
                throw new RingKeyException($"ring key {path} is open to other users (mode {Octal(mode)}): chmod 600 {path}");
            }

            if (file.CanSeek && file.Length > Longest)
            {
                throw new RingKeyException($"ring key {path} has {file.Length} bytes; allowed: {Longest}");
            }

            using var reader = new StreamReader(file, Encoding.UTF8);
            return reader.ReadToEnd();
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            throw new RingKeyException($"ring key {path} does not exist", e);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new RingKeyException($"ring key {path} cannot be read: {FileTrouble.Of(e)}", e);
        }
    }

    /// <summary>
    /// Replaces the file atomically. The new one has mode 0600, and the owner and group of the old one. If the path is a symbolic link, the
    /// file that it points to is replaced. Throws <see cref="RingKeyException"/>; then the old file still exists.
    /// </summary>
    public static void Replace(string path, RingKeys keys)
    {
        var temporary = "";
        try
        {
            var target = File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? Path.GetFullPath(path);
            temporary = AtomicFile.TemporaryOf(target);
            var bytes = Encoding.ASCII.GetBytes(keys.ToFileText());

            // A step of a rotation that a power loss undid would leave this node with keys that the others have dropped.
            AtomicFile.Replace(target, bytes, OwnerOnly, FileSync.ContentAndName, prepare: created => CopyOwner(target, created));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            if (temporary.Length > 0)
            {
                File.Delete(temporary);
            }

            throw new RingKeyException($"ring key {path} cannot be written: {FileTrouble.Of(e)}", e);
        }
    }

    /// <summary>
    /// Calls <paramref name="parse"/> with the text. Instead of its <see cref="FormatException"/> this throws a
    /// <see cref="RingKeyException"/> that names the path.
    /// </summary>
    internal static T Parse<T>(string path, string text, Func<string, T> parse)
    {
        try
        {
            return parse(text);
        }
        catch (FormatException e)
        {
            throw new RingKeyException($"ring key {path}: {e.Message}", e);
        }
    }

    private static string Octal(UnixFileMode mode) => Convert.ToString((int)mode, 8).PadLeft(4, '0');

    private static void CopyOwner(string from, string to)
    {
        var owner = OwnerOf(from);
        if (owner == OwnerOf(to))
        {
            return;
        }

        if (Libc.lchown(to, owner.User, owner.Group) != 0)
        {
            throw new IOException($"it cannot be given to its owner, user {owner.User}: {Marshal.GetLastPInvokeErrorMessage()}");
        }
    }

    private static FileOwner OwnerOf(string path) =>
        FileOwner.Of(path) ?? throw new IOException($"its owner cannot be determined: {Marshal.GetLastPInvokeErrorMessage()}");
}
