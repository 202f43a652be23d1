using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using MySqlHa.Linux;

namespace MySqlHa.Sessions;

/// <summary>
/// The life of <c>mysqlha proxy</c>. It is
/// <list type="bullet">
/// <item>starting while it waits for an agent. Without one it leaves a running proxy its sockets, so that a failed upgrade replaces
/// nothing;</item>
/// <item>serving until a successor takes them, it is no longer wanted, or its machine reboots;</item>
/// <item>retired while it still has clients, which it goes on moving between leaders. So an upgrade closes no session;</item>
/// <item>stopping after a signal, when it closes each session at the end of its transaction.</item>
/// </list>
/// </summary>
public static class ProxyProcess
{
    /// <summary>Lets short transactions end, without a long one delaying the exit.</summary>
    private static readonly TimeSpan StopTime = TimeSpan.FromSeconds(5);

    /// <summary>Longer than one attempt of an <see cref="AgentConnection"/>, so that the first one has a result.</summary>
    private static readonly TimeSpan FirstContact = TimeSpan.FromSeconds(5);

    /// <summary>A node's proxy without clients and agents ends after this time. Its agent starts a new one when it returns.</summary>
    private static readonly TimeSpan Abandoned = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(20);

    /// <summary>Linux' default limit (net.core.somaxconn), because whole pools connect at once.</summary>
    private const int Backlog = 4096;

    /// <summary>Call it before the process reads any secret.</summary>
    public static void Prepare()
    {
        const int SetDumpable = 4; // PR_SET_DUMPABLE
        // The process holds passwords. This keeps them out of core dumps, and from other processes of the same user.
        _ = Libc.prctl(SetDumpable, 0, 0, 0, 0);
    }

    /// <summary>Throws <see cref="IOException"/> if it cannot begin.</summary>
    /// <param name="identity">See <see cref="ProxyControl.Identify"/>.</param>
    /// <param name="isWanted">Asked regularly. If not, the proxy accepts no more clients.</param>
    public static async Task RunAsync(
        SessionProxyOptions options,
        ProxyControl control,
        string identity,
        Func<bool> isWanted,
        CancellationToken stopping)
    {
        if (options.TrustsLocalClients)
        {
            _ = await ClientLogin.PublicKeyAsync();
        }

        using var proxy = new SessionProxy(options);
        await using var heartbeat =
            new Timer(_ => proxy.Beat(), null, SessionProxy.Heartbeat, SessionProxy.Heartbeat);
        await RequireAgentAsync(proxy, control, stopping);

        var listeners = Listen(options, control);
        var forClients = listeners[1..];
        var addresses = forClients.Select(listener => listener.LocalEndPoint);
        options.Log($"listening on {string.Join(" and ", addresses)}");
        proxy.Beat();
        using var retires = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        var succession = control.ServeAsync(listeners, identity, retires.Token);
        List<Task> serving = [succession];
        foreach (var listener in forClients)
        {
            serving.Add(proxy.AcceptAsync(listener, retires.Token));
        }

        await UntilRetiredAsync(proxy, succession, isWanted);

        await retires.CancelAsync();
        await Task.WhenAll(serving).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        listeners.ForEach(listener => listener.Dispose());
        options.Log($"accepting no more clients; {proxy.Clients} are still connected");
        while (proxy.Clients > 0 && !stopping.IsCancellationRequested)
        {
            await Task.Delay(SessionProxy.Heartbeat, stopping).WithoutThrowing();
            _ = isWanted(); // this also picks up new keys
        }

        proxy.Stop();
        await UntilAsync(() => proxy.Clients == 0, StopTime, CancellationToken.None);
    }

    /// <summary>A proxy that cannot work must not replace one that can.</summary>
    private static async Task RequireAgentAsync(
        SessionProxy proxy, ProxyControl control, CancellationToken stopping)
    {
        await UntilAsync(() => HearsAgent() || Refusal(proxy) is not null, FirstContact, stopping);
        if (Refusal(proxy) is { } refusal)
        {
            throw new IOException(refusal);
        }

        if (!HearsAgent() && control.Identify() is not null)
        {
            throw new IOException("no agent answers, so the running proxy stays; check the addresses");
        }

        bool HearsAgent() => proxy.Cluster.Links.Any(link => link.Notice is not null);
    }

