using System.Diagnostics;

namespace MySqlHa.Api;

/// <summary>The resources used by this process, with the metric names of Prometheus' own client libraries.</summary>
internal static class ProcessMetrics
{
    private static readonly double Started = StartedAt();

    public static void Write(MetricsText text)
    {
        text.Counters(
            "process_cpu_seconds_total",
            "CPU seconds used by the agent, user and system together, without mysqld.",
            [([], Environment.CpuUsage.TotalTime.TotalSeconds)]);
        text.Gauge(
            "process_resident_memory_bytes",
            "Resident memory of the agent in bytes.",
            Environment.WorkingSet);
        text.Gauge(
            "process_start_time_seconds",
            "Unix time at which the agent was started.",
            Started);
    }

    private static double StartedAt()
    {
        using var self = Process.GetCurrentProcess();
        var started = new DateTimeOffset(self.StartTime.ToUniversalTime());
        return started.ToUnixTimeMilliseconds() / 1000.0;
    }
}
