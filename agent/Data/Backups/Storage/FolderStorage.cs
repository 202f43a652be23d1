using System.IO.Enumeration;
using System.Runtime.CompilerServices;
using MySqlHa.Linux;

namespace MySqlHa.Backups;

/// <summary>
/// Stores backups in a folder on another disk, or mounted from another machine. The folder itself is never created: if its disk is not
/// mounted, the backups would go to the disk below it.
/// </summary>
internal sealed class FolderStorage(string folder) : IBackupStorage
{
    /// <summary>The folder for files that are being written. Names of objects cannot contain '~'.</summary>
    internal const string Unfinished = "~unfinished";

    private const string Listing = "list its objects";
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>How many times a folder may be deleted while something is written to it.</summary>
    private const int MaxRaces = 100;

    /// <summary>No write takes longer, so older unfinished files are deleted.</summary>
    private static readonly TimeSpan LongestWrite = TimeSpan.FromDays(1);

    private readonly string _folder = Path.TrimEndingDirectorySeparator(Path.GetFullPath(folder));
    private readonly FolderCalls _calls = new(folder);
    private bool _isTidy;

    public string Place => _folder;

    public Task<bool> PutAsync(
        string name, ReadOnlyMemory<byte> content, CancellationToken cancellation)
    {
        var path = PathOf(name);
        bool Write() => Put(path, content, cancellation);
        return _calls.RunAsync($"write '{name}'", content.Length, Write, cancellation);
    }

    public async Task<byte[]?> GetAsync(string name, CancellationToken cancellation)
    {
        var path = PathOf(name);
        var what = $"read '{name}'";
        var length = await _calls.RunAsync(what, 0, () => Find(name)?.Length, cancellation);
        if (length is null)
        {
            return null;
        }

        if (length > StoredObject.Longest)
        {
            var why = $"has {length} bytes: too large for a backup object";
            throw new BackupDamagedException(name, why);
        }

        byte[]? Read() => Find(name) is null ? null : File.ReadAllBytes(path);
        return await _calls.RunAsync(what, length.Value, Read, cancellation);
    }

    public IAsyncEnumerable<StoredObject> ListAsync(
        string prefix, string after, CancellationToken cancellation) =>
        WalkAsync("", prefix, after, cancellation);

    public Task<IReadOnlyList<string>> FoldersAsync(string prefix, CancellationToken cancellation)
    {
        return _calls.RunAsync(Listing, 0, List, cancellation);

        IReadOnlyList<string> List()
        {
            var folders = Entries(prefix, prefix, "").Where(IsFolder).Order(StringComparer.Ordinal);
            return [.. folders.Select(name => name[prefix.Length..^1])];
        }
    }

    public Task<IReadOnlyList<StoredObject>> FindAsync(
        IReadOnlyList<string> names, CancellationToken cancellation)
    {
        IReadOnlyList<StoredObject> FindAll() => [.. names.Select(Find).OfType<StoredObject>()];
        return _calls.RunAsync(Listing, 0, FindAll, cancellation);
    }