    private static async Task UntilRetiredAsync(
        SessionProxy proxy, Task succession, Func<bool> isWanted)
    {
        while (true)
        {
            var beat = Task.Delay(SessionProxy.Heartbeat, CancellationToken.None);
            var first = await Task.WhenAny(succession, beat);
            if (first == succession)
            {
                return;
            }

            var isStillWanted = isWanted();
            if (!isStillWanted || IsAbandoned(proxy) || proxy.IsLeaving)
            {
                return;
            }
        }
    }

    private static bool IsAbandoned(SessionProxy proxy)
    {
        var isOfNode = proxy.Options.Node.Length > 0;
        return isOfNode && proxy.Clients == 0 && Clock.Now - proxy.Cluster.HeardAt > Abandoned;
    }

    private static string? Refusal(SessionProxy proxy) =>
        proxy.Cluster.Links.All(l => l.Refusal is not null)
            ? proxy.Cluster.Links.First().Refusal
            : null;

    private static async Task UntilAsync(
        Func<bool> condition, TimeSpan limit, CancellationToken stopping)
    {
        var deadline = Clock.Now + limit;
        while (!condition() && Clock.Now < deadline)
        {
            await Task.Delay(Moment, stopping);
        }
    }

    private static List<Socket> Listen(SessionProxyOptions options, ProxyControl control)
    {
        var inherited = control.Succeed();
        List<EndPoint> addresses = [control.Address, options.Listen];
        if (options.Socket is { } path)
        {
            addresses.Add(new UnixDomainSocketEndPoint(path));
        }

        var kept = addresses.ConvertAll(InheritedAt);
        foreach (var unused in inherited.Except(kept))
        {
            unused?.Dispose();
        }

        var listeners = new List<Socket>();
        foreach (var (address, socket) in addresses.Zip(kept))
        {
            listeners.Add(socket ?? Open(address));
        }

        return listeners;

        Socket? InheritedAt(EndPoint address) =>
            inherited.Find(socket => $"{socket.LocalEndPoint}" == $"{address}");
    }

    private static Socket Open(EndPoint address)
    {
        var isFile = address is UnixDomainSocketEndPoint && $"{address}" is [not '@', ..];
        var file = isFile ? $"{address}" : null;
        var protocol = address is IPEndPoint ? ProtocolType.Tcp : default;
        var listener = new Socket(address.AddressFamily, SocketType.Stream, protocol);
        try
        {
            if (file is not null && IsLeftOver(file))
            {
                File.Delete(file);
            }

            listener.Bind(address);
            listener.Listen(Backlog);
            if (file is null)
            {
                return listener;
            }

            // Like mysqld's, it is open to all users. The socket that made the file would delete it at its end, also under a successor.
            File.SetUnixFileMode(file, (UnixFileMode)0b110_110_110);
            var handle = listener.SafeHandle.DangerousGetHandle();
            listener.SafeHandle.SetHandleAsInvalid();
#pragma warning disable CA1816
            GC.SuppressFinalize(listener);
#pragma warning restore CA1816
            return new Socket(new SafeSocketHandle(handle, ownsHandle: true));
        }
        catch (Exception e) when (e is SocketException or UnauthorizedAccessException)
        {
            listener.Dispose();
            throw new IOException($"cannot listen on {address}: {e.Message}; free that address, or choose another one", e);
        }
    }

    /// <summary>Whether the file is a socket on which nobody listens.</summary>
    private static bool IsLeftOver(string file)
    {
        const int NoSuchDevice = 6; // ENXIO, from opening a socket as a file
        using var probe = new Socket(AddressFamily.Unix, SocketType.Stream, default);
        try
        {
            try
            {
                File.OpenHandle(file).Dispose();
            }
            catch (IOException e) when (e.HResult == NoSuchDevice)
            {
                probe.Connect(new UnixDomainSocketEndPoint(file));
            }

            return false;
        }
        catch (Exception e) when (e is IOException or SocketException)
        {
            return e is SocketException { SocketErrorCode: SocketError.ConnectionRefused };
        }
    }
}
