using System.Diagnostics;

namespace MySqlHa.Backups;

/// <summary>
/// Fetches the objects of a growing log in order. A list costs twelve times as much as a read, so it guesses the next name. It lists only
/// now and then, which finds objects after deleted ones, and in a backlog, of which it fetches several objects at a time.
/// </summary>
internal sealed class LogCursor(Func<BackupVault> vault, long epoch, long number)
{
    private const int Ahead = 16;

    /// <summary>So many right guesses in a row mean a backlog.</summary>
    private const int Backlog = 3;

    private static readonly TimeSpan ListEvery = TimeSpan.FromSeconds(10);

    /// <summary>After this time without an object, the primary may have another leader.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly Queue<StoredObject> _listed = [];
    private readonly Queue<(StoredObject Found, Task<byte[]?> Content)> _reading = [];
    private long _listedAt;
    private long _movedAt;
    private int _guessed = Backlog;

    /// <summary>
    /// Null: there is no later object. Throws <see cref="BackupDamagedException"/>; the next call then continues after that object.
    /// </summary>
    /// <param name="thorough">Null is returned only if a list confirms it.</param>
    public async Task<LogObject?> NextAsync(bool thorough, CancellationToken cancellation)
    {
        var isListOld = Stopwatch.GetElapsedTime(_listedAt) > ListEvery;
        var mustList = thorough || _guessed >= Backlog || isListOld;
        if (_listed.Count + _reading.Count == 0)
        {
            if (!mustList)
            {
                return await GuessAsync(cancellation);
            }

            await ListAsync(cancellation);
        }

        while (_listed.Count > 0 && MayReadAhead())
        {
            var found = _listed.Dequeue();
            _reading.Enqueue((found, vault().ReadAsync(found.Name, cancellation)));
        }

        if (_reading.Count == 0)
        {
            return null;
        }

        var next = _reading.Dequeue();
        return await TakeAsync(next.Found.Name, next.Content, mustExist: true);
    }

    private bool MayReadAhead() =>
        _reading.Count < Ahead && _reading.Sum(one => one.Found.Length) < LogObjectFormat.MaxBytes;

    private async Task ListAsync(CancellationToken cancellation)
    {
        var last = ObjectNames.Log(epoch, number);
        var page = await vault().ListAsync(ObjectNames.Logs, last, cancellation)
            .Where(stored => ObjectNames.ReadLog(stored.Name) is not null)
            .Take(ArchiveAccess.Page)
            .ToListAsync(cancellation);
        page.ForEach(_listed.Enqueue);
        _listedAt = Stopwatch.GetTimestamp();
        _guessed = 0;
    }

    private async Task<LogObject?> GuessAsync(CancellationToken cancellation)
    {
        var name = ObjectNames.Log(epoch, number + 1);
        var log = await TakeAsync(name, vault().ReadAsync(name, cancellation), mustExist: false);
        _guessed = log is null ? 0 : _guessed + 1;
        if (log is not null || Stopwatch.GetElapsedTime(_movedAt) < Pause)
        {
            return log;
        }

        _movedAt = Stopwatch.GetTimestamp();
        var firstOfNext = ObjectNames.Log(epoch + 1, 1);
        var hasNextEpoch = await vault().ReadSealedAsync(firstOfNext, cancellation) is not null;
        return hasNextEpoch ? await NextAsync(thorough: true, cancellation) : null;
    }

    private async Task<LogObject?> TakeAsync(string name, Task<byte[]?> reading, bool mustExist)
    {
        try
        {
            var content = await reading;
            if (content is null && !mustExist)
            {
                return null;
            }

            MoveTo(name);
            return LogEvents.Read(name, content);
        }
        catch (BackupDamagedException)
        {
            MoveTo(name);
            throw;
        }
        catch (BackupStorageException)
        {
            _listed.Clear();
            _reading.Clear();
            throw;
        }
    }

    private void MoveTo(string name)
    {
        (epoch, number) = ObjectNames.ReadLog(name)!.Value;
        _movedAt = Stopwatch.GetTimestamp();
    }
}
