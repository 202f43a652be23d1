using System.Runtime.ExceptionServices;

namespace MySqlHa.Runtime;

/// <summary>
/// Writes the newest value of a file in a thread of its own. Even a write without a sync waits for the file system's journal, which a large
/// commit keeps busy for longer than a lease.
/// </summary>
internal sealed class DeferredFile<T> : IDisposable
{
    private readonly Action<T> _write;
    private readonly Lock _writing = new();
    private readonly AutoResetEvent _wake = new(initialState: false);
    private readonly Thread _thread;
    private Unwritten? _unwritten;
    private volatile ExceptionDispatchInfo? _failure;
    private volatile bool _isClosed;

    public DeferredFile(string name, Action<T> write)
    {
        _write = write;
        _thread = new Thread(Run) { Name = name, IsBackground = true };
        _thread.Start();
    }

    /// <summary>Throws the failure of an earlier write, if there was one.</summary>
    public void WriteLater(T value)
    {
        _failure?.Throw();
        Volatile.Write(ref _unwritten, new Unwritten(value));
        _ = _wake.Set();
    }

    /// <summary>No earlier value is written afterwards.</summary>
    public void WriteNow(T value)
    {
        lock (_writing)
        {
            _unwritten = null;
            _write(value);
        }
    }

    /// <summary>Waits until the newest value is written.</summary>
    public void Dispose()
    {
        _isClosed = true;
        _ = _wake.Set();
        _thread.Join();
        _wake.Dispose();
    }

    private void Run()
    {
        var isLast = false;
        while (!isLast)
        {
            _ = _wake.WaitOne();
            isLast = _isClosed;
            WriteNewest();
        }
    }

    private void WriteNewest()
    {
        lock (_writing)
        {
            try
            {
                var newest = Interlocked.Exchange(ref _unwritten, null);
                if (newest is { } unwritten)
                {
                    _write(unwritten.Value);
                }
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                _failure = ExceptionDispatchInfo.Capture(e);
            }
        }
    }

    private sealed record Unwritten(T Value);
}
