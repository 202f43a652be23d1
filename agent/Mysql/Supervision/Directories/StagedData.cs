using System.Runtime.InteropServices;
using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Supervision;

/// <summary>
/// R26: a second data directory beside the node's own, which takes its place in one step. A file in it names the copy, so that the
/// exchange can be repeated after a crash.
/// </summary>
public sealed class StagedData(string dataDirectory)
{
    private const string NameFile = "mysqlha-copy.txt";
    private const uint Exchange = 2;
    private readonly Lock _gate = new();

    public string Folder { get; } = Path.Combine(Path.GetDirectoryName(dataDirectory)!, "standby-copy");

    /// <summary>Throws <see cref="IOException"/> if the node's data is not a plain folder beside <see cref="Folder"/>.</summary>
    public void RequireExchangeable()
    {
        if (new DirectoryInfo(dataDirectory).LinkTarget is not null || Directory.GetLogicalDrives().Contains(dataDirectory))
        {
            throw new IOException($"'{dataDirectory}' is a link or a mount point; mount the volume at the folder above it");
        }
    }

    /// <summary>Call it when the data is on the disk.</summary>
    public void Complete(GtidSet mark, string cluster, string node)
    {
        DataDirectory.MarkComplete(Folder, cluster, node);
        SecretFile.Replace(Path.Combine(Folder, NameFile), mark.ToString());
        DurableDirectory.Sync(Folder);
    }

    public bool Has(GtidSet mark) => Names(Folder, mark);

    /// <summary>While mysqld is down. Afterwards <see cref="Folder"/> has the old data. Throws <see cref="IOException"/>.</summary>
    public void Install(GtidSet mark)
    {
        lock (_gate)
        {
            if (Has(mark))
            {
                ExchangeFolders();
            }
        }

        DurableDirectory.Sync(Path.GetDirectoryName(dataDirectory)!);
        if (!Names(dataDirectory, mark))
        {
            throw new IOException($"the copy in '{Folder}' is gone; wait for the next one");
        }
    }

    /// <summary>The name goes first, so that nobody installs what is left after a crash.</summary>
    public void Delete()
    {
        lock (_gate)
        {
            if (Directory.Exists(Folder))
            {
                File.Delete(Path.Combine(Folder, NameFile));
                DurableDirectory.Sync(Folder);
                Directory.Delete(Folder, recursive: true);
            }
        }
    }

    private void ExchangeFolders()
    {
        DataInUse.RequireNoServer(dataDirectory);
        var result = Libc.renameat2(Libc.CurrentFolder, Folder, Libc.CurrentFolder, dataDirectory, Exchange);
        if (result != 0)
        {
            throw new IOException(
                $"'{Folder}' cannot take the place of '{dataDirectory}' ({Marshal.GetLastPInvokeErrorMessage()});"
                + " keep both on one local file system");
        }
    }

    private static bool Names(string directory, GtidSet mark)
    {
        var file = Path.Combine(directory, NameFile);
        return File.Exists(file) && File.ReadAllText(file) == mark.ToString();
    }
}
