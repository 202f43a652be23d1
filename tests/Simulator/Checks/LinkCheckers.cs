using MySqlHa.Failover;
using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>R21, from the beginning of the copy until the link ends: one side takes writes, and has all that the other one took.</summary>
internal sealed class LinkCheckers(World world, SimSource source)
{
    private (SimNode? Cluster, bool Source) _open;
    private long _firstRow;
    private bool _endedAfterSwitch;

    /// <summary>The newest revision that any node has applied.</summary>
    public LinkRecord? Record { get; private set; }

    /// <summary>The contents of the transactions of copies: those that drop all tables, and those that load rows of the source.</summary>
    public List<long> Drops { get; } = [];
    public Dictionary<long, long[]> Chunks { get; } = [];

    private bool IsLinked => Record is { Phase: not (LinkPhase.Starting or LinkPhase.Ended) };

    private SimNode? Writable => world.Nodes.FirstOrDefault(n => n.Mysqld.TakesClientWrites);

    public void Observe(LinkRecord? link)
    {
        if (link?.Revision > (Record?.Revision ?? 0))
        {
            world.Tally.Count($"links from {Record?.Phase ?? LinkPhase.Ended} to {link.Phase}", link.Phase == Record?.Phase ? 0 : 1);
            _firstRow = IsLinked ? _firstRow : world.UpcomingContent;
            _endedAfterSwitch = (Record?.Phase, link.Phase) is (LinkPhase.Leading, LinkPhase.Ended);
            Record = link;
        }

        Check();
    }

    public void Check()
    {
        if (!IsLinked && !_endedAfterSwitch)
        {
            return;
        }

        if (source.TakesWrites && Writable is { } both)
        {
            world.Checkers.Fail("OneSide", $"clients can write on the source and on n{both.Number}");
        }

        if (source.RunsEvents && world.Nodes.FirstOrDefault(n => n.Mysqld is { RunsEvents: true, ReadOnly: false }) is { } twice)
        {
            world.Checkers.Fail("EventsOnOneSide", $"scheduled events run on the source and on n{twice.Number}");
        }

        if (_open != (Writable, source.TakesWrites))
        {
            _open = (Writable, source.TakesWrites);
            CheckRows();
        }
    }

    public void Applying(SimMysqld mysqld, Transaction transaction, bool isFiltered)
    {
        if (transaction.Content == 0 && !isFiltered)
        {
            world.Checkers.Fail("LinkIsFiltered", $"n{mysqld.Node.Number} applies the locks of the source's accounts to its own");
        }

        if (mysqld.ReadOnly)
        {
            world.Checkers.Fail("NothingAddedLate", $"n{mysqld.Node.Number} applies {transaction.Gtid} of the source after its demotion");
        }

        if (mysqld.Rows.Contains(transaction.Content))
        {
            world.Checkers.Fail("NothingRunsTwice", $"n{mysqld.Node.Number} applies row {transaction.Content} of the source again");
        }
    }

    /// <summary>Null: each step is finished or undone. One side takes writes and runs events, and the proxies lead to it.</summary>
    public string? WhyNotAtRest() =>
        LinkPolicy.IsChanging(Record) || Record?.Phase == LinkPhase.Copying ? LinkView.SummaryOf(Record!)
        : Record?.Phase != LinkPhase.Following
            ? Writable is { Mysqld: { RunsEvents: true, Channel.Runs: false } } ? null : "the cluster has not taken over"
        : source is not { IsLocked: false, RunsEvents: true, Follows: null } ? "the source has not taken over"
        : world.Nodes.Count(n => n.Mysqld.Channel.Runs) != 1 ? "the cluster does not follow the source"
        : world.Nodes.Any(n => n.Core is { } core && core.Routes.Writer?.Name != SimSource.Address.Host) ? "clients do not reach the source"
        : null;

    private void CheckRows()
    {
        if (Writable is { Mysqld.Rows: var rows } leader)
        {
            var dropped = Drops.LastOrDefault(rows.Contains);
            var held = rows.Where(r => r > dropped).SelectMany(r => Chunks.GetValueOrDefault(r) ?? [r]);
            if (source.Log.Select(e => e.Row).Except(held).FirstOrDefault(r => r > 0) is > 0 and var lost)
            {
                world.Checkers.Fail("NothingLost", $"n{leader.Number} takes writes without row {lost}, which the source acknowledged");
            }
        }
        else if (source.TakesWrites
            && world.Checkers.AcknowledgedRows.Except(source.ReplicatedRows).FirstOrDefault(r => r >= _firstRow) is > 0 and var missing)
        {
            world.Checkers.Fail("NothingLost", $"the source takes writes without row {missing}, which the cluster acknowledged");
        }
    }
}
