using System.Diagnostics.CodeAnalysis;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace MySqlHa.Linux;

/// <summary>
/// The only declaration of the C library, for calls that .NET does not offer. A number that only one caller needs stands with that caller.
/// All numbers are the same on x86-64 and arm64.
/// </summary>
[SuppressMessage("Interoperability", "CA1401", Justification = "Each project that makes a system call uses this class.")]
[SuppressMessage("Naming", "CA1707", Justification = "The names are those of the manual pages.")]
[SuppressMessage("Design", "CA1051", Justification = "The structures have the layout of their C counterparts.")]
public static unsafe partial class Libc
{
    public const int NotPermitted = 1; // EPERM
    public const int NoEntry = 2; // ENOENT
    public const int Interrupted = 4; // EINTR

    public const int NonBlocking = 0x800; // O_NONBLOCK
    public const int CloseOnExec = 0x80000; // O_CLOEXEC
    public const int HandleOnly = 0x200000; // O_PATH
    public const int CurrentFolder = -100; // AT_FDCWD

    public const int SigKill = 9;
    public const int SigTerm = 15;
    public const int PidfdSendSignal = 424;
    public const int PidfdOpen = 434;

    public const int ClockBoottime = 7;
    public const short PollIn = 1;
    public const int SocketLevel = 1; // SOL_SOCKET
    public const int NoSignal = 0x4000; // MSG_NOSIGNAL

    private const string Name = "libc";

    // Files. Closing leaves the error number of the previous call as it is.

