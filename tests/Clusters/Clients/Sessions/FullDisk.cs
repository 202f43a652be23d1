using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Clusters.Sessions;

/// <summary>
/// Puts the folder of a running node on a disk that is too small, until disposed. What is in the folder stays on its own disk, so the
/// node needs no restart, and its agent is the first to notice.
/// </summary>
internal sealed class FullDisk : IDisposable
{
    private readonly string _folder;

    public FullDisk(string folder)
    {
        _folder = folder;
        using var staging = new TemporaryDirectory();
        Run("mount", "--make-private", "-t", "tmpfs", "-o", "size=1m,mode=0700", "mysqlha-test", staging.Path);
        foreach (var entry in Directory.GetFileSystemEntries(folder))
        {
            var place = staging.File(Path.GetFileName(entry));
            Run(Directory.Exists(entry) ? "mkdir" : "touch", place);
            Run("mount", "--bind", "--make-private", entry, place);
        }

        // The node sees all of its files at every moment.
        Run("mount", "--rbind", "--make-rprivate", staging.Path, folder);
        Run("umount", "--lazy", staging.Path);
    }

    public void Dispose() => Run("umount", "--lazy", _folder);

    private static void Run(string program, params string[] arguments) => new ProgramCall(program, arguments).Run();
}
