using System.Buffers.Binary;
using System.ComponentModel;
using System.Runtime.InteropServices;

namespace MySqlHa.Linux;

/// <summary>Events of a socket, requested or reported, with the values of Linux.</summary>
[Flags]
public enum Readiness : uint
{
    None = 0,

    /// <summary>There are bytes to read, or the peer has finished sending, or a client waits to be accepted.</summary>
    Input = 0x1,
    Output = 0x4,
    Error = 0x8,

    /// <summary>Both directions have ended.</summary>
    Over = 0x10,

    /// <summary>The peer has finished sending.</summary>
    PeerEnded = 0x2000,

    /// <summary>Reported once for each new event, instead of as long as the condition lasts.</summary>
    Edge = 0x80000000,
}

/// <summary>Waits for many sockets in one thread (Linux' epoll). Other threads may add sockets, and call <see cref="Wake"/>.</summary>
public sealed unsafe class Poller : IDisposable
{
    private const int AddOne = 1;
    private const int RemoveOne = 2;
    private const int ChangeOne = 3;
    private const int Most = 256;
    private const ulong Woken = ulong.MaxValue;

    // struct epoll_event is packed on x86-64 only: 4 bytes of events, then 8 of data at offset 4 or 8.
    private static readonly int Offset = RuntimeInformation.ProcessArchitecture == Architecture.X64 ? 4 : 8;
    private readonly byte[] _events = GC.AllocateArray<byte>(Most * (Offset + 8), pinned: true);
    private readonly int _epoll;
    private readonly int _wake;

    public Poller()
    {
        _epoll = Libc.epoll_create1(Libc.CloseOnExec);
        _wake = Libc.eventfd(0, Libc.CloseOnExec | Libc.NonBlocking);
        if (_epoll < 0 || _wake < 0)
        {
            throw new Win32Exception();
        }

        // This is never read: each wake-up is an event of its own. A read could swallow one that came just before.
        Add(_wake, Readiness.Input | Readiness.Edge, Woken);
    }

    /// <param name="token">Returned with each event; never <see cref="ulong.MaxValue"/>.</param>
    public void Add(int socket, Readiness wanted, ulong token) => Control(AddOne, socket, wanted, token);

    public void Change(int socket, Readiness wanted, ulong token) => Control(ChangeOne, socket, wanted, token);

    public void Remove(int socket) => _ = Libc.epoll_ctl(_epoll, RemoveOne, socket, null);

    /// <summary>Ends the <see cref="Wait"/> that is under way, or the next.</summary>
    public void Wake()
    {
        var one = 1UL;
        _ = Libc.write(_wake, &one, sizeof(ulong));
    }

    /// <summary>Returns the number of events for <see cref="Event"/>; zero after the timeout or after <see cref="Wake"/>.</summary>
    /// <param name="milliseconds">-1: for ever.</param>
    public int Wait(int milliseconds)
    {
        fixed (byte* events = _events)
        {
            var count = Libc.epoll_wait(_epoll, events, Most, milliseconds);
            return Math.Max(count, 0);
        }
    }

    /// <summary>Returns one of the events of the last <see cref="Wait"/>. False: it was only a wake-up.</summary>
    public bool Event(int index, out Readiness ready, out ulong token)
    {
        var bytes = _events.AsSpan(index * (Offset + 8));
        ready = (Readiness)BinaryPrimitives.ReadUInt32LittleEndian(bytes);
        token = BinaryPrimitives.ReadUInt64LittleEndian(bytes[Offset..]);
        return token != Woken;
    }

    public void Dispose()
    {
        _ = Libc.close(_wake);
        _ = Libc.close(_epoll);
    }

    private void Control(int operation, int socket, Readiness wanted, ulong token)
    {
        var bytes = stackalloc byte[16];
        BinaryPrimitives.WriteUInt32LittleEndian(new Span<byte>(bytes, 4), (uint)wanted);
        BinaryPrimitives.WriteUInt64LittleEndian(new Span<byte>(bytes + Offset, 8), token);
        if (Libc.epoll_ctl(_epoll, operation, socket, bytes) < 0)
        {
            throw new Win32Exception();
        }
    }
}
