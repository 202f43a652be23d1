using System.Globalization;
using MySqlHa.Linux;

namespace MySqlHa.Sandbox;

/// <summary>Divides this computer's free memory among the nodes of a new sandbox.</summary>
internal static class SpareMemory
{
    /// <summary>
    /// In MiB. More has little effect on a development computer, and each node's redo log takes half of this on the disk.
    /// </summary>
    private const long Most = 1280;

    /// <summary>Returns the memory for each node's mysqld, in MiB; 0: it is only enough for the small defaults.</summary>
    public static int OfNode(int nodes)
    {
        try
        {
            return Of(File.ReadLines("/proc/meminfo"), MachineMemory.Read(), nodes);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return 0;
        }
    }

    /// <param name="meminfo">Lines of <c>/proc/meminfo</c>.</param>
    /// <param name="limit">The container's memory limit, in bytes.</param>
    /// <param name="nodes">The number of nodes, which share two fifths of the free memory.</param>
    internal static int Of(IEnumerable<string> meminfo, long limit, int nodes)
    {
        var told = meminfo.Select(line => line.Split([':', ' '], StringSplitOptions.RemoveEmptyEntries))
            .FirstOrDefault(p => p is ["MemAvailable", ..]);
        _ = long.TryParse(told?.ElementAtOrDefault(1), NumberStyles.None, CultureInfo.InvariantCulture, out var free); // in KiB
        var share = Math.Min(free / 1024, limit >> 20) * 2 / 5 / nodes;
        return share < 640 ? 0 : (int)Math.Min(share, Most);
    }
}
