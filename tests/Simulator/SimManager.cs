namespace MySqlHa.Tests.Simulator;

/// <summary>
/// A transaction manager that prepares XA transactions on any node that accepts them, and retries the commit or rollback on random nodes
/// until one confirms it. Also simulates a reporting job that makes read-only servers write errant transactions.
/// </summary>
internal sealed class SimManager(World world)
{
    private const int MaxTries = 60;

    public void Start()
    {
        if (world.Weights.Xa > 0)
        {
            Begin();
        }

        if (world.Weights.Errants > 0)
        {
            Report();
        }
    }

    private void Begin() => Repeat(world.Weights.Xa, Begin, node =>
    {
        var row = world.NextContent();
        var branch = $"x{row}";
        if (node.Mysqld.Branches.Begin(branch, row))
        {
            world.After(world.Random.Next(100, 20_000),
                () => node.WhenAwake(SimProcess.Mysqld, () => node.Mysqld.Branches.Prepare(branch, ok =>
                {
                    if (ok)
                    {
                        world.Tally.Count("XA transactions prepared");
                        world.Checkers.Prepared(node, branch, row);
                        End(branch, commit: world.Random.Next(3) > 0, tries: 0);
                    }
                })));
        }
    });

    private void Report() => Repeat(world.Weights.Errants, Report, node => node.Mysqld.Analyze(_ => { }));

    private void End(string branch, bool commit, int tries) => world.After(world.Random.Next(1_000, 300_000), () =>
    {
        var node = world.Nodes[world.Random.Next(world.Nodes.Count)];
        node.WhenAwake(SimProcess.Mysqld, () =>
        {
            world.Checkers.AskedToEnd(branch);
            var follows = node.Mysqld.ReadOnly;
            node.Mysqld.Branches.End(branch, commit, ok =>
            {
                if (ok)
                {
                    world.Tally.Count(follows ? "XA transactions ended on followers" : "XA transactions ended on leaders");
                    world.Checkers.Ended(node, branch, commit);
                }
                else if (tries < MaxTries)
                {
                    End(branch, commit, tries + 1);
                }
            });
        });
    });

    private void Repeat(double weight, Action again, Action<SimNode> what) =>
        world.After((int)(world.Random.Next(100_000, 600_000) / weight), () =>
        {
            if (!world.Healed)
            {
                var node = world.Nodes[world.Random.Next(world.Nodes.Count)];
                node.WhenAwake(SimProcess.Mysqld, () => what(node));
                again();
            }
        });
}
