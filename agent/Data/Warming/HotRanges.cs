using System.Collections.Immutable;

namespace MySqlHa.Warming;

/// <summary>Turns the cached leaves of one index into ranges of keys. It reads no leaf, and only upper pages that lead to one.</summary>
/// <param name="read">Returns a page of the index's file.</param>
internal sealed class HotRanges(
    NodePointers pointers, Func<uint, byte[]> read, Func<uint, bool> isCached)
{
    /// <summary>A range is read by one statement.</summary>
    public const int UsualPages = 128;

    /// <summary>If the usable part of the key is the same on more pages, they are left out.</summary>
    private const int MaxPages = 4096;

    /// <summary>A cut that depends on the page stays in its place, so that a follower recognises the ranges that it has read.</summary>
    private const int CutEvery = 64;

    private bool _lastWasCached;

    public IEnumerable<HotRange> Below(uint root)
    {
        var page = read(root);
        var leaves = pointers.LevelOf(page) switch
        {
            null => [], // encrypted or compressed
            0 => [new Leaf([], root, 1, isCached(root) ? 1 : 0)],
            int level => Leaves(page, level, []),
        };
        HotRange? open = null;
        foreach (var (key, first, pages, cached) in Joined(leaves))
        {
            var isHot = cached * 2 >= pages && pages <= MaxPages;
            if (open is not null && (!isHot || first % CutEvery == 0 || open.Pages >= UsualPages))
            {
                yield return open with { To = key };
                open = null;
            }

            open = isHot ? new HotRange(open?.From ?? key, [], (open?.Pages ?? 0) + pages) : null;
        }

        if (open is not null)
        {
            yield return open;
        }
    }

    /// <summary>A condition cannot separate neighbours with the same key.</summary>
    private static IEnumerable<Leaf> Joined(IEnumerable<Leaf> leaves)
    {
        Leaf? last = null;
        foreach (var leaf in leaves)
        {
            if (last is not null && last.Key.SequenceEqual(leaf.Key))
            {
                var pages = Math.Min(last.Pages + leaf.Pages, MaxPages + 1);
                last = last with { Pages = pages, Cached = last.Cached + leaf.Cached };
                continue;
            }

            if (last is not null)
            {
                yield return last;
            }

            last = leaf;
        }

        if (last is not null)
        {
            yield return last;
        }
    }

    private IEnumerable<Leaf> Leaves(byte[] page, int level, ImmutableArray<string> lowest)
    {
        var children = pointers.Read(page);
        if (children.Count == 0)
        {
            yield return Unread(lowest);
        }

        foreach (var child in children)
        {
            foreach (var leaf in Visit(child, level - 1))
            {
                yield return leaf;
            }
        }
    }

    private IEnumerable<Leaf> Visit(NodePointer pointer, int level)
    {
        if (level == 0)
        {
            _lastWasCached = isCached(pointer.Page);
            return [new Leaf(pointer.Key, pointer.Page, 1, _lastWasCached ? 1 : 0)];
        }

        // A scan goes from leaf to leaf, without their parents.
        if (!_lastWasCached && !isCached(pointer.Page))
        {
            return [Unread(pointer.Key)];
        }

        var page = read(pointer.Page);
        return pointers.LevelOf(page) == level
            ? Leaves(page, level, pointer.Key)
            : [Unread(pointer.Key)];
    }

    private Leaf Unread(ImmutableArray<string> lowest)
    {
        _lastWasCached = false;
        return new Leaf(lowest, 0, MaxPages, 0);
    }

    /// <summary>One leaf, or several that follow each other.</summary>
    private sealed record Leaf(ImmutableArray<string> Key, uint First, int Pages, int Cached);
}
