using MySqlHa.Sandbox;
using Xunit;

namespace MySqlHa.Tests.Fixtures.Supervision;

/// <summary>Signals by process id, without the program kill, which small systems lack.</summary>
internal static class Signals
{
    /// <summary>Fails the test if the process has ended.</summary>
    public static void Send(int pid, int signal) => Assert.True(TrySend(pid, signal), $"process {pid} ended before signal {signal}");

    /// <summary>Returns false if the process has ended.</summary>
    public static bool TrySend(int pid, int signal) => LiveProcess.Read(pid) is { } process && Signal.Send(process, signal);
}
