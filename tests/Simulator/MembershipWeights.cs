namespace MySqlHa.Tests.Simulator;

/// <summary>How often each membership change occurs during a seed's faults.</summary>
internal sealed record MembershipWeights
{
    /// <summary>Nodes that join the cluster after it was founded.</summary>
    public required int Newcomers { get; init; }

    /// <summary>Mean seconds between operator requests.</summary>
    public required double RequestEvery { get; init; }
    public required double Voters { get; init; }
    public required double Remove { get; init; }

    /// <summary>Machines are destroyed and replaced. Never combined with power losses: two lost disks exceed the guarantee.</summary>
    public required double Replace { get; init; }

    /// <summary>The probability that a leaving node's agent freezes while its receiver keeps running, and the leader then dies.</summary>
    public required double Ambush { get; init; }

    /// <summary>Only one follower receives for a while; then it and the leader die together.</summary>
    public required double LoneAcker { get; init; }

    /// <summary>Operators choose which nodes vote, and add new nodes that have no peers.</summary>
    public double Votes { get; init; }

    /// <summary>Draws mostly faults that hit membership changes, because they expose mutants of these rules soonest.</summary>
    public static (Weights, MembershipWeights) DrawEager(int seed)
    {
        var (weights, membership) = Draw(seed);
        return (
            weights with
            {
                Nodes = 3,
                Writers = 3,
                FaultEvery = 4,
                HostCrash = 0,
                PowerOff = 0,
                Freeze = 0,
                Reinit = 0,
                Loss = 0,
                EffectFailure = 0,
                Partition = 0,
                ControlCut = 0,
                OneWayCut = 0,
                DataCut = 0,
                AgentCrash = 0,
                MysqldKill = 1,
                Routine = RoutineWeights.None,
            },
            membership with { Newcomers = 3, RequestEvery = 1, Voters = 1, Remove = 1, Replace = 0, Ambush = 1, LoneAcker = 1.5 });
    }

    public static (Weights, MembershipWeights) Draw(int seed)
    {
        var random = new Random(seed ^ 0x4d454d42);
        var replaces = random.Next(3) == 0;
        var calm = random.Next(3) == 0;
        var weights = Weights.Draw(seed) with
        {
            Nodes = random.Next(4) == 0 ? 5 : 3,
            Duration = TimeSpan.FromSeconds(14 + (10 * random.NextDouble())),
        };
        if (calm)
        {
            weights = weights with
            {
                FaultEvery = 3,
                HostCrash = 0,
                PowerOff = 0,
                Freeze = 0,
                Partition = 0.5,
                ControlCut = 0,
                OneWayCut = 0,
                Reinit = 0,
                EffectFailure = 0,
                Loss = 0,
            };
        }

        if (replaces)
        {
            // An orderly reboot leaves the same doubt about acknowledgements as a power failure.
            weights = weights with { HostCrash = 0, PowerOff = 0, Reinit = 0, Routine = weights.Routine with { Reboots = 0 } };
        }

        return (weights, new MembershipWeights
        {
            Newcomers = random.Next(0, 4),
            RequestEvery = 0.7 + (3 * random.NextDouble()),
            Voters = random.Next(4) == 0 ? 0 : 1,
            Remove = random.Next(3) == 0 ? 0 : 1,
            Replace = replaces ? 1 : 0,
            Ambush = random.Next(2) == 0 ? 0 : 0.5,
            LoneAcker = random.Next(2) == 0 ? 0 : 0.7,
            Votes = random.Next(2) == 0 ? 0 : 1.5,
        });
    }
}
