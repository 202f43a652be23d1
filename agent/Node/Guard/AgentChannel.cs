using System.Net.Sockets;
using MySqlHa.Model;

namespace MySqlHa.Guard;

/// <summary>
/// The guard's contact with its agent. While the agent is connected, the guard touches no file, so a busy disk cannot delay a kill. The
/// files serve until then.
/// </summary>
internal sealed class AgentChannel : IDisposable
{
    private readonly LineFile _orders;
    private readonly LineFile _signs;
    private readonly BootAlarm _alarm;
    private readonly Socket _listener;
    private GuardConnection? _link;
    private bool _fileHasNews = true;

    public AgentChannel(string runDirectory)
    {
        _orders = GuardFiles.Orders(runDirectory);
        _signs = GuardFiles.Signs(runDirectory);
        _alarm = new BootAlarm(_orders.Path);
        _listener = GuardConnection.Listen(runDirectory);
    }

    /// <summary>The agent's newest line; null: there is no new one, or it is damaged.</summary>
    public string? Read()
    {
        if (_listener.Poll(0, SelectMode.SelectRead))
        {
            _link?.Dispose();
            _link = GuardConnection.Accept(_listener);
        }

        return _link?.ReadNewest() ?? (_fileHasNews ? _orders.Read() : null);
    }

    public void Answer(string line)
    {
        _link?.Send(line);
        if (_fileHasNews)
        {
            _signs.Write(line);
            _fileHasNews = false;
        }

        if (_link is { IsBroken: true })
        {
            _link.Dispose();
            _link = null;
            _ = _alarm.ForgetChanges(); // these orders have come through the link too
        }
    }

    /// <summary>Waits for the agent or for an instant. May return early.</summary>
    public void Wait(Instant until)
    {
        _alarm.Wait(until, (int)_listener.Handle, _link?.Descriptor);
        _fileHasNews = _link is null && _alarm.ForgetChanges();
    }

    public void Dispose()
    {
        _link?.Dispose();
        _listener.Dispose();
        _alarm.Dispose();
        _signs.Dispose();
        _orders.Dispose();
    }
}
