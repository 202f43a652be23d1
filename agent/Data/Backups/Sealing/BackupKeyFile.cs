using System.Text;
using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>
/// Reads and writes the file with the backup keys, in the format of <see cref="BackupKeyText"/>. A file that other users can access is
/// refused. Whoever keeps the copy of the keys, as the stack does, can list the ids of that copy in the file PATH.saved. Then no other key
/// seals a backup.
/// </summary>
public static class BackupKeyFile
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>In bytes; enough for hundreds of keys.</summary>
    private const int Longest = 64 * 1024;

    private const string Head = """
        # Backup key of a MySQL cluster. Every node has the same file. Keep a copy outside of the cluster:
        # without this key nobody can read the backups. The first key seals new backups, the others open older ones.

        """;

    /// <summary>
    /// Throws <see cref="BackupKeyException"/> if the file is missing, accessible to other users, too long, or without a key that may seal.
    /// </summary>
    public static BackupKeys Read(string path)
    {
        try
        {
            const FileShare Shared = FileShare.ReadWrite | FileShare.Delete;
            using var file = new FileStream(path, FileMode.Open, FileAccess.Read, Shared);
            // The command line also runs on Windows, which has no file modes.
            var mode = OperatingSystem.IsWindows()
                ? OwnerOnly
                : File.GetUnixFileMode(file.SafeFileHandle);
            if ((mode & ~(OwnerOnly | UnixFileMode.UserExecute)) != 0)
            {
                var octal = Convert.ToString((int)mode, 8).PadLeft(4, '0');
                throw new BackupKeyException(
                    $"backup key {path} is open to other users (mode {octal}): chmod 600 {path}");
            }

            if (file.CanSeek && file.Length > Longest)
            {
                throw new BackupKeyException(
                    $"backup key {path} has {file.Length} bytes; allowed: {Longest}");
            }

            using var reader = new StreamReader(file, Encoding.UTF8);
            return SavedFirst(BackupKeyText.Parse(reader.ReadToEnd()), path);
        }
        catch (FormatException e)
        {
            throw new BackupKeyException($"backup key {path}: {e.Message}", e);
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            throw new BackupKeyException($"backup key {path} does not exist", e);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new BackupKeyException(
                $"backup key {path} cannot be read: {FileTrouble.Of(e)}", e);
        }
    }

    /// <summary>
    /// Writes a new file with mode 0600, which is durably on the disk when this returns. Throws <see cref="BackupKeyException"/> if that
    /// fails, or if the file exists: overwriting a key would make its backups unreadable.
    /// </summary>
    public static void Create(string path, BackupKeys keys)
    {
        if (Path.Exists(path))
        {
            throw new BackupKeyException(
                $"{path} exists; a backup key is never written over another file");
        }

        var created = false;
        try
        {
            var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
            if (!OperatingSystem.IsWindows())
            {
                options.UnixCreateMode = OwnerOnly;
            }

            using (var file = new FileStream(path, options))
            {
                created = true;
                file.Write(Encoding.ASCII.GetBytes(Head + BackupKeyText.Of(keys)));
                file.Flush(flushToDisk: true);
            }

            if (!OperatingSystem.IsWindows())
            {
                DurableDirectory.Sync(Path.GetDirectoryName(Path.GetFullPath(path))!);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            if (created)
            {
                File.Delete(path);
            }

            throw new BackupKeyException(
                $"backup key {path} cannot be written: {FileTrouble.Of(e)}", e);
        }
    }

    private static BackupKeys SavedFirst(BackupKeys keys, string path)
    {
        var list = $"{path}.saved";
        if (!File.Exists(list))
        {
            return keys;
        }

        var saved = File.ReadAllLines(list);
        var sealing = keys.All.FirstOrDefault(key => saved.Contains(key.Id, StringComparer.OrdinalIgnoreCase))
            ?? throw new BackupKeyException(
                $"backup key {path} has none of the keys that the stack has saved ({list}): add the former key's line again,"
                + " and run pulumi up --replace '**backup-key-now'");
        return new BackupKeys([sealing, .. keys.All.Remove(sealing)]);
    }
}
