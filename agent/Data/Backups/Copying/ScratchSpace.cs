using MySqlHa.Connections;

namespace MySqlHa.Backups;

/// <summary>Runs work beside mysqld, and cancels it before the disk or the memory is full.</summary>
/// <param name="folder">A folder that only this work uses.</param>
/// <param name="free">Returns how many bytes are free on a folder's disk.</param>
/// <param name="memory">Returns how many bytes of memory are available; null: unknown.</param>
internal sealed class ScratchSpace(string folder, Func<string, long> free, Func<long?> memory)
{
    private const long MiB = 1L << 20;

    /// <summary>Memory for the temporary server and the parts in flight. It does not depend on the size of the data.</summary>
    private const long NeededMemory = 384 * MiB;

    /// <summary>With less memory the work is cancelled: the kernel stalls the whole machine before it kills a process.</summary>
    private const long MinMemory = 48 * MiB;

    /// <summary>If less than this is free, in bytes, the work is cancelled, because mysqld needs the space.</summary>
    private const long MinDisk = 1L << 30;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    public static long Needed(long data) => data + (data / 10) + (2 * MinDisk);

    public static long FreeIn(string folder) => new DriveInfo(folder).AvailableFreeSpace;

    /// <summary>Null: the folder is empty, or does not exist.</summary>
    public static string? AnyEntryOf(string folder) => Directory.Exists(folder)
        ? Directory.EnumerateFileSystemEntries(folder).FirstOrDefault()
        : null;

    /// <summary>Warns if a copy of a quarter more data would not fit; empty: it would.</summary>
    /// <param name="isShared">The data grows on the same disk.</param>
    public static string Warning(string place, long data, long left, bool isShared)
    {
        var growth = data / 4;
        var leftLater = isShared ? left - growth : left;
        if (leftLater >= Needed(data + growth))
        {
            return "";
        }

        var when = left < Needed(data)
            ? "no longer fit"
            : "stop fitting before the data has grown by a quarter";
        return $"base copies {when} on the disk of '{place}';"
            + " enlarge it, or name another one in 'backup.scratch'";
    }

    /// <summary>Describes the resource that is too scarce for this amount of data; null: the work fits.</summary>
    public string? FindShortage(long data)
    {
        var left = free(folder);
        var needed = Needed(data);
        if (left < needed)
        {
            return $"the disk of '{folder}' has {left / MiB} MiB free, and {needed / MiB} MiB are"
                + $" needed (the data, {data / MiB} MiB, a tenth more, and 2 GiB that stay free);"
                + " enlarge it, or name another one in 'backup.scratch'";
        }

        var available = memory();
        if (available < NeededMemory)
        {
            return $"{available / MiB} MiB of memory are available, and {NeededMemory / MiB} MiB"
                + " are needed; add memory, or give mysqld less";
        }

        return null;
    }

    /// <param name="work">Has to end soon after it is cancelled.</param>
    /// <param name="report">Called with the current size of the folder, in bytes.</param>
    /// <param name="abortError">Creates the exception from what ran short and the exception of the work.</param>
    /// <param name="cancellation">Ends the work.</param>
    public async Task<T> WithinAsync<T>(
        Func<CancellationToken, Task<T>> work,
        Action<long>? report,
        Func<string, Exception, Exception> abortError,
        CancellationToken cancellation)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var working = work(ending.Token);
        string? lack = null;
        while (true)
        {
            var hasEnded = await working.EndsWithinAsync(Interval, CancellationToken.None);
            if (hasEnded || ending.IsCancellationRequested)
            {
                break;
            }

            lack = FindEmergency();
            if (lack is not null)
            {
                await ending.CancelAsync();
            }

            report?.Invoke(SizeOf(folder, _ => true));
        }

        try
        {
            return await working;
        }
        catch (Exception e) when (lack is not null && !cancellation.IsCancellationRequested)
        {
            throw abortError(lack, e);
        }
    }

    /// <summary>
    /// Returns the total size of the wanted files, in bytes. Their paths are relative to the folder. Files may appear or disappear
    /// meanwhile.
    /// </summary>
    public static long SizeOf(string folder, Func<string, bool> wanted) => new DirectoryInfo(folder)
        .EnumerateFiles("*", new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = 0 })
        .Where(f => wanted(Path.GetRelativePath(folder, f.FullName))).Sum(Length);

    /// <summary>Describes the resource that mysqld is about to lack; null: there is none.</summary>
    private string? FindEmergency()
    {
        var left = free(folder);
        if (left < MinDisk)
        {
            return $"the disk of '{folder}' had only {left / MiB} MiB left";
        }

        var available = memory();
        return available < MinMemory
            ? $"only {available / MiB} MiB of memory were left, and mysqld needs them"
            : null;
    }

    private static long Length(FileInfo file)
    {
        try
        {
            return file.Length;
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return 0;
        }
    }
}
