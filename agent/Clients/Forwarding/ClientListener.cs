using System.Runtime.InteropServices;
using MySqlHa.Linux;

namespace MySqlHa.Forwarding;

/// <summary>Accepts clients for all threads of the proxy, on the thread that has the listeners.</summary>
/// <param name="listeners">Null: this thread has none.</param>
internal sealed class ClientListener(ProxyCrew crew, Poller poller, ProxyListeners? listeners)
{
    private const int AcceptsAtOnce = 64;
    private const int PauseMilliseconds = 100;
    private long _pausedUntil;

    /// <summary>
    /// No socket can be opened at the moment. The listeners stay ready, so without a pause this thread would do nothing else.
    /// </summary>
    public bool IsPaused => _pausedUntil > 0;

    public static bool Owns(ulong token) => token <= (ulong)ClientPort.Binlog;

    public void Listen()
    {
        foreach (var (token, socket) in (listeners?.Sockets ?? []).Index())
        {
            poller.Add(socket, Readiness.Input, (ulong)token);
        }

        _pausedUntil = 0;
    }

    public void ListenAgain(long now)
    {
        if (IsPaused && now >= _pausedUntil)
        {
            Listen();
        }
    }

    /// <param name="begin">Starts a client that no other thread takes.</param>
    public void Accept(ProxyLoop loop, ulong token, long now, Action<ClientPort, int> begin)
    {
        var port = (ClientPort)token;
        for (var i = 0; i < AcceptsAtOnce; i++)
        {
            var client = SocketCalls.Accept(listeners!.Sockets[(int)port]);
            if (client < 0)
            {
                if (Marshal.GetLastPInvokeError() is SocketCalls.TooManyFiles or SocketCalls.TooManyFilesHere or SocketCalls.NoMemory
                    or SocketCalls.NoBuffers)
                {
                    Pause(now);
                }

                return;
            }

            var counters = crew.Counters;
            counters.Add(ProxyCounters.AcceptedOn(port));
            if (ReachedLimit(port) is { } why)
            {
                counters.Add(ProxyCount.TurnedAway);
                _ = SocketCalls.Send(client, ErrorPacket.Of(ErrorPacket.TooManyConnections, why));
                SocketCalls.Close(client);
                continue;
            }

            counters.Add(ProxyCounters.NowOn(port));
            if (!crew.TakenByAnother(loop, port, client))
            {
                begin(port, client);
            }
        }
    }

    /// <summary>Null: there is room for another client.</summary>
    private string? ReachedLimit(ClientPort port)
    {
        var counters = crew.Counters;
        var options = crew.Options;
        var ofBinlog = counters[ProxyCount.BinlogNow];
        if (counters[ProxyCount.ReadWriteNow] + counters[ProxyCount.ReadOnlyNow] + ofBinlog >= options.MostConnections)
        {
            return $"the proxy has its maximum of {options.MostConnections} clients already ({options.Limit})";
        }

        return port == ClientPort.Binlog && ofBinlog >= options.MostBinlogReaders
            ? $"the port for the binary log has its maximum of {options.MostBinlogReaders} clients already; use another node"
            : null;
    }

    private void Pause(long now)
    {
        foreach (var socket in listeners!.Sockets)
        {
            poller.Remove(socket);
        }

        _pausedUntil = now + PauseMilliseconds;
    }
}
