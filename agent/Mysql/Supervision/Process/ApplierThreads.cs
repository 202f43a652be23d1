using MySqlHa.Linux;

namespace MySqlHa.Supervision;

/// <summary>
/// Runs the threads of the applier as batch work. They wake each other several times for each transaction, and each time the kernel would
/// interrupt a running thread for them, such as the receiver before it acknowledges. Their share of the processors stays the same.
/// </summary>
public sealed class ApplierThreads
{
    private const string Coordinator = "rpl_rca_sql";
    private const string Worker = "rpl_rca_wkr";
    private Task<string>? _marked;
    private bool _batch;

    /// <summary>Called with each status. Returns at once; the task ends when the threads have their policy.</summary>
    /// <param name="awaited">A change of leader waits for the applier, so its threads are scheduled like all others.</param>
    public Task Update(int pid, bool applierRuns, bool awaited)
    {
        var batch = !awaited;
        if (!applierRuns)
        {
            _marked = null;
        }
        else if (_marked is null || (_marked.IsCompletedSuccessfully && (batch != _batch || !Directory.Exists(_marked.Result))))
        {
            _batch = batch;
            _marked = Task.Run(() => Mark(pid, batch));
        }

        return _marked ?? Task.CompletedTask;
    }

    /// <summary>Returns a directory that exists until the applier is started again.</summary>
    private static string Mark(int pid, bool batch)
    {
        var lasts = $"/proc/{pid}";
        try
        {
            // The coordinator is older than its workers, and those that it creates later inherit its policy.
            foreach (var thread in LinuxThreads.Of(pid))
            {
                var directory = $"/proc/{pid}/task/{thread}";
                var name = LinuxProcess.Text($"{directory}/comm").TrimEnd().Split('-')[0];
                if (name is Coordinator or Worker)
                {
                    LinuxPriority.Schedule(thread, batch);
                    lasts = name == Coordinator ? directory : lasts;
                }
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The server has ended.
        }

        return lasts;
    }
}
