using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>
/// What large transactions cost one server. An applier begins a transaction before its end has arrived. Rolling back takes twice as long as
/// applying, and a crash recovery half as long.
/// </summary>
internal sealed class SimLargeWork(World world, SimMysqld mysqld)
{
    private (TransactionSize Size, Instant Since)? _half;
    private Instant _rollsBackUntil = Instant.Zero;
    private Instant _appliesUntil = Instant.Zero;
    private TimeSpan _lastWork;

    public bool RollsBack => world.Now < _rollsBackUntil;

    public bool IsAtWork => _half is not null || RollsBack || world.Now < _appliesUntil;

    /// <summary>The extra duration of the next start.</summary>
    public TimeSpan Recovery { get; private set; }

    /// <summary>The first part of a transaction has reached a running applier.</summary>
    public void BeginsToArrive(TransactionSize size)
    {
        RollBackHalf();
        _half = (size, world.Now);
    }

    /// <summary>A transaction has arrived completely. If it is another one, the rest of the first will never come.</summary>
    public void Arrived(Transaction transaction)
    {
        if (ReferenceEquals(_half?.Size, transaction.Size))
        {
            _half = null;
        }

        RollBackHalf();
    }

    /// <summary>Returns how long the applier needs.</summary>
    public TimeSpan Applies(TransactionSize size)
    {
        _appliesUntil = world.Now + size.Applying;
        _lastWork = size.Applying;
        return size.Applying;
    }

    public void RollBackHalf()
    {
        if (_half is not var (size, since))
        {
            return;
        }

        _half = null;
        _lastWork = world.Now - since < size.Applying ? world.Now - since : size.Applying;
        _rollsBackUntil = world.Now + (_lastWork * 2);
        world.At(_rollsBackUntil, mysqld.Apply);
    }

    /// <param name="waiting">The leader's commits that wait for an acknowledgement.</param>
    public void Die(IEnumerable<Transaction> waiting)
    {
        RollBackHalf();
        var unfinished = waiting.Aggregate(IsAtWork ? _lastWork : TimeSpan.Zero, (sum, t) => sum + (t.Size?.Applying ?? TimeSpan.Zero));
        Recovery = unfinished / 2;
        _rollsBackUntil = Instant.Zero;
        _appliesUntil = Instant.Zero;
    }
}
