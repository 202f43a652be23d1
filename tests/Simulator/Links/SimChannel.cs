using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>
/// The replication channel from the source. It ignores super_read_only, and its commits wait for acknowledgements. After a restart of
/// mysqld it still exists, but is stopped and has lost its filter.
/// </summary>
internal sealed class SimChannel(World world, SimMysqld mysqld)
{
    private const int Workers = 4;
    private const int ServerId = 99;
    private object? _run;
    private long _runsIn;
    private long _filtersIn;
    private int _committing;

    public bool Exists { get; private set; }
    public bool Runs => _run is not null && _runsIn == mysqld.Life;

    private SimSource Source => world.Link!.Source;

    public void Start(LinkPosition start)
    {
        _filtersIn = Exists ? _filtersIn : mysqld.Life;
        (Exists, _run, _runsIn) = (true, new object(), mysqld.Life);
        Pull(_run, start, (int)start.Offset);
    }

    /// <summary>On a standby: applies what its agent puts into this relay log.</summary>
    public void Start(Queue<Transaction> relay)
    {
        (Exists, _run, _runsIn) = (true, relay, mysqld.Life);
        Apply(relay);
    }

    /// <summary>STOP and RESET REPLICA ALL. False: a commit still waits, so it is only stopping.</summary>
    public bool Remove()
    {
        _run = null;
        Exists &= _committing > 0 || world.Mutation.Effects.ReusesLinkChannel;
        return _committing == 0;
    }

    /// <summary>The first transaction of the source that this server has not committed.</summary>
    public LinkPosition Reached(LinkPosition start)
    {
        var next = (int)start.Offset;
        while (next < Source.Log.Count && mysqld.IsCommitted(At(start, next)))
        {
            next++;
        }

        return start with { Offset = next, Counted = start.Counted + next - start.Offset };
    }

    private Transaction At(LinkPosition start, int offset) => new(
        Source.HasGtids ? SimSource.Uuid : start.Uuid,
        Source.HasGtids ? SimSource.FirstNumber + offset : start.Counted + offset - start.Offset + 1, Source.Log[offset].Row, ServerId)
    { OriginalCommit = Source.Log[offset].At };

    private void Apply(Queue<Transaction> relay) => world.After(world.Random.Next(1_000, 20_000), () =>
    {
        if (relay != _run || !Runs)
        {
            return;
        }

        while (_committing < Workers && !mysqld.Node.Frozen(SimProcess.Mysqld) && relay.TryDequeue(out var transaction))
        {
            if (!mysqld.IsCommitted(transaction))
            {
                _committing++;
                mysqld.Submit(transaction with { ServerId = ServerId }, _ => _committing--);
            }
        }

        Apply(relay);
    });

    private void Pull(object run, LinkPosition start, int next) => world.After(world.Random.Next(1_000, 20_000), () =>
    {
        if (run != _run || !Runs)
        {
            return;
        }

        while (next < Source.Log.Count && _committing < Workers && Source.IsReachable && !mysqld.Node.Frozen(SimProcess.Mysqld))
        {
            var transaction = At(start, next++);
            if (!mysqld.IsCommitted(transaction))
            {
                world.Link!.Checkers.Applying(mysqld, transaction, isFiltered: _filtersIn == mysqld.Life);
                _committing++;
                mysqld.Submit(transaction, _ => _committing--);
            }
        }

        Pull(run, start, next);
    });
}
