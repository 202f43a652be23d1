namespace MySqlHa.Tests.Simulator;

/// <summary>Runs one seed's faults with clients of a session proxy, and with faults that concern only them.</summary>
internal static class SessionRun
{
    public static World Run(int seed, bool verbose = false)
    {
        var world = new World(seed, verbose: verbose);
        RandomRun.RunFaults(world, () => Disturb(world, SimProxy.Start(world, sessions: 4, busy: true)));
        RandomRun.Settle(world);
        return world;
    }

    private static void Disturb(World world, SimProxy proxy) => world.After(world.Random.Next(3_000_000), () =>
    {
        if (world.Healed)
        {
            return;
        }

        switch (world.Random.Next(3))
        {
            case 0:
                world.Fault(null, "connections reset", "a connection of the proxy is reset");
                proxy.Sessions[world.Random.Next(proxy.Sessions.Count)].Connection?.Reset = true;
                break;
            case 1:
                var node = world.Nodes[world.Random.Next(world.Nodes.Count)];
                world.Fault(node, "kept logs deleted", "the kept logs are deleted");
                node.Mysqld.Connections.DeleteLogs();
                break;
            default:
                world.Fault(null, "notices delayed", "the proxy hears no agent for a while");
                proxy.DeafUntil = world.Now + TimeSpan.FromSeconds(3 * world.Random.NextDouble());
                break;
        }

        Disturb(world, proxy);
    });
}
