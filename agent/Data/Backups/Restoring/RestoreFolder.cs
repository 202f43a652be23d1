using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>
/// The directory into which data is restored. The data is first written to a folder inside it, and moved up at the end, on the same disk.
/// So an incomplete restore is never taken for a data directory. The next restore goes on with what a killed one left.
/// </summary>
internal sealed class RestoreFolder : IDisposable
{
    private const string WorkName = ".restoring";
    private const string LastFile = "ibdata1"; // without it a directory is not a data directory

    private readonly string _directory;
    private readonly bool _isNew;
    private readonly FileOwner? _owner;
    private readonly FileStream _lock;
    private bool _finished;

    private RestoreFolder(string directory, bool isNew, FileOwner? owner, FileStream taken)
    {
        _directory = directory;
        _isNew = isNew;
        _owner = owner;
        _lock = taken;
    }

    public string Data => Path.Combine(Work, "data");

    /// <summary>The private server's socket and settings.</summary>
    public string Run => Path.Combine(Work, "run");

    /// <summary>The relay logs that the private server applies.</summary>
    public string Relay => Path.Combine(Work, "relay");

    public string ErrorLog => Path.Combine(Work, "mysqld.log");

    public long Free => new DriveInfo(Work).AvailableFreeSpace;

    /// <summary>The files stay for the next attempt.</summary>
    public bool IsKept { get; set; }

    private string Work => Path.Combine(_directory, WorkName);

    /// <summary>Locks the directory. Throws <see cref="RestoreRefusedException"/> if it is in use, or not empty.</summary>
    public static RestoreFolder Take(string directory)
    {
        directory = Path.TrimEndingDirectorySeparator(Path.GetFullPath(directory));
        RequireEmpty(directory);
        try
        {
            var isNew = !Directory.Exists(directory);
            var owner = Environment.IsPrivilegedProcess ? OwnerFor(directory) : null;
            var work = Path.Combine(directory, WorkName);
            if (new DirectoryInfo(work).LinkTarget is { } target)
            {
                throw new RestoreRefusedException(
                    $"'{work}' is a link to '{target}', which a restore would empty; remove the link");
            }

            SecretFile.CreateDirectory(directory);
            SecretFile.CreateDirectory(work);
            var taken = Lock(Path.Combine(work, "lock"), directory);
            return new RestoreFolder(directory, isNew, owner, taken);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            var why = $"'{directory}' cannot be written: {FileTrouble.Of(e)}";
            throw new RestoreRefusedException(why);
        }
    }

    /// <summary>Returns the run directory of the private server that restores into this directory.</summary>
    public static string RunOf(string directory) => Path.Combine(directory, WorkName, "run");

    /// <summary>Returns the file of a <see cref="KeptRestore"/>.</summary>
    public static string NoteOf(string directory) => Path.Combine(directory, WorkName, "complete.json");

    /// <summary>Whether the directory has files of an unfinished restore, and nothing else.</summary>
    public static bool IsUnfinished(string directory) =>
        Directory.Exists(Path.Combine(directory, WorkName, "data")) && !HasOtherEntries(directory);

    /// <summary>Removes what an earlier restore left, except <see cref="Data"/>. The caller has ended its server.</summary>
    /// <param name="keepsNote">The data is used as it is.</param>
    public void Clear(bool keepsNote = false)
    {
        foreach (var entry in new DirectoryInfo(Work).EnumerateFileSystemInfos())
        {
            var isData = entry is DirectoryInfo { LinkTarget: null } && entry.FullName == Data;
            if (isData || entry.FullName == _lock.Name || (keepsNote && entry.FullName == NoteOf(_directory)))
            {
                continue;
            }

            if (entry is DirectoryInfo folder)
            {
                folder.Delete(recursive: true);
            }
            else
            {
                entry.Delete();
            }
        }

        // After a loss of power, a note must not return beside data that has changed.
        DurableDirectory.Sync(Work);
    }

    /// <summary>Removes data that the plan cannot use. Throws <see cref="RestoreRefusedException"/> if the rest would not fit.</summary>
    public void MakeRoom(RestorePlan plan)
    {
        var fetched = FetchedFiles.Prune(plan.Copy.Copy, Data);
        var needed = plan.NeededBytes - fetched;
        if (Free < needed)
        {
            IsKept = fetched > 0;
            throw new RestoreRefusedException(
                $"'{_directory}' has {Free >> 20} MiB free, and the restore needs {needed >> 20} MiB:"
                + " free some space, or use another disk");
        }
    }

    /// <summary>Moves the complete data to its final place, after its server has ended.</summary>
    /// <exception cref="RestoreFailedException">Something has taken the place of a file meanwhile. Nothing was moved.</exception>
    public void Finish()
    {
        var entries = Directory.GetFileSystemEntries(Data);
        if (entries.Select(PlaceOf).FirstOrDefault(Path.Exists) is { } taken)
        {
            IsKept = true;
            throw new RestoreFailedException(
                $"'{taken}' has appeared during the restore, and is left as it is;"
                + " move it away, and repeat the restore");
        }

        _owner?.ApplyTo(_directory);
        foreach (var entry in entries.OrderBy(one => Path.GetFileName(one) == LastFile))
        {
            if (Path.GetFileName(entry) == LastFile)
            {
                DurableDirectory.Sync(_directory);
            }

            Directory.Move(entry, PlaceOf(entry));
        }

        DurableDirectory.Sync(_directory);
        _finished = true;
    }

    public void Dispose()
    {
        _lock.Dispose();
        if (IsKept)
        {
            return;
        }

        Directory.Delete(Work, recursive: true);
        if (_isNew && !_finished)
        {
            Directory.Delete(_directory);
        }
    }

    /// <summary>
    /// Throws <see cref="RestoreRefusedException"/> if the directory contains anything but the remains of a killed restore.
    /// </summary>
    public static void RequireEmpty(string directory)
    {
        try
        {
            if (File.Exists(directory))
            {
                throw Occupied(directory, "a file");
            }

            if (HasOtherEntries(directory))
            {
                throw Occupied(directory, "not empty");
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new RestoreRefusedException($"'{directory}' cannot be read: {FileTrouble.Of(e)}");
        }
    }

    private string PlaceOf(string entry) => Path.Combine(_directory, Path.GetFileName(entry));

    private static RestoreRefusedException Occupied(string directory, string why) =>
        new($"'{directory}' is {why}, and is left as it is; name an empty directory, or a new one");

    private static bool HasOtherEntries(string directory) =>
        Directory.Exists(directory)
        && Directory.EnumerateFileSystemEntries(directory)
            .Any(entry => Path.GetFileName(entry) is not (WorkName or "lost+found"));

    /// <summary>
    /// Usually root runs the restore, and the agent runs as another user. So the data gets the owner of the directory, or of the one
    /// above it if the directory is new or belongs to root, as a mounted volume does.
    /// </summary>
    private static FileOwner? OwnerFor(string directory) =>
        FileOwner.Of(directory) is { User: not 0 } own
            ? own
            : FileOwner.Of(Nearest(Path.GetDirectoryName(directory) ?? "/"));

    /// <summary>Returns this folder, or the nearest one above it that exists.</summary>
    private static string Nearest(string directory)
    {
        while (!Directory.Exists(directory))
        {
            directory = Path.GetDirectoryName(directory)!;
        }

        return directory;
    }

    private static FileStream Lock(string path, string directory)
    {
        try
        {
            return new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException e)
        {
            var why = $"another restore is running in '{directory}': {e.Message}";
            throw new RestoreRefusedException(why);
        }
    }
}
