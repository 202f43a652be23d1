using MySqlHa.Core;
using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>What a run with a link adds to its world: the source, the steps of the leaders, and the checkers.</summary>
internal sealed class SimLink(World world, bool hasGtids)
{
    private readonly Dictionary<SimNode, SimTenure> _tenures = [];

    public SimSource Source { get; } = new(world, hasGtids);
    public LinkCheckers Checkers => field ??= new LinkCheckers(world, Source);

    /// <summary>Called with a point's name whenever a step sends a statement or its result.</summary>
    public Action<SimNode, string> AtPoint { get; set; } = (_, _) => { };

    public static SimLink Start(World world, bool hasGtids)
    {
        world.Link = new SimLink(world, hasGtids);
        world.Link.Source.Start();
        return world.Link;
    }

    public void Run(SimNode node, RunLinkStep step)
    {
        if (_tenures.GetValueOrDefault(node) is not { IsOver: false } tenure || tenure.Epoch != step.Epoch)
        {
            Cancel(node);
            _tenures[node] = tenure = new SimTenure(world, node, step.Epoch);
        }

        new SimLinkStep(world, node, tenure, step).Begin();
    }

    public void Cancel(SimNode node) => _tenures.GetValueOrDefault(node)?.IsCancelled = true;

    /// <summary>What a leader's agent remembers between steps.</summary>
    internal sealed class SimTenure(World world, SimNode node, long epoch)
    {
        private readonly (long Agent, long Mysqld) _lives = (node.AgentLife, node.Mysqld.Life);

        public long Epoch => epoch;
        public bool IsCancelled { get; set; }
        public bool IsOver => IsCancelled || _lives != (node.AgentLife, node.Mysqld.Life);
        public (long Revision, SimCopy Run)? Copy { get; set; }

        /// <summary>The uuid of the position for which it may create the channel, and of the one for which it has.</summary>
        public string? Prepared { get; set; }
        public string? Started { get; set; }

        public LinkPosition NewPosition(long offset) => new("binlog", offset, $"a0000000-0000-0000-0000-{world.NextContent():x12}", 0);
    }
}
