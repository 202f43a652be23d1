using System.Globalization;

namespace MySqlHa.Sandbox;

/// <summary>Estimates how much longer things take on this machine because other programs run on it.</summary>
internal static class MachineLoad
{
    private const double Most = 5;

    /// <summary>Returns a factor from 1 (the machine is idle, or its load is unknown) to 5.</summary>
    public static double Slowness()
    {
        try
        {
            return Of(File.ReadAllText("/proc/loadavg"), Environment.ProcessorCount);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return 1;
        }
    }

    /// <param name="text">
    /// The content of <c>/proc/loadavg</c>. Its first number is the average of running and waiting tasks in the last minute.
    /// </param>
    internal static double Of(string text, int processors) =>
        double.TryParse(text.Split(' ')[0], NumberStyles.Float, CultureInfo.InvariantCulture, out var tasks)
            ? Math.Clamp(tasks / processors, 1, Most)
            : 1;
}
