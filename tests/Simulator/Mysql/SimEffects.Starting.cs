using MySqlHa.Core;
using MySqlHa.Failover;

namespace MySqlHa.Tests.Simulator;

/// <summary>Initialisation of the data directory, and the start of mysqld.</summary>
internal static partial class SimEffects
{
    private static bool NeedsServer(Effect effect) =>
        effect is not (InitialiseData or DiscardData or CloseData or StartMysqld or RewindBinlog or ReadOwnLog
            or PurgeLogs { Stopped: true });

    private static EffectResult Start(SimNode node, StartMysqld start, long life)
    {
        if (!node.Mysqld.Running)
        {
            if (!node.Mysqld.Take(start.Settings.Values))
            {
                return start.Returns(new StartResult(EndedByItself: true), Failed("mysqld ended before it answered: a setting is bad"));
            }

            if (node.Mysqld.Flushes?.Recover() == false)
            {
                return Failed("the power has failed");
            }

            node.Mysqld.Start();
            node.Mysqld.TakeLock(life);
        }

        return Good(node);
    }

    /// <summary>The agent removes empty folders when the recovery is over. It may end before that, while mysqld lives on.</summary>
    private static void RemoveFolders(World world, SimNode node, EffectResult started, long life, Action<EffectResult> tell)
    {
        if (!started.Ok || node.Mysqld.LeftFolders.Count == 0 || world.Mutation.Effects.KeepsFoldersAfterStart)
        {
            tell(started);
            return;
        }

        var mysqld = node.Mysqld.Life;
        world.After(world.Random.Next(100_000, 1_000_000), () => node.WhenAwake(SimProcess.Agent, () =>
        {
            if (life == node.AgentLife && mysqld == node.Mysqld.Life)
            {
                node.Mysqld.LeftFolders.Clear();
            }

            tell(mysqld == node.Mysqld.Life ? started : Failed("mysqld ended right after its start"));
        }));
    }

    /// <summary>The first status of an adopted mysqld shows whether it is still as its start left it.</summary>
    private static EffectResult Probe(World world, SimNode node, long life)
    {
        node.Mysqld.UnnoticedSemiSyncOff = false;
        var result = Good(node);
        if (life == node.AgentLife && node.JustAdopted)
        {
            node.JustAdopted = false;
            if (result.Status is { Writable: false, OfflineMode: true, ApplierRunning: false }
                && !world.Mutation.Effects.KeepsFoldersAfterAdoption)
            {
                node.Mysqld.LeftFolders.Clear();
            }
        }

        return result;
    }

    private static EffectResult Initialise(SimMysqld mysqld, InitialiseData initialise)
    {
        if (mysqld.HasData)
        {
            return new EffectResult();
        }

        if (initialise.Adopt != (mysqld.RowToAdopt != 0))
        {
            return Failed(initialise.Adopt ? "there is no data to take over" : "data that no agent made is left alone");
        }

        if (initialise.Adopt)
        {
            mysqld.Adopt();
        }
        else
        {
            mysqld.Initialise();
        }

        mysqld.SetAccess(initialise.Members, []);
        return new EffectResult();
    }

    /// <summary>Maintenance effects on a running server.</summary>
    private static EffectResult Maintain(SimNode node, Effect effect)
    {
        if (effect is FindDiskConsumers find)
        {
            return find.Returns(node.Space!.Use());
        }

        if (effect is EndClients end)
        {
            node.Space!.End(end.Remedy);
        }

        if (effect is PurgeLogs { Stopped: true })
        {
            node.Space?.UseReserve(); // logs take no room in the model
            return new EffectResult();
        }

        if (effect is PurgeLogs purge)
        {
            return purge.Returns(new PurgeResult(node.Mysqld.PurgeLogs(purge.Had.Union(purge.IfScarce))));
        }

        if (effect is RequireAcks require)
        {
            node.Mysqld.BecomeSource(require.Count);
        }

        return Good(node);
    }
}
