using System.Collections.Immutable;
using MySqlHa.Backups;
using MySqlHa.Model;
using Xunit;

namespace MySqlHa.Tests.Units.Backups.Restoring;

/// <summary>
/// Random histories with leader changes, late objects, accepted data loss and missing objects. Every restore point is requested. A plan
/// must restore exactly the transactions that the cluster held then; a refusal must suggest points that can be restored.
/// </summary>
public sealed class RestoreHistoryTests
{
    private readonly Dictionary<string, GtidSet> _held = []; // the GTID set after each transaction, on its last leader

    [Fact]
    public async Task Every_point_is_planned_exactly_or_refused_with_restorable_alternatives()
    {
        var (planned, refused) = (0, 0);
        for (var seed = 0; seed < 300; seed++)
        {
            _held.Clear();
            var history = Make(new Random(seed));
            foreach (var (gtid, held) in _held)
            {
                try
                {
                    Check(history, await history.PlanAsync(gtid), held, $"seed {seed}, {gtid}");
                    planned++;
                }
                catch (RestoreRefusedException e)
                {
                    refused++;
                    foreach (var near in new[] { e.Earlier, e.Later }.OfType<LoggedTransaction>())
                    {
                        Check(
                            history, await history.PlanAsync(near.Gtid), _held[near.Gtid], $"seed {seed}, {gtid}, and instead {near.Gtid}");
                    }
                }
            }
        }

        Assert.True(planned > 1000 && refused > 500, $"{planned} were planned and {refused} refused: too few to show anything");
    }

    private History Make(Random random)
    {
        var (history, epoch) = (new History(), 1L);
        _ = history.Copy();
        for (var step = 0; step < 12; step++)
        {
            switch (random.Next(6))
            {
                case 0:
                    _ = history.Copy(random.Next(4) == 0 ? [0] : []);
                    break;
                case 1 when history.CommitLarge(epoch, random.Next(2, 4)) is [.., var end]:
                    RecordHeld(history, end, history.Held.Minus(end.Head.Holds));
                    break;
                case 2:
                    epoch++;
                    break;
                case 3 when history.Log is [.., var last]:
                    // The next leader either missed the last object and archives its transactions again, or lacks them.
                    epoch++;
                    var (again, before) = (random.Next(2) == 0, history.Held.Minus(last.Head.Holds));
                    var transactions = again ? history.TransactionsOf(last) : [];
                    history.Held = again ? before : history.Held;
                    var undone = again ? GtidSet.Empty : last.Head.Holds;
                    RecordHeld(history, history.Add(epoch, [.. transactions, history.Next(epoch)], undone), before);
                    break;
                default:
                    var held = history.Held;
                    RecordHeld(history, history.Commit(epoch, random.Next(4)), held);
                    break;
            }
        }

        foreach (var lost in history.Log.Where(_ => random.Next(12) == 0).ToList())
        {
            history.Delete(lost);
        }

        return history;
    }

    private void RecordHeld(History history, ArchivedObject archived, GtidSet held)
    {
        foreach (var one in history.TransactionsOf(archived))
        {
            _held[one.Gtid] = held = held.Union(GtidSet.Of(one.Source, one.Number));
        }
    }

    private static void Check(History history, RestorePlan plan, GtidSet held, string what)
    {
        Assert.True(plan.Transactions.Equals(held), $"{what}: {plan.Transactions} was planned, but the cluster held {held}");
        var replayed = plan.Log.Aggregate(GtidSet.Empty, (set, o) => set.Union(o.Head.Holds)).Common(plan.Transactions);
        Assert.True(
            plan.Copy.Copy.Transactions.Union(replayed).Equals(held),
            $"{what}: the copy and {plan.Log.Length} objects yield a different set");
        Assert.True(plan.Copy.MissingParts.IsEmpty && plan.Log.All(history.Log.Contains), $"{what}: a missing object is used");
        foreach (var (last, index) in plan.Log.Select((o, i) => (o, i)).Where(o => o.o.Head.PartAt > 0))
        {
            Assert.True(index > 0 && plan.Log[index - 1].Head.Part == last.Head.Part, $"{what}: {last.Name} lacks its beginning");
        }
    }
}
