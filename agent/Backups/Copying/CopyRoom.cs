namespace MySqlHa.Backups;

/// <summary>Watches the disk space and the memory that a copy takes, because mysqld must never run out of them.</summary>
internal sealed class CopyRoom
{
    private readonly CopyOrder _order;
    private readonly ScratchRoom _room;

    public CopyRoom(CopyOrder order)
    {
        _order = order;
        _room = new ScratchRoom(order.Scratch, order.Free, order.Memory);
        Data = ScratchRoom.SizeOf(order.Mysqld.DataDirectory, PageCheck.HasPages);
    }

    /// <summary>The size of the data that will be copied, in bytes.</summary>
    public long Data { get; }

    /// <summary>Throws <see cref="CopyException"/> if the copy would not fit.</summary>
    public void Require()
    {
        if (_room.Lack(Data) is { } lack)
        {
            throw new CopyException(CopyProblem.NoRoom, $"no base copy was started on {_order.Node}: {lack}");
        }
    }

    /// <summary>Runs the work, and reports the size of the copy meanwhile. Cancels the work if disk or memory run short.</summary>
    public Task<T> WithinAsync<T>(Func<CancellationToken, Task<T>> work, Action<long>? tell, CancellationToken cancellation) =>
        _room.WithinAsync(
            work, tell,
            (lack, e) => new CopyException(CopyProblem.NoRoom, $"the base copy on {_order.Node} was aborted and removed: {lack}", e),
            cancellation);
}
