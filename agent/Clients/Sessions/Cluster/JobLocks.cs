using MySqlHa.Model;

namespace MySqlHa.Sessions;

/// <summary>
/// Which jobs hold named locks, through any proxy. A job may hold its lock on one connection and work on another. So its sessions continue
/// on a new leader only when the lock is there too, and are closed if it is lost. Thread-safe.
/// A claim is held (in the present term), moving (in an earlier one) or lost. Each proxy publishes all its claims with a version, so a late
/// or repeated message changes nothing, and a loss closes a job only once.
/// </summary>
/// <param name="publish">Sends <see cref="Own"/> to the agents.</param>
/// <param name="close">Closes the sessions of a job that has lost a lock.</param>
internal sealed class JobLocks(Guid run, Action publish, Action<LockClaim> close)
{
    /// <summary>How long a loss is published, and how long the claims of a silent proxy count.</summary>
    private static readonly TimeSpan Memory = TimeSpan.FromSeconds(30);

    private readonly Lock _lock = new();
    private readonly Dictionary<NamedLocks, LockClaim> _holders = [];
    private readonly List<(LockClaim Claim, Instant At)> _losses = [];
    private readonly Dictionary<Guid, (LockClaims Said, Instant At)> _others = [];
    private long _lastLoss;

    /// <summary>Null: no session has had a lock.</summary>
    public LockClaims? Own { get; private set; }

    public void Claim(NamedLocks holder, ClientJob job, long term)
    {
        lock (_lock)
        {
            _holders[holder] = new LockClaim(job, term, Loss: 0);
            Publish();
        }
    }

    public void Withdraw(NamedLocks holder)
    {
        lock (_lock)
        {
            _ = _holders.Remove(holder);
            Publish();
        }
    }

    public void Lose(ClientJob job, long term)
    {
        lock (_lock)
        {
            _lastLoss++;
            var loss = new LockClaim(job, term, _lastLoss);
            _losses.Add((loss, Clock.Now));
            close(loss);
            Publish();
        }
    }

    /// <summary>Whether a lock of this job is neither on the present leader nor known to be lost.</summary>
    /// <param name="since">The term in which the asking session began.</param>
    public bool IsMoving(ClientJob job, long since, long present)
    {
        lock (_lock)
        {
            var ofOthers = _others.Values.SelectMany(other => other.Said.Claims);
            return ofOthers.Concat(_holders.Values).Any(IsOnItsWay);
        }

        bool IsOnItsWay(LockClaim claim)
        {
            var isOnEarlierLeader = claim.Term >= since && claim.Term < present;
            return claim.Loss == 0 && isOnEarlierLeader && claim.Job.IsRelatedTo(job);
        }
    }

    public void Heard(IEnumerable<LockClaims> proxies)
    {
        lock (_lock)
        {
            foreach (var said in proxies.Where(proxy => proxy.Run != run))
            {
                var known = _others.GetValueOrDefault(said.Run).Said;
                var newest = known?.Version >= said.Version ? known : said;
                var losses = newest.Claims.Where(claim => claim.Loss > 0);
                var newLosses = losses.Except(known?.Claims ?? []).ToList();
                newLosses.ForEach(close);
                _others[said.Run] = (newest, Clock.Now);
            }
        }
    }

    /// <summary>Call it while a leader serves. A proxy that fell silent under an earlier one has lost its locks with it.</summary>
    /// <param name="heardAt">When an agent was last heard.</param>
    public void Expire(long term, Instant heardAt)
    {
        lock (_lock)
        {
            var silent = _others.Where(other => heardAt - other.Value.At > Memory).ToList();
            foreach (var (otherRun, other) in silent)
            {
                var held = other.Said.Claims.Where(claim => claim.Loss == 0);
                var lost = held.Where(claim => claim.Term < term).ToList();
                lost.ForEach(close);
                _ = _others.Remove(otherRun);
            }

            var forgotten = _losses.RemoveAll(loss => heardAt - loss.At > Memory);
            if (forgotten > 0)
            {
                Publish();
            }
        }
    }

    private void Publish()
    {
        var claims = _holders.Values.Concat(_losses.Select(loss => loss.Claim)).ToHashSet();
        if (!claims.SetEquals(Own?.Claims ?? []))
        {
            Own = new LockClaims(run, (Own?.Version ?? 0) + 1, [.. claims]);
            publish();
        }
    }
}
