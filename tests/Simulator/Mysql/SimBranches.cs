namespace MySqlHa.Tests.Simulator;

/// <summary>
/// The XA transactions of one server. A prepared one outlives its session, and any session may end it, even if the server is
/// read-only: MySQL's super_read_only refuses COMMIT, but neither XA PREPARE nor XA COMMIT nor XA ROLLBACK.
/// </summary>
internal sealed class SimBranches(SimMysqld mysqld)
{
    private readonly Dictionary<string, long> _open = []; // in a session that has written, and not prepared yet
    private readonly HashSet<string> _ending = [];
    private readonly Dictionary<string, bool> _ended = [];

    /// <summary>The row of each prepared transaction, including those whose commit or rollback awaits an acknowledgement.</summary>
    public Dictionary<string, long> Prepared { get; } = [];

    /// <summary>XA START, a row, XA END. False: refused.</summary>
    public bool Begin(string branch, long content) =>
        mysqld is { Running: true, ReadOnly: false, Offline: false } && _open.TryAdd(branch, content);

    /// <summary>XA PREPARE by the session that began it.</summary>
    public void Prepare(string branch, Action<bool> told)
    {
        if (mysqld.Running && _open.Remove(branch, out var content))
        {
            mysqld.Submit(mysqld.Next(content, new XaStep(branch, Commit: null)), told);
        }
        else
        {
            told(false);
        }
    }

    /// <summary>XA COMMIT or XA ROLLBACK by anybody. False: refused, unknown, or the connection was lost.</summary>
    public void End(string branch, bool commit, Action<bool> told)
    {
        if (mysqld is { Running: true, Offline: false } && Prepared.ContainsKey(branch) && _ending.Add(branch))
        {
            mysqld.Submit(mysqld.Next(0, new XaStep(branch, commit)), told);
        }
        else
        {
            told(false);
        }
    }

    /// <summary>Sessions in the middle of an XA transaction are killed.</summary>
    public void EndSessions() => _open.Clear();

    /// <summary>Called when mysqld dies. The binary log decides the outcome of commits and rollbacks in progress.</summary>
    public void Die()
    {
        _open.Clear();
        _ending.Clear();
    }

    /// <summary>Replaces the prepared transactions with the donor's, if there is a donor.</summary>
    public void ResetFrom(SimBranches? donor)
    {
        Die();
        Prepared.Clear();
        _ended.Clear();
        foreach (var (branch, content) in donor?.Prepared ?? [])
        {
            Prepared[branch] = content;
        }
    }

    /// <summary>An applier cannot end what is not prepared here: XAER_NOTA.</summary>
    public bool CanApply(Transaction transaction) => transaction.Xa is not { Commit: not null } xa || Prepared.ContainsKey(xa.Branch);

    /// <summary>True if committed here, false if rolled back, null if the binary log shows neither.</summary>
    public bool? EndOf(string branch) => _ended.TryGetValue(branch, out var commit) ? commit : null;

    /// <summary>Applies the transaction in the engine. Returns the row that becomes readable, or 0.</summary>
    public long Apply(Transaction transaction)
    {
        if (transaction.Xa is not { } xa)
        {
            return transaction.Content;
        }

        var step = xa.Commit switch { true => "committed", false => "rolled back", null => "prepared" };
        mysqld.Trace($"XA transaction {xa.Branch}: {step}, as {transaction.Gtid}");
        if (xa.Commit is not { } commit)
        {
            Prepared[xa.Branch] = transaction.Content;
            return 0;
        }

        _ended[xa.Branch] = commit;
        _ = _ending.Remove(xa.Branch);
        return Prepared.Remove(xa.Branch, out var row) && commit ? row : 0;
    }
}
