namespace MySqlHa.Infra.Build;

/// <summary>A temporary folder. Folders left by a killed process are removed by the next process.</summary>
internal sealed class WorkFolder : IDisposable
{
    private const string LockEnding = ".lock";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    // Held while the folder is in use. The OS releases it when the process exits.
    private readonly FileStream _lock;

    private WorkFolder(string path, FileStream held)
    {
        Path = path;
        _lock = held;
    }

    public string Path { get; }

    public static WorkFolder Below(string parent)
    {
        _ = Directory.CreateDirectory(parent);
        foreach (var left in Directory.EnumerateDirectories(parent))
        {
            if (TryLock(left) is { } held)
            {
                new WorkFolder(left, held).Dispose();
            }
        }

        // A short name, because Windows limits path length.
        var path = System.IO.Path.Combine(parent, Guid.NewGuid().ToString("N")[..8]);
        var mine = TryLock(path) ?? throw new IOException($"{path}{LockEnding} cannot be locked");
        _ = Directory.CreateDirectory(path);
        return new WorkFolder(path, mine);
    }

    public void Dispose()
    {
        var until = DateTime.UtcNow + Timeout;
        while (Directory.Exists(Path))
        {
            try
            {
                Directory.Delete(Path, recursive: true);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // A writer is still exiting. The next run removes any leftovers.
                if (DateTime.UtcNow > until)
                {
                    break;
                }

                Thread.Sleep(50);
            }
        }

        _lock.Dispose();
    }

    private static FileStream? TryLock(string folder)
    {
        try
        {
            return new FileStream(
                folder + LockEnding, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None, 1, FileOptions.DeleteOnClose);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