    public Task DeleteAsync(string name, CancellationToken cancellation)
    {
        var path = PathOf(name);
        return _calls.RunAsync($"delete '{name}'", 0, () =>
        {
            if (File.Exists(path))
            {
                File.Delete(path);
                DeleteEmpty(Path.GetDirectoryName(path)!);
            }

            return true;
        }, cancellation);
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private static bool IsFolder(string name) => name.EndsWith('/');

    private StoredObject? Find(string name)
    {
        var file = new FileInfo(PathOf(name));
        if (file.Exists)
        {
            return new StoredObject(name, file.Length, file.LastWriteTimeUtc);
        }

        return Directory.Exists(_folder) ? null : throw new DirectoryNotFoundException();
    }

    private bool Put(string path, ReadOnlyMemory<byte> content, CancellationToken cancellation)
    {
        var own = Path.GetDirectoryName(path)!;
        if (File.Exists(path))
        {
            // Its writer may have ended before the name was durably on the disk.
            DurableDirectory.Sync(own);
            return false;
        }

        var temporary = Path.Combine(MakeUnfinished(), $"{Guid.NewGuid():N}");
        try
        {
            using (var file = new FileStream(temporary, new FileStreamOptions
            {
                Mode = FileMode.CreateNew,
                Access = FileAccess.Write,
                UnixCreateMode = OwnerOnly,
                BufferSize = 0,
            }))
            {
                file.Write(content.Span);
                file.Flush(flushToDisk: true);
            }

            cancellation.ThrowIfCancellationRequested();
            return Name(temporary, path, own);
        }
        finally
        {
            File.Delete(temporary);
        }
    }

    /// <summary>Returns false if another object has the name.</summary>
    private bool Name(string temporary, string path, string own)
    {
        // The runtime reports this for a folder that others create and delete while it tries to create it.
        const int Exists = 17;
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                MakeFolder(own);
                var isOurs = ExclusiveRename.TryRename(temporary, path);
                SyncIfExists(own);
                return isOurs;
            }
            catch (IOException e)
                when ((IsGone(e) || e.HResult == Exists) && attempt < MaxRaces && File.Exists(temporary))
            {
                // The last object in the folder was just deleted, and the folder with it.
            }
        }
    }

    private static void SyncIfExists(string folder)
    {
        try
        {
            DurableDirectory.Sync(folder);
        }
        catch (IOException e) when (IsGone(e))
        {
            // The object that was just written has been deleted already.
        }
    }

    private static bool IsGone(IOException e)
    {
        const int NoEntry = 2;
        return e is DirectoryNotFoundException or FileNotFoundException or { HResult: NoEntry };
    }

    private string MakeUnfinished()
    {
        var path = Path.Combine(_folder, Unfinished);
        MakeFolder(path);
        if (!_isTidy)
        {
            var files = new DirectoryInfo(path).GetFiles();
            foreach (var left in files.Where(f => DateTime.UtcNow - f.LastWriteTimeUtc > LongestWrite))
            {
                left.Delete();
            }

            _isTidy = true;
        }

        return path;
    }

    /// <summary>Creates a folder durably, and those above it if necessary. Only the storage's own folder has to exist.</summary>
    private void MakeFolder(string path)
    {
        if (Directory.Exists(path))
        {
            return;
        }

        if (path == _folder)
        {
            throw new DirectoryNotFoundException();
        }

        var above = Path.GetDirectoryName(path)!;
        MakeFolder(above);
        SecretFile.CreateDirectory(path);
        DurableDirectory.Sync(above);
    }

    private void DeleteEmpty(string path)
    {
        try
        {
            while (path != _folder && !Directory.EnumerateFileSystemEntries(path).Any())
            {
                Directory.Delete(path);
                path = Path.GetDirectoryName(path)!;
            }
        }
        catch (IOException)
        {
            // Something was written to the folder meanwhile, or another process deleted it.
        }
    }

    /// <summary>Lists objects in the order of their full names: 'a.b' comes before everything in the folder 'a'.</summary>
    private async IAsyncEnumerable<StoredObject> WalkAsync(
        string within,
        string prefix,
        string after,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        // Most callers need only the first few of many names, so names are sorted and files are examined only as far as needed.
        var entries =
            await _calls.RunAsync(Listing, 0, () => Entries(within, prefix, after), cancellation);
        var byName = entries.Select(name => (name, name));
        var names = new PriorityQueue<string, string>(byName, StringComparer.Ordinal);
        while (names.Count > 0)
        {
            var files = new List<string>();
            while (files.Count < 1000 && names.Count > 0 && !IsFolder(names.Peek()))
            {
                files.Add(names.Dequeue());
            }

            var next = files.Count > 0 ? (await FindAsync(files, cancellation)).ToAsyncEnumerable()
                : WalkAsync(names.Dequeue(), prefix, after, cancellation);
            await foreach (var found in next)
            {
                yield return found;
            }
        }
    }

    /// <summary>Returns objects, and folders that may contain some, in any order. The names of folders end with a slash.</summary>
    private List<string> Entries(string within, string prefix, string after)
    {
        try
        {
            var all = new FileSystemEnumerable<string>(
                Path.Combine(_folder, within),
                (ref entry) => string.Concat(within, entry.FileName, entry.IsDirectory ? "/" : ""),
                new EnumerationOptions { AttributesToSkip = 0, IgnoreInaccessible = false });
            return [.. all.Where(IsWanted)];
        }
        catch (DirectoryNotFoundException) when (within.Length > 0 && Directory.Exists(_folder))
        {
            return [];
        }

        bool IsWanted(string name)
        {
            var hasPrefix = name.StartsWith(prefix, StringComparison.Ordinal) || Holds(name, prefix);
            var isLater = string.CompareOrdinal(name, after) > 0 || Holds(name, after);

            // Unfinished files, 'lost+found', '.nfs…' and the like are no objects.
            return hasPrefix && isLater && ObjectPath.IsPart(name[within.Length..].TrimEnd('/'));
        }

        static bool Holds(string name, string other) =>
            IsFolder(name) && other.StartsWith(name, StringComparison.Ordinal);
    }

    private string PathOf(string name) =>
        name.Split('/').All(ObjectPath.IsPart)
            ? Path.Combine(_folder, name)
            : throw new ArgumentException($"'{name}' is not a valid object name", nameof(name));
}
