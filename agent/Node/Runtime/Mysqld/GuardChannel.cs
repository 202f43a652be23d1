using MySqlHa.Guard;
using MySqlHa.Linux;

namespace MySqlHa.Runtime;

/// <summary>The agent's contact with its guard. Orders go through the link, and into a file for a guard that starts later.</summary>
internal sealed class GuardChannel : IDisposable
{
    private readonly string _runDirectory;
    private readonly LineFile _orderFile;
    private readonly DeferredFile<string> _orders;
    private readonly LineFile _signs;
    private readonly Lock _gate = new();
    private GuardConnection? _link;
    private GuardDeadline? _sent;
    private GuardStatus? _heard;

    public GuardChannel(string runDirectory)
    {
        _runDirectory = runDirectory;
        _orderFile = GuardFiles.Orders(runDirectory);
        _orders = new DeferredFile<string>("guard's orders", _orderFile.Write);
        _signs = GuardFiles.Signs(runDirectory);
    }

    /// <summary>Waits for the disk only if an outdated file would let a guard kill too late, or kill nothing.</summary>
    public void Send(GuardDeadline order)
    {
        var line = order.Line(BootClock.BootId);
        var onlyPostpones = _sent is { } before && before.Mysqld == order.Mysqld && before.FenceAt <= order.FenceAt;
        if (onlyPostpones)
        {
            _orders.WriteLater(line);
        }
        else
        {
            _orders.WriteNow(line);
        }

        lock (_gate)
        {
            _sent = order;
            _link?.Send(line);
        }
    }

    /// <summary>Connects to the guard, unless that is done or no guard listens.</summary>
    public void Connect()
    {
        lock (_gate)
        {
            if (_link is not null)
            {
                return;
            }
        }

        var link = GuardConnection.TryConnect(_runDirectory);
        lock (_gate)
        {
            _link = link;
            if (_sent is not null)
            {
                _link?.Send(_sent.Line(BootClock.BootId));
            }
        }
    }

    /// <summary>The guard's newest answer; null: there is none since the last boot.</summary>
    public GuardStatus? ReadStatus() => ReadLink() ?? GuardStatus.Parse(_signs.Read(), BootClock.BootId);

    public void Dispose()
    {
        _orders.Dispose();
        _orderFile.Dispose();
        _signs.Dispose();
        _link?.Dispose();
    }

    private GuardStatus? ReadLink()
    {
        lock (_gate)
        {
            _heard = GuardStatus.Parse(_link?.ReadNewest(), BootClock.BootId) ?? _heard;
            if (_link is { IsBroken: true })
            {
                _link.Dispose();
                _link = null;
                _heard = null;
            }

            return _heard;
        }
    }
}
