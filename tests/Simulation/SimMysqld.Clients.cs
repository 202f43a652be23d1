using MySqlHa.Model;

namespace MySqlHa.Tests.Simulation;

/// <summary>What clients do besides writing, and what an applier cannot get past.</summary>
internal sealed partial class SimMysqld
{
    /// <summary>innodb_lock_wait_timeout, and all retries of the applier.</summary>
    private static readonly TimeSpan LockWait = TimeSpan.FromSeconds(4);

    private const int UnknownBranch = 1397;
    private readonly HashSet<long> _inTheWay = [];
    private bool _waitsForReader;
    private bool _readerHoldsOneTable;

    /// <summary>A client's session holds a lock that the applier needs, and never lets go of it by itself.</summary>
    public bool ReaderHolds { get; private set; }

    /// <summary>That lock is one of rows: the applier gives up after a while, for good.</summary>
    public bool ReaderHoldsRows { get; private set; }

    /// <summary>With what the applier ended; 0: it did not, or was started since.</summary>
    public int ApplierErrorNumber { get; private set; }

    /// <summary>Since when a client's statement has been writing; SET GLOBAL super_read_only waits for it. Null: none runs.</summary>
    public Instant? StatementSince { get; private set; }

    /// <summary>A client begins a statement that has no end of its own, where it may write.</summary>
    public void BeginStatement() => StatementSince = Running && !ReadOnly && !Offline ? StatementSince ?? world.Now : null;

    /// <summary>It came to its end, or was killed.</summary>
    public void EndStatement() => StatementSince = null;

    /// <summary>False: no client is let in.</summary>
    /// <param name="oneTable">It locks only the table of the rows, so a transaction that changes nothing passes.</param>
    public bool HoldByReader(bool rows = false, bool oneTable = false)
    {
        (ReaderHolds, ReaderHoldsRows, _readerHoldsOneTable) = (Running && !Offline, rows, oneTable);
        return ReaderHolds;
    }

    /// <summary>Whoever holds locks hangs up, or is killed.</summary>
    public void EndReaders()
    {
        ReaderHolds = false;
        Apply();
    }

    /// <summary>All clients are gone.</summary>
    private void EndClients()
    {
        EndReaders();
        EndStatement();
        AccountGate.Interrupt();
    }

    /// <summary>There is something here that a later row collides with.</summary>
    public void PutInTheWayOf(long content) => _inTheWay.Add(content);

    /// <summary>A person removes what rows would collide with.</summary>
    public void ClearTheWay() => _inTheWay.Clear();

    /// <summary>True: the applier cannot go on with this now.</summary>
    private bool Collides(Transaction next)
    {
        if (ReaderHolds && !(_readerHoldsOneTable && next.Content == 0))
        {
            WaitForReader();
            return true;
        }

        if (MeetsFolder(next.Ddl))
        {
            EndApplier(FolderExists);
            return true;
        }

        if (_inTheWay.Contains(next.Content))
        {
            EndApplier(error: 1062);
            return true;
        }

        return false;
    }

    private void WaitForReader()
    {
        if (_waitsForReader || !ReaderHoldsRows)
        {
            return;
        }

        _waitsForReader = true;
        var life = _life;
        world.After((int)LockWait.TotalMicroseconds, () =>
        {
            _waitsForReader = false;
            if (life == _life && ReaderHolds && _applies)
            {
                EndApplier(error: 1205);
            }
        });
    }

    private void EndApplier(int error)
    {
        world.Log(node, $"the applier ends with error {error}");
        (_applies, ApplierErrorNumber) = (false, error);
    }
}
