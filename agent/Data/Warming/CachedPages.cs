using System.Globalization;

namespace MySqlHa.Warming;

/// <summary>The most recently used pages of users' tables, from the list that InnoDB saves for its next start.</summary>
internal sealed class CachedPages
{
    /// <summary>This bounds the agent's memory: 16 MB, for about 32 GB of the usual pages.</summary>
    private const int MaxPages = 2_000_000;

    /// <summary>The spaces of MySQL's own tables, undo logs and temporary tables begin here.</summary>
    private const uint FirstSystemSpace = 0xFFF00000;

    private readonly List<ulong> _sorted = [];

    /// <param name="lines">"space,page", for one instance of the buffer pool after another, each beginning with its hottest.</param>
    /// <param name="most">How many pages to take.</param>
    public CachedPages(IEnumerable<string> lines, long most, int instances)
    {
        var taken = new int[instances];
        foreach (var line in lines)
        {
            if (!TryParse(line, out var space, out var page) || space is 0 or >= FirstSystemSpace)
            {
                continue;
            }

            var instance = InstanceOf(space, page, instances);
            if (taken[instance] < Math.Min(most, MaxPages) / instances)
            {
                taken[instance]++;
                _sorted.Add(KeyOf(space, page));
                _ = Spaces.Add(space);
            }
        }

        _sorted.Sort();
    }

    public int Count => _sorted.Count;

    public HashSet<long> Spaces { get; } = [];

    public bool Has(long space, uint page) => _sorted.BinarySearch(KeyOf(space, page)) >= 0;

    private static ulong KeyOf(long space, uint page) => ((ulong)space << 32) | page;

    private static bool TryParse(string line, out uint space, out uint page)
    {
        space = 0;
        page = 0;
        return line.Split(',') is [var first, var second]
            && uint.TryParse(first, CultureInfo.InvariantCulture, out space)
            && uint.TryParse(second, CultureInfo.InvariantCulture, out page);
    }

    /// <summary>InnoDB's own formula (buf_pool_get), which keeps 64 neighbouring pages in one instance.</summary>
    private static uint InstanceOf(uint space, uint page, int instances) =>
        unchecked((space << 20) + space + (page >> 6)) % (uint)instances;
}
