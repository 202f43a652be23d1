using MySqlHa.Failover;
using MySqlHa.Model;

namespace MySqlHa.Core;

/// <summary>
/// R18: notices a receiver that fails again and again. Right after each start it looks healthy, so one status does not tell.
/// </summary>
internal sealed class ReceiverFailures(NodeState node) : NodePart
{
    private (Instant First, Instant Last, MysqldStatus Status, long Epoch)? _failing;

    /// <summary>See <see cref="MemberReport.CannotReceive"/>.</summary>
    public string? Error => Lasts(leases: 2) ? _failing!.Value.Status.ReceiverError : null;

    /// <summary>By then a leader that is at fault has been replaced, if that is possible.</summary>
    public bool ForLong => Lasts(leases: 10);

    public override void Advance()
    {
        var status = node.Mysqld.Status;
        if (_failing is { } known && (known.Epoch != node.CurrentEpoch || node.Now - known.Last > node.Timing.Lease * 2
            || (status is not null && !known.Status.Holds.Contains(status.Holds))))
        {
            _failing = null;
        }

        if (node.Mysqld.Role == MysqldRole.Following && status?.ReceiverHasFailed() == true)
        {
            _failing = (_failing?.First ?? node.Now, node.Now, status, node.CurrentEpoch);
        }
    }

    private bool Lasts(int leases) => _failing is { } known && known.Last - known.First >= node.Timing.Lease * leases;
}
