using MySqlHa.Core;
using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>The copies that a standby's nodes have restored beside their data. They survive any crash.</summary>
internal sealed class SimStagedCopies(SimRegion region)
{
    private readonly Dictionary<SimNode, StagedCopy> _staged = [];
    private readonly List<GtidSet> _installed = [];
    private int _leading = -1;

    public int Installed => _installed.Count;

    private World World => region.World;

    public StagedCopy Stage(SimNode node, ArchivePosition position) =>
        _staged[node] = new StagedCopy(node.Id, GtidSet.Of($"c0000000-0000-0000-0000-{World.NextContent():x12}", 1), position);

    /// <summary>Returns whether this leader has a newer copy than the one before, and may therefore lack rows of that.</summary>
    public bool NoteLeader(SimNode leader)
    {
        var before = _leading;
        _leading = _installed.FindLastIndex(leader.Mysqld.Executed.Contains);
        return _leading > before;
    }

    public void Install(SimNode node, InstallCopy install)
    {
        var life = node.AgentLife;
        void Then(string point, Action action) => World.After(World.Random.Next(1_000, 50_000), () => node.WhenAwake(SimProcess.Agent, () =>
        {
            region.Reach(node, $"Install: {point}");
            if (life == node.AgentLife)
            {
                action();
            }
        }));

        Then("begun", () =>
        {
            Exchange(node, install.Mark);
            var failure = node.Mysqld.Executed.Contains(install.Mark) ? null : new Reason("failed", "the copy is gone");
            Then("exchanged", () => node.Step(new EffectDone(install.Id, new EffectResult { Failure = failure })));
        });
    }

    private void Exchange(SimNode node, GtidSet mark)
    {
        node.Mysqld.Die();
        if (_staged.GetValueOrDefault(node) is not { } copy || !copy.Mark.Equals(mark))
        {
            return;
        }

        // The old data is given up on purpose, and the primary's backups have the new data.
        var transactions = copy.Position.Transactions.Union(mark);
        World.Checkers.Archived(transactions.Union(node.Mysqld.Executed).Union(node.Mysqld.Logged));
        node.Mysqld.Install(transactions, region.Bucket.Checkers.RowsOf(transactions));
        _installed.Add(mark);
        _ = _staged.Remove(node);
    }
}
