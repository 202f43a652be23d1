using MySqlHa.Model;
using MySqlHa.Packets;

namespace MySqlHa.Sessions;

/// <summary>
/// The locks that a session has from GET_LOCK. In a hold it takes them on the next leader too, while that still follows. So no other client
/// can get them in between, on any port. They are
/// <list type="bullet">
/// <item>claimed from before the statement that may take one is sent,</item>
/// <item>copied, or else stuck, in a hold. A dropped switchover drops the copy;</item>
/// <item>moved when the copy becomes the session's connection, and</item>
/// <item>lost in every other change of leader. That is final, and closes the job: it must not work on without its lock.</item>
/// </list>
/// </summary>
internal sealed class NamedLocks(JobLocks jobs, SessionLogin login)
{
    /// <summary>Counting takes a round trip for each time that a lock is held, while clients wait. A session with more is closed.</summary>
    private const int MostCalls = 1024;

    /// <summary>The wait is for the copy of an earlier hold, which the server may not have ended yet.</summary>
    private const int CopyWaitSeconds = 1;

    /// <summary>As long as the longest hold.</summary>
    private static readonly TimeSpan CopyTimeout = 2 * SessionProxy.Heartbeat;

    private volatile BackendConnection? _copy;
    private volatile bool _jobLostOne;
    private volatile bool _commandMayFinish;
    private bool _areLost;
    private long _claimedIn;
    private Instant? _movedAt;

    /// <summary>The connection to the next leader that holds them all; null: none. Any thread may read it.</summary>
    public BackendConnection? Copy => _copy;

    /// <summary>They could not be copied in the present switchover.</summary>
    public bool AreStuck { get; set; }

    public bool AreClaimed => _claimedIn > 0;

    /// <summary>Any thread may read this and the next.</summary>
    public bool JobLostOne => _jobLostOne;

    public bool StopCommand => _jobLostOne && !_commandMayFinish;

    /// <summary>Called by any thread.</summary>
    public void NoteJobLostOne() => Interlocked.Exchange(ref _jobLostOne, true);

    /// <summary>Throws, or else whoever notes a loss sees this command. Both exchanges are barriers for that.</summary>
    /// <param name="mayFinish">See <see cref="LockLoss.LetsFinish"/>.</param>
    public void BeginCommand(bool mayFinish)
    {
        _ = Interlocked.Exchange(ref _commandMayFinish, mayFinish);
        ThrowIfJobLostOne();
    }

    public void EndCommand() => _commandMayFinish = false;

    /// <summary>Closes the job's sessions on all proxies. A second time would also close those that it has opened since.</summary>
    public void Lose(long term)
    {
        if (!_areLost)
        {
            _areLost = true;
            jobs.Lose(login.Job, term);
        }
    }

    public void ThrowIfJobLostOne()
    {
        if (_jobLostOne)
        {
            var reason = AreClaimed ? CloseReasons.UserLock : CloseReasons.JobLock;
            throw new SessionClosedException(reason);
        }
    }

    /// <summary>Whether the session has moved, and a lock of its job has not arrived yet. Throws if one is lost or late.</summary>
    public bool AwaitsJob(long term)
    {
        if (_movedAt is not null && !jobs.IsMoving(login.Job, login.FirstTerm, term))
        {
            _movedAt = null;
        }
        else if (Clock.Now - _movedAt > Attachment.Arrival)
        {
            _jobLostOne = true;
        }

        ThrowIfJobLostOne();
        return _movedAt is not null;
    }

    /// <summary>Tells all proxies whether the session may hold a lock on the leader of this term.</summary>
    public void Claim(bool mayHold, long term)
    {
        var claimedIn = mayHold ? term : 0;
        if (claimedIn == _claimedIn)
        {
            return;
        }

        _claimedIn = claimedIn;
        if (mayHold)
        {
            jobs.Claim(this, login.Job, term);
        }
        else
        {
            jobs.Withdraw(this);
        }
    }

    /// <summary>The session has a new connection, which is the copy if it had one.</summary>
    public void Moved()
    {
        _copy = null;
        _movedAt = Clock.Now;
    }

    /// <summary>The session continues on its present server, where it may release them.</summary>
    public void DropCopy()
    {
        if (_copy is not null)
        {
            _copy = null;
            login.KeepSpareFor(null);
        }
    }

    /// <summary>False: they cannot move.</summary>
    public async Task<bool> CopyAsync(BackendConnection link, SessionState state, BackendConnection? next)
    {
        if (next is null || state.Hidden.LockNames is not { Length: <= SqlFacts.MostNames } names)
        {
            return false;
        }

        if (state.Hidden.CurrentList is not { } list)
        {
            return false;
        }

        var calls = names.Select(SessionSettings.Literal).ToList();
        if (state.Hidden.LockCalls != names.Length)
        {
            var mayBeAwaited = list.AwaitedLocks?.Overlaps(names) ?? true;
            if (mayBeAwaited)
            {
                return false;
            }

            state.Last.Replace();
            foreach (var name in calls.ToList())
            {
                var count = await CountAsync(link, name);
                calls.AddRange(Enumerable.Repeat(name, count - 1));
            }

            state.Hidden.LockCalls = calls.Count;
        }

        _copy = next;
        try
        {
            using var limit = new CancellationTokenSource(CopyTimeout);
            await using var abort = limit.Token.Register(next.Wire.Abort);
            var areTaken = await TakeAsync(next, calls, CopyWaitSeconds);
            if (areTaken)
            {
                return true;
            }
        }
        catch (Exception e) when (e is WireEndedException or RefusedException)
        {
            // The session keeps them on its present server.
        }

        DropCopy();
        return false;
    }

    private static async Task<bool> TakeAsync(
        BackendConnection link, IEnumerable<string> names, int seconds)
    {
        var all = string.Join(" AND ", names.Select(name => $"GET_LOCK({name}, {seconds})"));
        var result = await link.Add(BackendConnection.Select($"({all})")).RunAsync();
        return result.Text(0) == "1";
    }

    /// <summary>
    /// How often the session holds a lock. MySQL tells that only by releasing it, so the lock is free for an instant within one statement.
    /// </summary>
    private static async Task<int> CountAsync(BackendConnection link, string name)
    {
        const string StillHeld = "2", TakenAgain = "1";
        var release = BackendConnection.Select(
            $"IF(RELEASE_LOCK({name}), IF(IS_USED_LOCK({name}) <=> CONNECTION_ID(), {StillHeld}, GET_LOCK({name}, 0)), 0)");
        var count = 0;
        string answer;
        do
        {
            var result = await link.Add(release).RunAsync();
            answer = result.Text(0);
            count++;
        }
        while (answer == StillHeld && count < MostCalls);

        var isRestored = answer == TakenAgain;
        if (isRestored && count > 1)
        {
            isRestored = await TakeAsync(link, Enumerable.Repeat(name, count - 1), seconds: 0);
        }

        if (!isRestored)
        {
            throw new SessionClosedException(CloseReasons.UserLock);
        }

        return count;
    }
}
