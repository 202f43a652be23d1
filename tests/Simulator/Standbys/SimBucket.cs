using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>All that a primary and its standbys share: the turns, and each cluster's backups.</summary>
internal sealed class SimBucket
{
    private readonly SortedList<long, PrimaryTerm> _turns = [];

    public List<SimRegion> Regions { get; } = [];
    public StandbyCheckers Checkers => field ??= new StandbyCheckers(this);
    public World First => Regions[0].World;
    public PrimaryTerm Newest => _turns.Count > 0 ? _turns.Values[^1] : PrimaryTerm.First(Regions[0].Id);

    /// <summary>When the newest turn last began to name another cluster.</summary>
    public Instant ChangedAt { get; private set; } = Instant.Zero;

    public bool ClientsWrite { get; set; } = true;

    /// <summary>Called with a point's name, which begins with its region's, whenever a step goes on or has ended.</summary>
    public Action<SimNode, string> AtPoint { get; set; } = (_, _) => { };

    /// <summary>Call it before the world's agents start.</summary>
    public static SimBucket Start(World primary)
    {
        var bucket = new SimBucket();
        new SimRegion(bucket, primary).Start();
        return bucket;
    }

    public SimRegion AddStandby(Weights weights)
    {
        var world = new World(First.Random.Next(), weights, First.Mutation, beside: First);
        var region = new SimRegion(this, world) { StandbyOf = Regions[0].Id };
        region.Start();
        region.StartAgents();
        return region;
    }

    public SimRegion RegionOf(string cluster) => Regions.Single(region => region.Id == cluster);

    public bool EverNamed(SimRegion region) => region.Number == 0 || _turns.Values.Any(turn => turn.Primary == region.Id);

    /// <summary>Returns the turn that has this one's number afterwards.</summary>
    public PrimaryTerm Append(PrimaryTerm turn)
    {
        var before = Newest.Primary;
        if (_turns.TryAdd(turn.Number, turn))
        {
            First.Log(null, $"TURN {turn.Number}: {turn.Primary}, generation {turn.Generation}, {turn.Stage} {turn.Next}{turn.Refusal}");
            ChangedAt = Newest.Primary == before ? ChangedAt : First.Now;
        }

        return _turns[turn.Number];
    }

    public PrimaryTerm NewestAfter(PrimaryTerm? known) => known is not null && !_turns.ContainsKey(known.Number + 1) ? known : Newest;

    /// <summary>Runs the action when a step next reaches the point.</summary>
    public void Once(string point, Action<SimNode> action) => AtPoint = (node, reached) =>
    {
        if (reached == point)
        {
            AtPoint = (_, _) => { };
            action(node);
        }
    };
}
