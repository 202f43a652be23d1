using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using MySqlHa.Linux;

namespace MySqlHa.Supervision;

/// <summary>
/// R24: the file in a data directory that says that InnoDB's synced data may lack commits of the binary log. The data is blocked before
/// the note is written, and until after it is removed. Not thread-safe.
/// </summary>
public sealed class ReplayNote(string directory) : IDisposable
{
    public const string Name = "mysqlha.replay";

    private readonly string _path = Path.Combine(directory, Name);
    private SafeFileHandle? _held;

    public bool Exists => File.Exists(_path);

    /// <summary>Blocked data is replayed even without the note. The note tells if somebody has removed the block.</summary>
    public bool BlocksStart => UuidFile.IsBlocked(directory);

    /// <summary>This process opened the note while the server ran.</summary>
    public bool IsHeld => _held is not null;

    /// <summary>Call it while the server runs, and before it stops syncing its redo log.</summary>
    public void Write()
    {
        Dispose();
        UuidFile.SetBlocked(directory, true);
        SecretFile.Replace(_path, "");
        DurableDirectory.Sync(directory);
        _held = File.OpenHandle(_path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
    }

    /// <summary>Call it when InnoDB has synced all commits.</summary>
    public void Remove()
    {
        Dispose();
        File.Delete(_path);
        DurableDirectory.Sync(directory);
        UuidFile.SetBlocked(directory, false);
    }

    /// <summary>
    /// Syncs what a dead server left in the page cache. False: that may be lost. It is known to be there only if this process has outlived
    /// the server, the file system has reported no error since, and it is still the one that is mounted.
    /// </summary>
    public bool TrySyncCache()
    {
        // The kernel reports a failed write only once, so there is no second attempt.
        using var held = _held;
        _held = null;
        if (held is null || Libc.syncfs(held) != 0)
        {
            return false;
        }

        try
        {
            var token = Guid.NewGuid().ToByteArray();
            RandomAccess.Write(held, token, 0);
            return Libc.fsync(held) == 0 && File.ReadAllBytes(_path).AsSpan().SequenceEqual(token);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>Syncs all files on the data's file system.</summary>
    public void SyncFiles()
    {
        using var file = File.OpenHandle(UuidFile.PathIn(directory), share: FileShare.ReadWrite);
        if (Libc.syncfs(file) != 0)
        {
            throw new IOException($"'{directory}' cannot be synced: {Marshal.GetLastPInvokeErrorMessage()}. Check its disk");
        }
    }

    public void Dispose()
    {
        _held?.Dispose();
        _held = null;
    }
}
