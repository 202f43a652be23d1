using MySqlHa.Failover;
using MySqlHa.Model;

namespace MySqlHa.Core;

/// <summary>R17: keeps the record of this node's defect, from the check that finds it until its repair ends.</summary>
internal sealed class DataRepairs(NodeState node, HostConditions host)
{
    private Instant? _wantedSince;
    private DataDefect? _underWay;

    /// <summary>See <see cref="MysqldInput.RepairsFailed"/>.</summary>
    public int Failures { get; private set; }

    public bool IsWanted => _wantedSince is not null;

    public bool IsUnderWay => _underWay is not null && node.Mysqld.UnderWay is RepairTables;

    /// <summary>The wait doubles with each failure.</summary>
    public bool IsAnnounced =>
        _wantedSince is { } since && node.Now - since >= node.Timing.Heartbeat * (2 << Failures);

    public void Observe(MysqldInput input)
    {
        var isWanted = RepairPolicy.Wanted(input) is not null;
        if (isWanted != IsWanted)
        {
            _wantedSince = isWanted ? node.Now : null;
            node.ReportSoon();
        }
    }

    /// <summary>A late finding is ignored if the data is being replaced, or if this node's rows have become the leader's.</summary>
    public void Found(DataDefect found)
    {
        var unproved = (host.Checks?.Unproved ?? []).Select(one => one.Table);
        if (found is { Differs: true, NeedsClone: false, Tables: [var table] } && unproved.Contains(table))
        {
            found = found with { OnlyIds = true };
        }

        var defect = node.Local.Defect?.With(found) ?? found;
        var isNew = !ReferenceEquals(defect, node.Local.Defect);
        var blamesLeadersRows = (found.Differs || found.OnlyStopWords) && node.State.Current?.Leader == node.Self;
        var hasNoData = node.Mysqld.State
            is MysqldState.Absent or MysqldState.Initialising or MysqldState.Cloning;
        if (isNew && !blamesLeadersRows && !hasNoData)
        {
            node.Out.Event(EventCodes.DataDefect, found.What);
            Keep(node.Local with { Defect = defect });
        }
    }

    public void DamageIsGone()
    {
        if (node.Local.Defect is { Damaged: true, Differs: false })
        {
            Repaired("no file is damaged any more");
        }
    }

    /// <summary>A leader's rows are right by definition, and its data is not replaced.</summary>
    public void Promoted()
    {
        if (node.Local.ReinitAsked)
        {
            node.Out.Event(
                EventCodes.EffectFailed,
                "the requested clone is dropped, because this node has to lead;"
                    + " switch over and ask again");
        }

        if (node.Local is { Defect.Differs: true } or { Defect.OnlyStopWords: true } or { ReinitAsked: true })
        {
            var damage = node.Local.Defect is { Damaged: true } defect
                ? DataDefect.OfFile(defect.File, defect.What)
                : null;
            Keep(node.Local with { Defect = damage, Repairing = false, ReinitAsked = false });
        }
    }

    public RepairTables Begin(MemberInfo leader)
    {
        // A repair that is interrupted may leave other tables incomplete.
        _underWay = node.Local.Defect! with { OnlyIds = false };
        Keep(node.Local with { Defect = _underWay, Repairing = true });
        return new RepairTables(node.CurrentEpoch, leader, _underWay.Tables) { StopWords = _underWay.StopWords };
    }

    public void Ended(RepairTables repair, EffectResult result)
    {
        if (result.Ok && ReferenceEquals(_underWay, node.Local.Defect))
        {
            Repaired("this node's data is repaired");
        }
        else
        {
            if (!result.Ok)
            {
                Failures++;
            }

            Keep(node.Local with { Repairing = repair.ValueIn(result) is { IsIncomplete: true } });
        }

        _underWay = null;
        _wantedSince = null;
    }

    /// <summary>The data that had the defect no longer exists.</summary>
    public void Replaced()
    {
        if (node.Local.Defect is not null)
        {
            Repaired("this node's data is replaced");
        }
    }

    private void Repaired(string how)
    {
        node.Out.Event(EventCodes.Repaired, $"{how}; the defect was: {node.Local.Defect?.What}");
        Failures = 0;
        Keep(node.Local with { Defect = null, Repairing = false });
    }

    private void Keep(LocalRecord record)
    {
        node.KeepLocal(record);
        node.ReportSoon();
    }
}
