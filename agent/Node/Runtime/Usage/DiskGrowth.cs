using MySqlHa.Model;

namespace MySqlHa.Runtime;

/// <summary>Estimates how fast this node's disk fills. Binary logs do not count, because they expire and can be purged.</summary>
internal static class DiskGrowth
{
    private const int MinPoints = 12; // an hour
    private static readonly TimeSpan Recent = TimeSpan.FromHours(2);

    /// <summary>The week's growth in bytes, or the recent one if that fills the disk within a day. Null: too few points.</summary>
    /// <param name="week">Oldest first.</param>
    public static long? PerDay(IEnumerable<Trend> week, long free)
    {
        var points = week.Where(p => p.OwnDiskBytes is not null).DistinctBy(p => p.At).ToList();
        var usual = Median(points);
        var recent = Median(points.FindAll(p => points[^1].At - p.At <= Recent));
        return recent > free && recent > usual ? recent : usual;
    }

    /// <summary>
    /// The median slope between points that are a quarter of the series apart. A single jump, such as an import or a clone, is in at most
    /// a third of these pairs. From four days on the distance is one day, which cancels what daily jobs create and delete.
    /// </summary>
    private static long? Median(List<Trend> points)
    {
        const int PointsPerDay = 24 * MinPoints;
        if (points.Count < MinPoints)
        {
            return null;
        }

        var slopes = points.Zip(
            points.Skip(Math.Min(points.Count / 4, PointsPerDay)),
            (from, to) => (to.OwnDiskBytes - from.OwnDiskBytes) / (to.At - from.At).TotalDays).Order().ToList();
        return (long?)slopes[slopes.Count / 2];
    }
}
