using System.Globalization;
using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>
/// Runs calls to a file system that may be on another machine. If that machine is gone, calls hang in the kernel and cannot be cancelled.
/// The caller gets a timeout nevertheless, and only a few threads remain blocked.
/// </summary>
internal sealed class FolderCalls(string folder)
{
    private const int MaxHanging = 4;
    private const int SlowestRate = 256 * 1024;

    private int _hanging;

    /// <summary>How long a call may take. Large objects get more time.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(30);

    public async Task<T> RunAsync<T>(
        string what, long length, Func<T> call, CancellationToken cancellation)
    {
        if (Volatile.Read(ref _hanging) >= MaxHanging)
        {
            throw Fail(StorageProblem.Unavailable, what, "earlier calls to it still hang");
        }

        var timeout = Timeout + TimeSpan.FromSeconds((double)length / SlowestRate);
        var running = Task.Run(call, cancellation);
        try
        {
            return await running.WaitAsync(timeout, cancellation);
        }
        catch (TimeoutException)
        {
            var why = FormattableString.Invariant(
                $"the file system did not answer within {timeout.TotalSeconds:0.#} s");
            throw Fail(StorageProblem.Unavailable, what, why);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            var (problem, why) = Why(e);
            throw Fail(problem, what, why);
        }
        finally
        {
            if (!running.IsCompleted)
            {
                _ = Interlocked.Increment(ref _hanging);
                _ = running.ContinueWith(
                    ended => (ended.Exception, Interlocked.Decrement(ref _hanging)),
                    CancellationToken.None,
                    TaskContinuationOptions.ExecuteSynchronously,
                    TaskScheduler.Default);
            }
        }
    }

    private BackupStorageException Fail(StorageProblem problem, string what, string why) =>
        new(problem, $"{folder}: cannot {what}: {why}");

    private (StorageProblem Problem, string Why) Why(Exception e)
    {
        const int NoSpace = 28, ReadOnly = 30, Quota = 122, DiskFull = unchecked((int)0x80070070);
        return e switch
        {
            _ when !Directory.Exists(folder) =>
                (StorageProblem.Missing, "there is no such folder; create it, or mount its disk"),
            { HResult: NoSpace or Quota or DiskFull } =>
                (StorageProblem.Full, "no space is left; free some, or enlarge the disk"),
            { HResult: ReadOnly } =>
                (StorageProblem.Denied, "the file system is read-only; mount it read-write"),
            UnauthorizedAccessException =>
                (StorageProblem.Denied, $"this user has no access: {FileTrouble.Of(e)}"),
            _ => (StorageProblem.Unavailable, FileTrouble.Of(e)),
        };
    }
}
