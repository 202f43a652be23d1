using System.Diagnostics;
using MySqlHa.Model;

namespace MySqlHa.Sessions;

internal static class Clock
{
    public static Instant Now => Instant.Zero + Stopwatch.GetElapsedTime(0);
}
