using MySqlHa.Supervision;

namespace MySqlHa.Backups;

/// <summary>Watches the disk space and the memory that a copy takes, because mysqld must never run out of them.</summary>
internal sealed class CopySpace
{
    private readonly CopyOrder _order;
    private readonly ScratchSpace _room;

    public CopySpace(CopyOrder order)
    {
        _order = order;
        _room = new ScratchSpace(order.Scratch, order.Free, order.Memory);
        Data = ScratchSpace.SizeOf(order.Mysqld.DataDirectory, PageCheck.HasPages);
    }

    /// <summary>The size of the data that will be copied, in bytes.</summary>
    public long Data { get; }

    /// <summary>Throws <see cref="CopyException"/> if the copy would not fit.</summary>
    public void Require()
    {
        if (_room.FindShortage(Data) is { } lack)
        {
            var sentence = $"no base copy was started on {_order.Node}: {lack}";
            throw new CopyException(CopyProblem.NoRoom, sentence);
        }
    }

    /// <summary>Runs the work, and reports the size of the copy meanwhile. Cancels the work if disk or memory run short.</summary>
    public Task<T> WithinAsync<T>(
        Func<CancellationToken, Task<T>> work,
        Action<long>? report,
        CancellationToken cancellation) =>
        _room.WithinAsync(work, report, Aborted, cancellation);

    private CopyException Aborted(string lack, Exception cause) => new(
        CopyProblem.NoRoom, $"the base copy on {_order.Node} was aborted and removed: {lack}", cause);
}
