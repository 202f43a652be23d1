using MySqlHa.Model;

namespace MySqlHa.Runtime;

/// <summary>What the loop leaves for the next agent in each step. A step that renews the lease does not wait for the disk.</summary>
internal sealed class RestartNotes(LeaseFile lease, AnnouncedFile announced) : IDisposable
{
    private readonly DeferredFile<Instant> _lease = new("lease file", lease.Write);
    private readonly DeferredFile<long> _announced = new("announced file", announced.Write);
    private Instant _leaseUntil = Instant.Never;
    private long _index;

    /// <summary>The file may lack a renewal. But it must never promise more than the node holds.</summary>
    public void KeepLease(Instant until, Instant now)
    {
        var givesTimeUp = until < _leaseUntil && now < _leaseUntil;
        if (givesTimeUp)
        {
            _lease.WriteNow(until);
        }
        else if (until != _leaseUntil)
        {
            _lease.WriteLater(until);
        }

        _leaseUntil = until;
    }

    public void KeepAnnounced(long index)
    {
        if (index > _index)
        {
            _announced.WriteLater(index);
            _index = index;
        }
    }

    public void Dispose()
    {
        _lease.Dispose();
        _announced.Dispose();
    }
}
