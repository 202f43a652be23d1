using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Forwarding;

/// <summary>
/// The proxy for clients: one port leads to the leader, one to followers, and one never to the leader. Bytes are passed on unchanged, so
/// TLS is between client and server, unless <see cref="HostCheck"/> needs the account's name. It does not decide which server may accept
/// writes.
/// </summary>
public sealed class ClientProxy : IDisposable
{
    // Files reserved for the Raft log, the ring, HTTP and SQL sessions; half of all files if there are few.
    private const int FilesForOthers = 1024;
    private readonly ILogger _logger;
    private readonly ProxyOptions _options;
    private readonly Socket _readWrite;
    private readonly Socket _readOnly;
    private readonly ProxyCrew _crew;
    private readonly Thread[] _threads;

    private ClientProxy(ProxyOptions options, Socket readWrite, Socket readOnly, ILogger logger)
    {
        _options = options;
        _readWrite = readWrite;
        _readOnly = readOnly;
        _logger = logger;
        _crew = new ProxyCrew(options, Counters);
        _threads =
        [
            .. Enumerable.Range(0, options.Threads)
                .Select(number => new Thread(() => Run(number)) { Name = $"client-proxy-{number}", IsBackground = true }),
        ];
    }

    public int ReadWritePort => ((IPEndPoint)_readWrite.LocalEndPoint!).Port;

    public int ReadOnlyPort => ((IPEndPoint)_readOnly.LocalEndPoint!).Port;

    public int? BinlogPort => (_options.BinlogListener?.LocalEndPoint as IPEndPoint)?.Port;

    /// <summary>The sockets that outlast a restart of the agent, in the order of <see cref="ClientPort"/>.</summary>
    public IReadOnlyList<Socket> Listeners =>
        _options.BinlogListener is { } binlog ? [_readWrite, _readOnly, binlog] : [_readWrite, _readOnly];

    internal ProxyCounters Counters { get; } = new();

    internal IReadOnlyList<int> ClientsByThread => _crew.Clients;

    /// <summary>
    /// Starts to listen. Clients wait until <see cref="Follow"/> is first called. Throws <see cref="ProxyListenException"/>.
    /// </summary>
    /// <param name="kept">The <see cref="Listeners"/> of an earlier proxy. Those with the right address are used.</param>
    public static ClientProxy Start(ProxyOptions options, ILogger logger, IReadOnlyList<Socket>? kept = null)
    {
        var room = Math.Max(1, (options.MostFiles - Math.Min(FilesForOthers, options.MostFiles / 2)) / 2);
        if (room < options.MostConnections)
        {
            var wanted = options.MostConnections;
            var needed = (2 * options.MostConnections) + FilesForOthers;
            ProxyLog.FewFiles(logger, room, wanted, options.MostFiles, needed);
            options = options with
            {
                MostConnections = room,
                Limit = $"its agent may open {options.MostFiles} files, and needs {needed} for the {wanted} of proxy.max-connections: "
                    + "raise the hard limit (ulimit -Hn; LimitNOFILE= of a systemd unit)",
            };
        }

        var readWrite = Listen(options.Host, options.ReadWritePort, "proxy.read-write", kept);
        try
        {
            var readOnly = Listen(options.Host, options.ReadOnlyPort, "proxy.read-only", kept);
            var proxy = new ClientProxy(options, readWrite, readOnly, logger);
            foreach (var thread in proxy._threads)
            {
                thread.Start();
            }

            ProxyLog.Listening(logger, options.Host, proxy.ReadWritePort, proxy.ReadOnlyPort);
            return proxy;
        }
        catch
        {
            readWrite.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Opens the port for readers of the binary log. Null: that failed, and the log says why. The agent starts all the same, because an
    /// upgrade adds this port to machines on which another program may have it.
    /// </summary>
    public static Socket? ListenForBinlog(string host, int port, ILogger logger, IReadOnlyList<Socket>? kept = null)
    {
        try
        {
            return Listen(host, port, "proxy.binlog", kept);
        }
        catch (ProxyListenException e)
        {
            ProxyLog.NoBinlogPort(logger, e.Message);
            return null;
        }
    }

    /// <summary>Sets the routes for clients. Returns at once; the proxy's own threads apply them.</summary>
    public void Follow(ClientRoutes routes) => _crew.Follow(routes);

    /// <summary>The proxy's state. The limit of clients is lower than configured if this process may open too few files.</summary>
    public ProxyView View() => new(
        _options.Host,
        new ProxyPortView(ReadWritePort, Counters[ProxyCount.ReadWriteNow], Counters[ProxyCount.ReadWriteAccepted]),
        new ProxyPortView(ReadOnlyPort, Counters[ProxyCount.ReadOnlyNow], Counters[ProxyCount.ReadOnlyAccepted]),
        _options.MostConnections)
    {
        Binlog = BinlogPort is { } port
            ? new ProxyPortView(port, Counters[ProxyCount.BinlogNow], Counters[ProxyCount.BinlogAccepted])
            : null,
        Waited = Counters[ProxyCount.Waited],
        WaitedInVain = Counters[ProxyCount.WaitedInVain],
        TurnedAway = Counters[ProxyCount.TurnedAway],
        ClosedByEpoch = Counters[ProxyCount.ClosedByEpoch],
        ClosedByServing = Counters[ProxyCount.ClosedByServing],
        ConnectFailed = Counters[ProxyCount.ConnectFailed],
        Bytes = Counters[ProxyCount.Bytes],
    };

    /// <summary>Disconnects every client.</summary>
    public void Dispose()
    {
        _crew.Stop();
        foreach (var thread in _threads)
        {
            thread.Join();
        }

        _readWrite.Dispose();
        _readOnly.Dispose();
    }

    /// <summary>Runs one proxy thread. Thread 0 also accepts clients.</summary>
    private void Run(int number)
    {
        var listeners = number == 0 ? new ProxyListeners([.. Listeners.Select(Descriptor)]) : null;
        while (true)
        {
            using var poller = new Poller();
            var loop = new ProxyLoop(_crew, poller, listeners);
            var hasBegun = _crew.Begin(number, loop);
            if (!hasBegun)
            {
                return;
            }

            try
            {
                loop.Run();
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                ProxyLog.Broke(_logger, e);
            }
            finally
            {
                _crew.End(number);
                loop.CloseAll();
            }
        }
    }

    private static int Descriptor(Socket listener) => (int)listener.SafeHandle.DangerousGetHandle();

    private static Socket Listen(string host, int port, string key, IReadOnlyList<Socket>? kept)
    {
        var address = IPAddress.Parse(host);
        if (kept?.FirstOrDefault(socket => new IPEndPoint(address, port).Equals(socket.LocalEndPoint)) is { } open)
        {
            return open;
        }

        var listener = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { Blocking = false };
        try
        {
            listener.Bind(new IPEndPoint(address, port));
            listener.Listen(4096);
            return listener;
        }
        catch (SocketException e)
        {
            listener.Dispose();
            throw new ProxyListenException($"{key}: cannot listen on {new IPEndPoint(address, port)}/tcp: {e.Message}", e);
        }
    }
}
