using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>Clients that block the applier or a leader's demotion.</summary>
internal static partial class SimEffects
{
    private static readonly TimeSpan LoginTimeout = TimeSpan.FromSeconds(10); // as in MysqlDriver
    private static readonly ClientSession Reader = new(17, "app@10.9.9.9", "idle, with locks or a transaction", 60_000);

    private static EffectResult Clients(World world, SimNode node, Effect effect)
    {
        var mysqld = node.Mysqld;
        switch (effect)
        {
            case FreeApplier free:
                var holds = mysqld.ReaderHolds && !mysqld.Executed.Contains(mysqld.Received);
                if (holds && free.Ends)
                {
                    mysqld.EndReaders();
                }

                return free.Returns(new ApplierBlockers(holds ? [Reader] : []));
            case ProbeClients look:
                var statement = Statement(world, node);
                if (statement is not null && look.Ends && look.Grace.WaitsFor(statement))
                {
                    mysqld.EndStatement();
                    mysqld.AccountGate.Interrupt();
                }

                return look.Returns(new ClientsFound(statement is null ? [] : [statement]));
            default:
                mysqld.StartApplier();
                return Good(node);
        }
    }

    /// <summary>
    /// An account statement that waits for its acknowledgement delays the agent's own account statements, and sometimes all of its
    /// statements. The server still greets new connections. A demotion has its own deadline.
    /// </summary>
    private static void DoAfterLogins(World world, SimNode node, Effect effect, long life, Action<EffectResult> tell)
    {
        var (mysqld, began) = (node.Mysqld.Life, world.Now);
        var timeout = node.JustAdopted ? LoginTimeout : node.Mysqld.AgentWaits ? TimeSpan.MaxValue : node.Timing.Lease * 2;
        Try();

        void Try()
        {
            if (effect is DemoteServer || !(effect is SetAccess ? node.Mysqld.LoginsWait : node.Mysqld.AgentWaits))
            {
                Do(world, node, effect, life, tell);
            }
            else if (world.Now - began >= timeout)
            {
                tell(Failed("the server did not answer in time"));
            }
            else
            {
                world.After(20_000, () => node.WhenAwake(SimProcess.Mysqld, () => node.WhenAwake(SimProcess.Agent, Again)));
            }
        }

        void Again()
        {
            if (life != node.AgentLife || mysqld != node.Mysqld.Life)
            {
                tell(Failed("the connection to mysqld is lost"));
                return;
            }

            if (effect is ProbeMysqld)
            {
                node.Step(SignOfLifeNoted.Instance);
            }

            Try();
        }
    }

    /// <summary>The long-running client statement, or null if there is none.</summary>
    private static ClientSession? Statement(World world, SimNode node) =>
        (node.Mysqld.StatementSince ?? node.Mysqld.AccountGate.WaitingSince) is { } since && world.Now - since >= node.Timing.LongStatement
            ? new ClientSession(18, "app@10.9.9.9", "UPDATE `orders` SET `n` = ?", (long)(world.Now - since).TotalMilliseconds)
            { KeepsWritable = true }
            : null;

    private static void Demote(World world, SimNode node, DemoteServer demote, Instant began, long life, Action<EffectResult> tell)
    {
        var mysqld = node.Mysqld;
        if (life != mysqld.Life)
        {
            return;
        }

        world.Link?.Cancel(node);
        world.Region?.Cancel(node);
        if (world.Mutation.Effects.DemotesWithLinkChannel || mysqld.Channel.Remove())
        {
            // The variable reads 1 from here on, though the statement returns only when no commit waits any more, and no client writes.
            mysqld.CloseForWrites();
        }

        if (world.Now >= began + node.Timing.LongStatement && !world.Mutation.Effects.WaitsForStatements)
        {
            mysqld.EndStatement();
            mysqld.AccountGate.Interrupt();
        }

        if (world.Mutation.Effects.DemotedByVariable
            || (mysqld.WaitingSessions == 0 && mysqld.StatementSince is null && mysqld.AccountGate.WaitingSince is null))
        {
            if (!world.Mutation.Effects.KeepsXaSessions)
            {
                mysqld.Branches.EndSessions();
            }

            tell(demote.Returns(new DemoteResult(mysqld.Executed, []), Good(node)));
        }
        else if (world.Now >= began + TimeSpan.FromSeconds(2))
        {
            tell(Failed("sessions still wait"));
        }
        else
        {
            world.After(5_000, () => Demote(world, node, demote, began, life, tell));
        }
    }
}