    [LibraryImport(Name, SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int open(string path, int flags);

    [LibraryImport(Name)]
    public static partial int close(int descriptor);

    [LibraryImport(Name, SetLastError = true)]
    public static partial nint read(int descriptor, byte* buffer, nuint count);

    [LibraryImport(Name, SetLastError = true)]
    public static partial nint write(int descriptor, void* buffer, nuint count);

    [LibraryImport(Name, SetLastError = true)]
    public static partial int fsync(int descriptor);

    [LibraryImport(Name, SetLastError = true)]
    public static partial int fsync(SafeFileHandle file);

    [LibraryImport(Name, SetLastError = true)]
    public static partial int syncfs(SafeFileHandle file);

    [LibraryImport(Name, SetLastError = true)]
    public static partial int fcntl(int descriptor, int command, long argument);

    [LibraryImport(Name, SetLastError = true)]
    public static partial int pipe2([Out] int[] ends, int flags);

    [LibraryImport(Name)]
    public static partial int posix_fadvise(SafeFileHandle file, long offset, long length, int advice);

    [LibraryImport(Name, SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int link(string path, string name);

    [LibraryImport(Name, SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int renameat2(int fromFolder, string from, int toFolder, string to, uint flags);

    [LibraryImport(Name, SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    public static partial nint realpath(string path, byte* resolved);

    [LibraryImport(Name, SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int statx(int folder, string path, int flags, uint mask, byte* status);

    [LibraryImport(Name, SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int lchown(string path, uint user, uint group);

    // Clocks and waiting

    [LibraryImport(Name)]
    public static partial int clock_gettime(int clock, out TimeSpec time);

    [LibraryImport(Name, SetLastError = true)]
    public static partial int timerfd_create(int clock, int flags);

    [LibraryImport(Name, SetLastError = true)]
    public static partial int timerfd_settime(int descriptor, int flags, long* value, long* old);

    [LibraryImport(Name, SetLastError = true)]
    public static partial int inotify_init1(int flags);

    [LibraryImport(Name, SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int inotify_add_watch(int descriptor, string path, uint mask);

    [LibraryImport(Name, SetLastError = true)]
    public static partial int eventfd(uint initial, int flags);

    [LibraryImport(Name, SetLastError = true)]
    public static partial int poll(PollFd* descriptors, ulong count, int milliseconds);

    [LibraryImport(Name, SetLastError = true)]
    public static partial int epoll_create1(int flags);

    [LibraryImport(Name, SetLastError = true)]
    public static partial int epoll_ctl(int epoll, int operation, int descriptor, byte* request);

    [LibraryImport(Name, SetLastError = true)]
    public static partial int epoll_wait(int epoll, byte* events, int most, int milliseconds);

    // Sockets

    [LibraryImport(Name, SetLastError = true)]
    public static partial int socket(int family, int type, int protocol);

    [LibraryImport(Name, SetLastError = true)]
    public static partial int socketpair(int family, int type, int protocol, int* sockets);

    [LibraryImport(Name, SetLastError = true)]
    public static partial int bind(int socket, byte* address, uint length);

    [LibraryImport(Name, SetLastError = true)]
    public static partial int accept4(int listener, void* address, uint* length, int flags);

    [LibraryImport(Name, SetLastError = true)]
    public static partial int connect(int socket, byte* address, uint length);

    [LibraryImport(Name, SetLastError = true)]
    public static partial int getpeername(int socket, byte* address, uint* length);

    [LibraryImport(Name, SetLastError = true)]
    public static partial int getsockname(int socket, byte* address, uint* length);

    [LibraryImport(Name, SetLastError = true)]
    public static partial int getsockopt(int socket, int level, int option, void* value, uint* length);

    [LibraryImport(Name, SetLastError = true)]
    public static partial int setsockopt(int socket, int level, int option, void* value, uint length);

    [LibraryImport(Name, SetLastError = true)]
    public static partial nint recv(int socket, byte* buffer, nuint length, int flags);

    [LibraryImport(Name, SetLastError = true)]
    public static partial nint send(int socket, byte* buffer, nuint length, int flags);

    [LibraryImport(Name, SetLastError = true)]
    public static partial nint recvmsg(SafeSocketHandle socket, void* message, int flags);

    [LibraryImport(Name, SetLastError = true)]
    public static partial nint sendmsg(SafeSocketHandle socket, void* message, int flags);

    [LibraryImport(Name, SetLastError = true)]
    public static partial int shutdown(int socket, int how);

    // Processes

    [LibraryImport(Name, SetLastError = true)]
    public static partial long syscall(long number, long first, long second, long third, long fourth);

    [LibraryImport(Name, SetLastError = true)]
    public static partial int prctl(int option, long first, long second, long third, long fourth);

    [LibraryImport(Name, SetLastError = true)]
    public static partial int waitpid(int pid, int* status, int options);

    [LibraryImport(Name)]
    public static partial uint geteuid();

    [LibraryImport(Name, SetLastError = true)]
    public static partial int getrlimit(int resource, out ResourceLimits limits);

    [LibraryImport(Name, SetLastError = true)]
    public static partial int setrlimit(int resource, in ResourceLimits limits);

    [LibraryImport(Name, SetLastError = true)]
    public static partial int setpriority(int which, int who, int value);

    [LibraryImport(Name, SetLastError = true)]
    public static partial int sched_setscheduler(int thread, int policy, ref int priority);

    [LibraryImport(Name, SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int setenv(string name, string value, int overwrite);

    [LibraryImport(Name, SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int unsetenv(string name);

    // Starting processes. These calls return their error number.

    [LibraryImport(Name, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int posix_spawn(int* pid, string path, byte* actions, byte* attributes, byte** argv, byte** envp);

    [LibraryImport(Name)]
    public static partial int posix_spawn_file_actions_init(byte* actions);

    [LibraryImport(Name)]
    public static partial int posix_spawn_file_actions_destroy(byte* actions);

    [LibraryImport(Name, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int posix_spawn_file_actions_addopen(byte* actions, int descriptor, string path, int flags, uint mode);

    [LibraryImport(Name)]
    public static partial int posix_spawn_file_actions_adddup2(byte* actions, int from, int to);

    [LibraryImport(Name)]
    public static partial int posix_spawnattr_init(byte* attributes);

    [LibraryImport(Name)]
    public static partial int posix_spawnattr_destroy(byte* attributes);

    [LibraryImport(Name)]
    public static partial int posix_spawnattr_setflags(byte* attributes, short flags);

    [LibraryImport(Name)]
    public static partial int posix_spawnattr_setsigmask(byte* attributes, byte* signals);

    [LibraryImport(Name)]
    public static partial int posix_spawnattr_setsigdefault(byte* attributes, byte* signals);

    [StructLayout(LayoutKind.Sequential)]
    public struct PollFd
    {
        public int Descriptor;
        public short Events;
        public short Returned;
    }

    [StructLayout(LayoutKind.Sequential)]
    public readonly record struct TimeSpec(long Seconds, long Nanoseconds);

    /// <summary>The soft limit and the hard limit.</summary>
    [StructLayout(LayoutKind.Sequential)]
    public readonly record struct ResourceLimits(ulong Now, ulong Most);
}
