using System.Globalization;
using MySqlHa.Linux;
using Xunit;

namespace MySqlHa.Tests.Fixtures.ServerHarness;

/// <summary>Reads the scheduling of the threads of a mysqld.</summary>
internal static class ServerThreads
{
    private const int PolicyField = 38;
    private const string Batch = "3";

    internal static IEnumerable<int> BatchThreads(int pid) =>
        LinuxThreads.Of(pid).Where(thread => LinuxThreads.Stat(pid, thread)?[PolicyField] == Batch);
}
