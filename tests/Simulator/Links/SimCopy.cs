namespace MySqlHa.Tests.Simulator;

/// <summary>One attempt at the first copy. It drops the tables, and writes a snapshot of the source in a few transactions.</summary>
internal sealed class SimCopy
{
    private const int Chunks = 4;
    private readonly World _world;
    private readonly SimMysqld _mysqld;
    private readonly Func<bool> _isWanted;

    public SimCopy(World world, SimMysqld mysqld, Func<bool> isWanted)
    {
        (_world, _mysqld, _isWanted, Offset) = (world, mysqld, isWanted, world.Link!.Source.Log.Count);
        var drop = world.NextContent();
        world.Link.Checkers.Drops.Add(drop);
        Write(drop, chunk: 0);
    }

    /// <summary>The snapshot's place in the source's log.</summary>
    public int Offset { get; }

    /// <summary>Null: it still runs.</summary>
    public bool? Succeeded { get; private set; }

    private void Write(long content, int chunk) => _mysqld.Write(content, agent: true, ok =>
    {
        if (!ok || chunk == Chunks)
        {
            Succeeded = ok;
            return;
        }

        _world.After(_world.Random.Next(20_000, 200_000), () =>
            _mysqld.Node.WhenAwake(SimProcess.Agent, () => _mysqld.Node.WhenAwake(SimProcess.Mysqld, () => Read(chunk))));
    });

    private void Read(int chunk)
    {
        var link = _world.Link!;
        if (_isWanted() && link.Source.Follows is not null)
        {
            _world.Checkers.Fail("NothingLost", "the source follows the cluster, which has dropped the tables for a copy");
        }

        if (!_isWanted() || !link.Source.IsReachable)
        {
            Succeeded = false;
            return;
        }

        var content = _world.NextContent();
        link.Checkers.Chunks[content] = [.. link.Source.Log.Take(Offset).Where((_, i) => i % Chunks == chunk).Select(e => e.Row)];
        Write(content, chunk + 1);
    }
}
