using MySqlHa.Core;
using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>A server's data replaced by another one's.</summary>
internal static partial class SimEffects
{
    /// <summary>Starts the clone, and returns the life number of the donor's mysqld; null: the donor is out of reach.</summary>
    private static long? BeginClone(World world, SimNode node, ReseedServer reseed)
    {
        var donor = world.Node(reseed.Donor.Id);
        if (node.Mysqld.Running)
        {
            world.Checkers.Reseeding(node, donor, reseed.Extra);
            node.Mysqld.BeginClone();
        }

        var isReached = donor.Mysqld.Running && world.Network.DataFlows(donor, node);
        return isReached ? donor.Mysqld.Life : null;
    }

    /// <summary>Finishes a clone after the copy. CLONE first waits for each commit that is then in progress on the donor.</summary>
    private static void Reseed(World world, SimNode node, ReseedServer reseed, long life, long? donorsLife, Action<EffectResult> tell)
    {
        if (!node.Mysqld.HalfMade)
        {
            tell(Failed("mysqld does not run"));
            return;
        }

        var (donor, recipientsLife) = (world.Node(reseed.Donor.Id), node.Mysqld.Life);
        var isAlike = donor.Mysqld.Clone == node.Mysqld.Clone
            && MysqlVersions.CompareSeries(donor.Mysqld.Version, node.Mysqld.Version) == 0;
        if (donorsLife is null || (donor.Mysqld.Running && !isAlike))
        {
            node.Mysqld.KeepData();
            node.Mysqld.Die();
            tell(Failed("MySQL refuses the clone"));
            return;
        }

        var underWay = world.Mutation.Effects.ClonesBesideWaiting ? () => false : donor.Mysqld.CommitsUnderWay();
        Wait();

        void Wait()
        {
            if (life != node.AgentLife)
            {
                return; // the next agent ends it
            }

            if (!node.Mysqld.Running || node.Mysqld.Life != recipientsLife)
            {
                GiveUp(node, reseed, "mysqld ended while it was cloned", tell);
            }
            else if (!donor.Mysqld.Running || donor.Mysqld.Life != donorsLife || !world.Network.DataFlows(donor, node))
            {
                GiveUp(node, reseed, "the donor is gone", tell);
            }
            else if (underWay())
            {
                world.After(20_000, () => node.WhenAwake(SimProcess.Agent, Wait));
            }
            else
            {
                node.Mysqld.CloneFrom(donor.Mysqld);
                node.Mysqld.Die();
                var archived = reseed.Extra.IsEmpty ? null
                    : new ArchivedTail(node.Id, reseed.Extra, $"archive/{world.NextContent()}", DateTimeOffset.UnixEpoch);
                tell(reseed.Returns(new CloneResult(archived)));
            }
        }
    }

    /// <summary>The core learns of this end of mysqld by the result of the clone.</summary>
    private static void Abandon(SimNode node)
    {
        if (node.Mysqld is { Running: true, HalfMade: true })
        {
            node.Mysqld.Die();
        }
    }

    /// <summary>CLONE had dropped the old data before it failed.</summary>
    private static void GiveUp(SimNode node, ReseedServer reseed, string why, Action<EffectResult> tell)
    {
        node.Mysqld.DropData();
        tell(reseed.Returns(new CloneResult(null, DataLost: true), Failed(why)));
    }
}
