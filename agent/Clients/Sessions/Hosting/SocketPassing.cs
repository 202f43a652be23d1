using System.Net.Sockets;
using System.Runtime.InteropServices;
using MySqlHa.Linux;

namespace MySqlHa.Sessions;

/// <summary>Passes sockets to another process over a Unix socket (SCM_RIGHTS), on 64-bit Linux.</summary>
internal static unsafe class SocketPassing
{
    private const int Rights = 1; // SCM_RIGHTS
    private const int PeerCredentials = 17; // SO_PEERCRED
    private const int ReceivedCloseOnExec = 0x40000000; // MSG_CMSG_CLOEXEC
    private const int ControlHeader = 16; // sizeof(struct cmsghdr)
    private const int Most = 4;

    public static bool IsOfThisUser(Socket peer)
    {
        Span<byte> credentials = stackalloc byte[12]; // process, user, group
        _ = peer.GetRawSocketOption(Libc.SocketLevel, PeerCredentials, credentials);
        return BitConverter.ToUInt32(credentials[4..]) == Libc.geteuid();
    }

    public static void Send(Socket peer, IReadOnlyList<Socket> sockets)
    {
        var length = (nuint)(ControlHeader + (sockets.Count * sizeof(int)));
        var control = new Control { Length = length, Level = Libc.SocketLevel, Type = Rights };
        for (var i = 0; i < sockets.Count; i++)
        {
            control.Descriptors[i] = (int)sockets[i].SafeHandle.DangerousGetHandle();
        }

        byte one = 0;
        var data = stackalloc nint[] { (nint)(&one), 1 };
        var message = new Message { Data = data, DataCount = 1, Control = &control, ControlLength = control.Length };
        var sent = Libc.sendmsg(peer.SafeHandle, &message, Libc.NoSignal);
        if (sent < 0)
        {
            throw new IOException($"sockets cannot be passed on: {Marshal.GetLastPInvokeErrorMessage()}");
        }
    }

    /// <summary>Empty: none came in time.</summary>
    public static List<Socket> Receive(Socket peer, TimeSpan timeout)
    {
        Control control = default;
        byte one;
        var data = stackalloc nint[] { (nint)(&one), 1 };
        var message = new Message { Data = data, DataCount = 1, Control = &control, ControlLength = (nuint)sizeof(Control) };
        var sockets = new List<Socket>();
        if (!peer.Poll(timeout, SelectMode.SelectRead))
        {
            return sockets;
        }

        var received = Libc.recvmsg(peer.SafeHandle, &message, ReceivedCloseOnExec);
        if (received > 0 && control.Type == Rights)
        {
            var count = ((int)control.Length - ControlHeader) / sizeof(int);
            for (var i = 0; i < count; i++)
            {
                var handle = new SafeSocketHandle(control.Descriptors[i], ownsHandle: true);
                // Otherwise .NET copies the descriptor's mode, and no connection that the socket accepts waits in a synchronous call.
                sockets.Add(new Socket(handle) { Blocking = true });
            }
        }

        return sockets;
    }

    [StructLayout(LayoutKind.Sequential)]
    private struct Message
    {
        public nint Name;
        public uint NameLength;
        public nint* Data;
        public nuint DataCount;
        public Control* Control;
        public nuint ControlLength;
        public int Flags;
    }

    [StructLayout(LayoutKind.Sequential)]
    private struct Control
    {
        public nuint Length;
        public int Level;
        public int Type;
        public fixed int Descriptors[Most];
    }
}
