using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>The server outside of the cluster, with its clients. Its binary log and its locked accounts survive a crash.</summary>
internal sealed class SimSource(World world, bool hasGtids)
{
    public const string Uuid = "50000000-0000-0000-0000-000000000005";
    public static readonly LinkSource Address = new("source", 3306, "10.9.9.1", Uuid, null);

    /// <summary>The number of the first entry of <see cref="Log"/>. The cluster never gets earlier ones.</summary>
    public const int FirstNumber = 7000;

    private Instant _upAt = Instant.Zero;
    private bool _hasSessions;

    public bool HasGtids => hasGtids;
    public bool IsUp => world.Now >= _upAt;

    /// <summary>Its clients write, and no node can connect.</summary>
    public bool IsCutOff { get; set; }
    public bool IsReachable => IsUp && !IsCutOff;
    public bool IsIdle { get; set; }
    public bool IsLocked { get; private set; }
    public bool RunsEvents { get; set; } = true;

    /// <summary>A locked account keeps its sessions.</summary>
    public bool TakesWrites => !IsLocked || _hasSessions;

    /// <summary>The connection that holds the named lock. Earlier holders were killed.</summary>
    public object? LockHolder { get; set; }

    /// <summary>Row 0 is a statement about accounts, which the channel's filter drops.</summary>
    public List<(long Row, Instant At)> Log { get; } = [];

    /// <summary>The way back: the node that it follows, and what it has from there.</summary>
    public SimNode? Follows { get; set; }
    public GtidSet Replicated { get; private set; } = GtidSet.Empty;
    public HashSet<long> ReplicatedRows { get; } = [];

    /// <summary>How long the next statement of an agent is on its way.</summary>
    public TimeSpan NextDelay { get; set; }

    public TimeSpan TakeDelay()
    {
        (var delay, NextDelay) = (NextDelay, TimeSpan.Zero);
        return delay;
    }

    public void Start() => world.After(world.Random.Next(10_000, 120_000), () =>
    {
        if (IsUp && TakesWrites && !IsIdle)
        {
            _hasSessions = true;
            Log.Add((world.NextContent(), world.Now));
        }

        if (IsReachable && Follows is { Mysqld: { Running: true, Offline: false } mysqld } && !Follows.Frozen(SimProcess.Mysqld))
        {
            Replicated = Replicated.Union(mysqld.Executed);
            ReplicatedRows.UnionWith(mysqld.Rows);
        }

        Start();
    });

    public void SetLocked(bool locked)
    {
        IsLocked = locked;
        Log.Add((0, world.Now));
    }

    public void KillSessions() => _hasSessions = false;

    public void Crash()
    {
        world.Fault(null, "sources killed", "the source is killed");
        (_upAt, _hasSessions, LockHolder) = (world.Now + TimeSpan.FromMilliseconds(world.Random.Next(100, 3000)), false, null);
    }
}
