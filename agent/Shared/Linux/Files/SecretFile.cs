using System.Text;

namespace MySqlHa.Linux;

/// <summary>A file that only its owner may read, from its first byte on, and that is on disk when the call returns.</summary>
public static class SecretFile
{
    public static void Write(string path, string text)
    {
        File.Delete(path);
        using var file = AtomicFile.Create(path, DurableFile.Private);
        file.Write(Encoding.UTF8.GetBytes(text));
        file.Flush(flushToDisk: true);
    }

    /// <summary>Replaces the file atomically. Sync its directory if a crash must not bring the old content back.</summary>
    public static void Replace(string path, string text) =>
        AtomicFile.Replace(path, Encoding.UTF8.GetBytes(text), DurableFile.Private, FileSync.Content);

    /// <summary>A directory of our own, closed to others.</summary>
    public static void CreateDirectory(string path) =>
        Directory.CreateDirectory(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
}
