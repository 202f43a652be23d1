using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>Transactions that a server wrote while another one led.</summary>
internal static partial class SimEffects
{
    private static EffectResult ReadErrants(SimMysqld mysqld, ReadErrants read)
    {
        var wanted = mysqld.Binlog
            .Where(t => read.Errant.Contains(t.Source, t.Number) && !mysqld.Purged.Contains(t.Source, t.Number)).ToList();
        return read.Returns(new ErrantFindings(
            Data: wanted.Where(t => t.Content != 0).Aggregate(GtidSet.Empty, (set, t) => set.Union(t.Gtid)),
            NotFound: wanted.Aggregate(read.Errant, (rest, t) => rest.Minus(t.Gtid)),
            Ends: [.. wanted.Where(t => t.Xa?.Commit is not null)
                .Select(t => new XaEnd(t.Source, t.Number, t.Xa!.Commit!.Value, t.Xa.Branch))]));
    }

    private static void Absorb(SimNode node, CommitErrants order, Action<EffectResult> tell)
    {
        var mysqld = node.Mysqld;
        if (order.AsLeader == mysqld.ReadOnly)
        {
            tell(Failed("it leads no more, or leads by now"));
            return;
        }

        var waits = 1;
        var failed = false;
        foreach (var (source, number) in order.Errant.All.Each().Take(50).Where(t => !mysqld.HasLogged(t.Source, t.Number)).ToList())
        {
            var end = order.Errant.Ends.FirstOrDefault(e => e.Source == source && e.Number == number);
            var step = end is not null && mysqld.Branches.Prepared.ContainsKey(end.Branch) ? new XaStep(end.Branch, end.Commit) : null;
            waits++;
            mysqld.Submit(new Transaction(source, number, 0, node.Number + 1, step), Completed);
        }

        Completed(true);

        void Completed(bool ok)
        {
            failed |= !ok;
            if (--waits == 0)
            {
                tell(failed ? Failed("not acknowledged") : Good(node));
            }
        }
    }
}
