using System.Runtime.InteropServices;
using MySqlHa.Linux;

namespace MySqlHa.Supervision;

/// <summary>The right to read, and perhaps to write, a file or everything below a folder.</summary>
/// <param name="Path">Without symbolic links.</param>
public sealed record PathGrant(string Path, bool Writable)
{
    private const int LongestPath = 4096;

    public static PathGrant Read(string path) => new(Resolve(path), Writable: false);

    public static PathGrant Write(string path) => new(Resolve(path), Writable: true);

    public static string FolderOf(string path) => System.IO.Path.GetDirectoryName(path) ?? "/";

    /// <summary>Resolves the symbolic links of an absolute path, also those whose target does not exist yet.</summary>
    public static unsafe string Resolve(string path)
    {
        var buffer = stackalloc byte[LongestPath];
        if (Marshal.PtrToStringUTF8(Libc.realpath(path, buffer)) is { } existing)
        {
            return existing;
        }

        // Links that form a loop give another error.
        var isMissing = Marshal.GetLastPInvokeError() == Libc.NoEntry;
        var folder = Resolve(FolderOf(path));
        var own = System.IO.Path.Combine(folder, System.IO.Path.GetFileName(path));
        return isMissing && Directory.Exists(FolderOf(path)) && new FileInfo(own).LinkTarget is { } target
            ? Resolve(System.IO.Path.Combine(folder, target))
            : own;
    }

    /// <summary>None, if the folder is missing or closed to this user.</summary>
    public static FileSystemInfo[] EntriesOf(string folder) =>
        Directory.Exists(folder) ? new DirectoryInfo(folder).GetFileSystemInfos("*", new EnumerationOptions { AttributesToSkip = 0 }) : [];

    public bool Covers(string path) => IsWithin(path, Path);

    /// <summary>Landlock has no rule that denies. So a folder above a hidden path is replaced by its other entries.</summary>
    public IEnumerable<PathGrant> Without(IReadOnlyList<string> hidden)
    {
        if (hidden.Any(place => IsWithin(Path, place)))
        {
            return [];
        }

        return hidden.Any(Covers)
            ? EntriesOf(Path).Where(e => e.LinkTarget is null).SelectMany(e => new PathGrant(e.FullName, Writable).Without(hidden))
            : [this];
    }

    private static bool IsWithin(string path, string folder) => $"{path}/".StartsWith($"{folder.TrimEnd('/')}/", StringComparison.Ordinal);
}
