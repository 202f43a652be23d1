using System.Runtime.InteropServices;

namespace MySqlHa.Tests.Support;

/// <summary>The calls of the C library that tests make. The agent's are in <c>Libc</c>.</summary>
internal static class TestLibc
{
    private const string Name = "libc";

    [DllImport(Name, SetLastError = true)]
    public static extern int ioctl(SafeHandle file, nuint request, ref uint flags);

    [DllImport(Name, SetLastError = true)]
    public static extern int setns(SafeHandle space, int kind);

    [DllImport(Name)]
    public static extern int sched_setscheduler(int thread, int policy, int[] priority);

    [DllImport(Name)]
    public static extern long ptrace(long request, int thread, nint address, nint data);

    [DllImport(Name)]
    public static extern int waitpid(int thread, out int status, int options);
}
