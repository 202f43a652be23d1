using System.Collections.Immutable;
using System.Globalization;

namespace MySqlHa.Supervision;

/// <summary>
/// The default settings of mysqld, scaled to the memory that it may use. The small defaults of
/// <see cref="MysqldSettings"/> let three nodes run on a laptop; a server reads and writes several times as fast with these.
/// </summary>
public static class ServerDefaults
{
    private const long MiB = 1 << 20;
    private const long GiB = 1 << 30;

    /// <summary>With less memory, the small defaults apply.</summary>
    public const long MinMemory = 640 * MiB;

    /// <summary>
    /// mysqld's share of a dedicated machine's memory. The rest is for the agent, the page cache, and a second server that copies or proves
    /// backups.
    /// </summary>
    public static long ShareOf(long machine) => (machine * 7 / 10) - (256 * MiB);

    /// <param name="memory">The memory that mysqld may use, in bytes.</param>
    /// <param name="disk">Size of the disk that its data is on: the redo log allocates its full size there at once.</param>
    public static ImmutableSortedDictionary<string, string> For(long memory, long disk)
    {
        if (memory < MinMemory)
        {
            return ImmutableSortedDictionary<string, string>.Empty;
        }

        var pool = memory * 4 / 5;
        var gibs = (int)Math.Min(memory / GiB, 64);
        return new Dictionary<string, string>
        {
            ["innodb_buffer_pool_size"] = Text(pool),
            ["innodb_redo_log_capacity"] = Text(Math.Clamp(Math.Min(pool / 2, disk / 50), 128 * MiB, 4 * GiB)),
            ["innodb_log_buffer_size"] = Text(Math.Clamp(memory / 128, 8 * MiB, 64 * MiB)),
            ["table_open_cache"] = Number(Math.Clamp(gibs * 1000, 400, 4000)),
            ["table_definition_cache"] = Number(Math.Clamp(gibs * 500, 800, 2000)),
            ["temptable_max_ram"] = Text(Math.Clamp(memory / 32, 64 * MiB, GiB)),
            ["performance_schema_digests_size"] = Number(Math.Clamp(gibs * 250, 200, 10_000)),
            ["max_connections"] = Number(Math.Clamp(gibs * 150, 300, 2000)),
        }.ToImmutableSortedDictionary(StringComparer.Ordinal);
    }

    private static string Text(long bytes) => $"{Number(bytes / MiB)}M";

    private static string Number(long number) => number.ToString(CultureInfo.InvariantCulture);
}
