using MySqlHa.Backups;
using MySqlHa.Model;

namespace MySqlHa.Tests.Units.Backups.Following;

internal enum ObjectFate
{
    Stored,
    Deleted,
    Damaged,

    /// <summary>It arrives when the standby is in a later epoch.</summary>
    Late,
}

/// <summary>A primary's log as a seed draws it, and what a standby can get from it.</summary>
internal sealed class RandomArchive
{
    private readonly PrimaryLog _log = new();
    private readonly Dictionary<int, ObjectFate> _fates = [];
    private readonly List<long> _committed = [];
    private long _last;

    /// <param name="hasLosses">Objects are deleted or damaged, and transactions are undone.</param>
    public RandomArchive(Random random, bool hasLosses)
    {
        _log.Add();
        for (var step = 0; step < 20; step++)
        {
            Grow(random, hasLosses);
        }

        _log.Add([.. Unarchived(1)]);
        for (var faults = hasLosses ? random.Next(3) : 0; faults > 0; faults--)
        {
            foreach (var index in Enumerable.Range(random.Next(Objects.Count), random.Next(1, 3)))
            {
                _fates[index] = random.Next(2) == 0 ? ObjectFate.Deleted : ObjectFate.Damaged;
            }
        }
    }

    public IReadOnlyList<LogObject> Objects => _log.Objects;

    public IReadOnlyList<long> Committed => _committed;

    public ObjectFate FateOf(int index) => _fates.GetValueOrDefault(index);

    /// <summary>A standby goes on for as long as its transactions and those that the primary names are the same sequence.</summary>
    public (List<long> Transactions, bool Breaks) Expected()
    {
        var applied = new List<long>();
        foreach (var index in Enumerable.Range(0, Objects.Count).Where(IsStored))
        {
            var head = Objects[index].Head;
            var history = PrimaryLog.NumbersOf(head.After);
            var lacksEarlier = applied.Count < history.Count - head.Holds.Count;
            var differs = applied.Zip(history).Any(pair => pair.First != pair.Second);
            if (lacksEarlier || differs || applied.Exists(number => Has(head.Undone, number)))
            {
                return (applied, true);
            }

            if (head.Part is null || Enumerable.Range(index + 1 - PrimaryLog.Parts, PrimaryLog.Parts).All(IsStored))
            {
                applied.AddRange(history.Skip(applied.Count));
            }
        }

        return (applied, false);
    }

    private static bool Has(GtidSet set, long number) => set.Contains(PrimaryLog.Source, number);

    private bool IsStored(int index) => FateOf(index) == ObjectFate.Stored;

    private void Grow(Random random, bool hasLosses)
    {
        switch (random.Next(10))
        {
            case 0:
                _log.Add();
                break;
            case 1 or 2:
                _log.AddLarge(Unarchived(1)[0]);
                break;
            case 3:
                _log.AddLarge(Unarchived(1)[0], random.Next(1, PrimaryLog.Parts));
                break;
            case 4 or 5:
                ChangeLeader(random, acceptsLoss: hasLosses && random.Next(10) == 0);
                break;
            default:
                var count = random.Next(1, 5);
                _log.Add([.. Unarchived(count).Take(count)]);
                break;
        }
    }

    private void ChangeLeader(Random random, bool acceptsLoss)
    {
        var missesLast = random.Next(2) == 0;
        _log.ChangeLeader(missesLast, random.Next(1, 3));
        if (missesLast && random.Next(3) == 0)
        {
            _fates[Objects.Count - 1] = ObjectFate.Late;
        }

        if (acceptsLoss && _committed is [.., var lost])
        {
            _ = _committed.Remove(lost);
            if (Has(_log.Archived, lost))
            {
                _log.Undo(lost);
            }
        }
    }

    /// <summary>Commits transactions until at least this many wait to be archived, and returns all that wait.</summary>
    private List<long> Unarchived(int count)
    {
        while (_committed.Count - _log.Archived.Count < count)
        {
            _last++;
            _committed.Add(_last);
        }

        return _committed.FindAll(number => !Has(_log.Archived, number));
    }
}
