using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>
/// Repairs the order of the archived log. Version 0.2.0 archived transactions after later ones if a write to the storage had failed.
/// Replayed like that, they could overwrite newer rows.
/// </summary>
internal static class LogOrder
{
    private enum Order
    {
        /// <summary>The objects are in the order of the leader's binary log.</summary>
        Right,

        /// <summary>All transactions of the second object precede those of the first one.</summary>
        Reversed,

        /// <summary>Some do, and others do not.</summary>
        Mixed,
    }

    /// <summary>Returns the archive with its log in commit order. An object that fits nowhere in that order counts as unusable.</summary>
    public static Archive Repair(Archive archive)
    {
        var log = new List<ArchivedObject>(archive.Log.Length);
        var unusable = new List<UnusableObject>();
        foreach (var one in archive.Log)
        {
            log.Add(one);
            if (one.Head.Holds.IsEmpty)
            {
                continue;
            }

            var begin = BeginningOf(log, log.Count - 1);
            var order = Order.Right;
            var to = begin;
            for (var i = begin - 1; i >= 0; i--)
            {
                var head = log[i].Head;
                if (!head.Undone.IsEmpty || head.Epoch != one.Head.Epoch)
                {
                    break;
                }

                if (head.Holds.IsEmpty)
                {
                    continue;
                }

                order = OrderOf(head, one.Head);
                if (order != Order.Reversed)
                {
                    break;
                }

                to = BeginningOf(log, i);
                i = to;
            }

            if (order == Order.Mixed)
            {
                var why = $"'{one.Name}' cannot be used: it has transactions from before and after"
                    + " those of other objects";
                unusable.Add(new UnusableObject(one.Name, why));
                log.RemoveRange(begin, log.Count - begin);
            }
            else if (to < begin)
            {
                Move(log, begin, to);
            }
        }

        return archive with { Log = [.. log], Unusable = archive.Unusable.AddRange(unusable) };
    }

    /// <summary>Moves the last objects, from an index on, before earlier ones.</summary>
    private static void Move(List<ArchivedObject> log, int begin, int to)
    {
        var moved = log[begin..];
        var later = log[to..begin];
        var last = moved[^1].Head;
        var before = later[0].Head.Before;
        log.RemoveRange(to, log.Count - to);
        foreach (var one in moved)
        {
            var head = one.Head with { Before = before, Until = last.Last ?? one.Head.Until };
            log.Add(one with { Head = head });
        }

        foreach (var one in later)
        {
            var head = one.Head with { Before = one.Head.Before.Union(last.Holds) };
            log.Add(one with { Head = head });
        }

        log[^1] = log[^1] with { Head = log[^1].Head with { Until = last.Until } };
    }

    /// <summary>Returns the index of the first part of a large transaction, or the same index.</summary>
    private static int BeginningOf(List<ArchivedObject> log, int index)
    {
        while (index > 0 && Continues(log[index].Head, log[index - 1].Head))
        {
            index--;
        }

        return index;
    }

    private static bool Continues(LogHead head, LogHead before) =>
        head.PartAt > 0 && before.Part == head.Part && before.Epoch == head.Epoch;

    /// <summary>
    /// Compares two objects of one leader. Both the commit times and the numbers have to be reversed: a clock can be set back, and MySQL
    /// uses numbers again that an accepted data loss made free.
    /// </summary>
    private static Order OrderOf(LogHead first, LogHead second)
    {
        if (second.First is not { } begins || first.Last is not { } ends || begins >= ends)
        {
            return Order.Right;
        }

        var earlier = RangesOf(first.Holds);
        var later = RangesOf(second.Holds);
        var common = later.Keys.Where(earlier.ContainsKey).ToList();
        return common.TrueForAll(s => later[s].First > earlier[s].Last) ? Order.Right
            : common.TrueForAll(s => later[s].Last < earlier[s].First) ? Order.Reversed
            : Order.Mixed;
    }

    private static Dictionary<string, GtidInterval> RangesOf(GtidSet set)
    {
        var ranges = new Dictionary<string, GtidInterval>(StringComparer.Ordinal);
        foreach (var (source, number) in set.Each())
        {
            var first = ranges.TryGetValue(source, out var known) ? known.First : number;
            ranges[source] = new GtidInterval(first, number);
        }

        return ranges;
    }
}
