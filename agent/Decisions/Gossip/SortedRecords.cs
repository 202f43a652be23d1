using System.Collections;
using MySqlHa.Model;

namespace MySqlHa.Gossip;

/// <summary>Records sorted by id. A change moves references only: a few hundred nanoseconds in the largest ring.</summary>
internal sealed class SortedRecords(params IEnumerable<MemberRecord> first) : IReadOnlyList<MemberRecord>
{
    private readonly List<MemberRecord> _records = [.. first];

    public int Count => _records.Count;

    public MemberRecord this[int index] => _records[index];

    /// <summary>Null: no record has this id.</summary>
    public MemberRecord? Find(NodeId id) => IndexOf(id) is >= 0 and var place ? _records[place] : null;

    /// <summary>Adds the record, or replaces the one with the same id.</summary>
    public void Put(MemberRecord record)
    {
        var place = IndexOf(record.Id);
        if (place >= 0)
        {
            _records[place] = record;
        }
        else
        {
            _records.Insert(~place, record);
        }
    }

    public void Remove(NodeId id)
    {
        if (IndexOf(id) is >= 0 and var place)
        {
            _records.RemoveAt(place);
        }
    }

    public IEnumerator<MemberRecord> GetEnumerator() => _records.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <summary>The record's index or, if it is missing, the bitwise complement of its insertion point.</summary>
    private int IndexOf(NodeId id)
    {
        var from = 0;
        var to = _records.Count - 1;
        while (from <= to)
        {
            var middle = (from + to) / 2;
            var order = _records[middle].Id.CompareTo(id);
            if (order == 0)
            {
                return middle;
            }

            if (order < 0)
            {
                from = middle + 1;
            }
            else
            {
                to = middle - 1;
            }
        }

        return ~from;
    }
}
