using System.Formats.Tar;

namespace MySqlHa.Packaging;

/// <summary>A file, folder or link of a package. All belong to root.</summary>
/// <param name="Path">From the root of the machine, without a slash in front; folders end with one.</param>
/// <param name="Target">A link's target; otherwise null.</param>
internal sealed record PackageFile(string Path, byte[] Content, UnixFileMode Mode, string? Target = null)
{
    private const UnixFileMode Ordinary = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    private const UnixFileMode Executable = Ordinary | UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    public TarEntryType Type => Target is not null ? TarEntryType.SymbolicLink
        : Path.EndsWith('/') ? TarEntryType.Directory
        : TarEntryType.RegularFile;

    public static PackageFile Text(string path, byte[] content) => new(path, content, Ordinary);

    public static PackageFile Program(string path, byte[] content) => new(path, content, Executable);

    public static PackageFile Folder(string path) => new(path, [], Executable);

    public static PackageFile Link(string path, string target) =>
        new(path, [], Executable | UnixFileMode.GroupWrite | UnixFileMode.OtherWrite, target);
}
