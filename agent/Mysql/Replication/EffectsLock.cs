using System.Collections.Immutable;
using System.Data.Common;
using System.Globalization;
using MySqlHa.Connections;

namespace MySqlHa.Replication;

/// <summary>
/// The effects lock of a server. Statements that open it to writes check that their connection holds the lock. A new agent takes the lock
/// from the old one, whose late statements then change nothing.
/// </summary>
internal sealed class EffectsLock
{
    private ImmutableHashSet<long> _ownConnections = [];
    private volatile bool _isClaimed;

    /// <param name="undone">What did not happen, like "Not cloned".</param>
    public static RefusedException Lost(string undone) =>
        new(RefusalReason.LockLost, $"{undone}: another agent holds the effects lock of this mysqld.");

    /// <summary>From now on this agent takes the lock whenever its connection is opened.</summary>
    public void Claim() => _isClaimed = true;

    /// <summary>
    /// Takes the lock for a new connection. Once this agent has had the lock, it must not take it from another agent here.
    /// </summary>
    public async Task RetakeAsync(DbConnection connection)
    {
        if (_isClaimed)
        {
            await TakeAsync(connection, fromAnyone: _ownConnections.IsEmpty);
        }
    }

    /// <summary>Takes the lock, and kills the connection that holds it.</summary>
    /// <param name="fromAnyone">Also from another agent, not only from an earlier connection of this one.</param>
    public async Task TakeAsync(DbConnection connection, bool fromAnyone)
    {
        // Any account may request any lock, and the first in the queue gets it when it is free.
        _ = await Kills.AllAsync(connection, Statements.LockContenders);
        var row = await connection.RowAsync(Statements.LockHolder);
        var me = row.Number("me");
        if (row["holder"] is { } text)
        {
            var holder = long.Parse(text, CultureInfo.InvariantCulture);
            if (holder == me)
            {
                return;
            }

            if (!fromAnyone && !_ownConnections.Contains(holder))
            {
                return; // the check-and-set statements will find that it is not ours
            }

            await Kills.SessionAsync(connection, holder);
        }

        var taken = await connection.RowAsync(Statements.TakeLock);
        if (taken["taken"] != "1")
        {
            throw new RefusedException(
                RefusalReason.LockLost, "The connection that holds the effects lock of mysqld did not end within 5 s of being killed.");
        }

        _ownConnections = _ownConnections.Add(me);
    }
}
