namespace MySqlHa.Tests.Simulator;

/// <summary>Administrators who send DDL and account statements, and reboot hosts, all through a run of random faults.</summary>
internal sealed class RoutinePlan(World world)
{
    private readonly Random _random = new(world.Weights.Routine.Seed);
    private readonly Dictionary<SimNode, SimReboot> _reboots = [];

    public void Start()
    {
        Repeat(world.Weights.Routine.Ddl, Define);
        Repeat(world.Weights.Routine.Accounts, ChangeAccount);
        Repeat(world.Weights.Routine.Reboots, Reboot);
    }

    private void Repeat(double rate, Action work)
    {
        if (rate == 0)
        {
            return;
        }

        world.After((int)(_random.Next(200_000, 1_800_000) / rate), () =>
        {
            if (!world.Healed)
            {
                work();
                Repeat(rate, work);
            }
        });
    }

    /// <summary>Uses few schema names, so that undone statements are repeated.</summary>
    private void Define() => Send("DDL statements", (mysqld, content, told) =>
    {
        var name = $"s{_random.Next(2)}";
        Ddl ddl = _random.Next(16) == 0
            ? new Ddl.AlterTable(_random.Next(10_000, 1_500_000))
            : new Ddl.Schema(name, Creates: !mysqld.Schemas.Contains(name));
        mysqld.Define(content, ddl, told);
    });

    private void ChangeAccount() =>
        Send("account statements", (mysqld, content, told) => mysqld.ChangeAccount(content, blocksAgent: _random.Next(2) == 0, told));

    private void Send(string kind, Action<SimMysqld, long, Action<bool>> statement)
    {
        if (Leader() is not { } node || node.Frozen(SimProcess.Mysqld))
        {
            return;
        }

        var (content, epoch) = (world.NextContent(), world.Checkers.EpochOf(node));
        statement(node.Mysqld, content, ok =>
        {
            if (ok)
            {
                world.Tally.Count(kind);
                world.Checkers.Acknowledged(node, content, epoch);
            }
        });
    }

    private void Reboot()
    {
        var node = (_random.Next(2) == 0 ? Leader() : null) ?? world.Nodes[_random.Next(world.Nodes.Count)];
        if (node.AgentUp && !node.Frozen(SimProcess.Agent) && _reboots.GetValueOrDefault(node) is null or { IsOver: true })
        {
            _reboots[node] = new SimReboot(world, node, TimeSpan.FromMilliseconds(_random.Next(500, 4000)));
            _reboots[node].Begin();
        }
    }

    private SimNode? Leader() => world.Nodes.FirstOrDefault(n => n.Mysqld is { Running: true, ReadOnly: false });
}
