using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>Initialisation, adoption and cloning.</summary>
internal sealed partial class SimMysqld
{
    public void Initialise()
    {
        (HasData, HalfMade) = (true, false);
        TakeProgram();
        Wipe();
    }

    /// <summary>From here on the old data may be gone at any moment. Ordinary clients are shut out.</summary>
    public void BeginClone()
    {
        HalfMade = true;
        SetOffline(true);
        _ = StopReceiver();
    }

    /// <summary>Discards the data of an unfinished clone, so that it is never served.</summary>
    public void DropData()
    {
        Die();
        Wipe();
        HasData = false;
    }

    /// <summary>Adopts the existing data, represented by a transaction that is in no binary log.</summary>
    public void Adopt()
    {
        Initialise();
        _ = Rows.Add(RowToAdopt);
        Executed = Purged = GtidSet.Of($"{node.Number:x8}-ad00-0000-0000-000000000001", 1);
        RowToAdopt = 0;
    }

    /// <summary>Takes restored data, which has no binary logs.</summary>
    public void Install(GtidSet transactions, IEnumerable<long> rows)
    {
        Wipe();
        Executed = Purged = transactions;
        Rows = [.. rows];
    }

    private void Wipe()
    {
        world.Checkers.AllowLoss(node);
        Uuid = NewUuid();
        Binlog = [];
        Flushes?.DropData();
        Rows = [];
        Schemas = [];
        LeftFolders.Clear();
        _known.Clear();
        Connections.DeleteLogs();
        PurgeRelay();
        (Executed, Purged, Received) = (GtidSet.Empty, GtidSet.Empty, GtidSet.Empty);
        _ownNumber = 0;
        LetIn = [];
        _stray = 0;
        _conflicts.Clear();
        TakeDefectsOf(null);
        Branches.ResetFrom(null);
        EverFollowed = false;
        Source = null;
    }

    /// <summary>CLONE: the donor's data in place of this, under a new server_uuid, with no binary logs.</summary>
    public void CloneFrom(SimMysqld donor)
    {
        var uuid = Uuid;
        Clones++;
        HalfMade = false;
        Wipe();
        Uuid = world.Mutation.Effects.KeepsServerUuid && uuid.Length > 0 ? uuid : Uuid;
        Executed = donor.Executed;
        Purged = donor.Executed;
        Rows = [.. donor.Rows];
        Schemas = [.. donor.Schemas];
        _conflicts.UnionWith(donor._conflicts);
        TakeDefectsOf(donor);
        LetIn = [.. donor.LetIn, donor.Node.Id];
        Branches.ResetFrom(donor.Branches);
        foreach (var transaction in donor.Binlog.Where(donor.IsCommitted))
        {
            Log(transaction);
            _ownNumber = transaction.Source == Uuid ? Math.Max(_ownNumber, transaction.Number) : _ownNumber;
        }
    }
}
