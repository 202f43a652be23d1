using System.Text.Json;
using MySqlHa.Consensus;
using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>Plants <see cref="CoreFaults"/> from outside: it changes a core's state before and after a step, and the output.</summary>
internal sealed class Saboteur(World world, CoreFaults faults)
{
    private readonly StateForger _forger = new(faults);

    public CoreOutput Step(SimNode node, NodeCore core, long wallClock, CoreInput input)
    {
        if (ReferenceEquals(faults, CoreFaults.None))
        {
            return core.Step(node.LocalNow, wallClock, input);
        }

        var context = CoreInsides.Context(core);
        var state = context.State;
        var index = context.AppliedIndex;
        var routes = core.Routes;
        context.BeginStep(node.LocalNow, wallClock);
        SpoilLeases(context);
        SpoilFencing(context, input);
        var output = core.Step(node.LocalNow, wallClock, input);
        context.State = _forger.Forge(context, state, index);
        SpoilRoutes(context, routes);
        return Spoiled(node, context, output);
    }

    private void SpoilLeases(NodeContext context)
    {
        if (faults.GrantsWithoutQuorum && context.IsController)
        {
            foreach (var round in CoreInsides.Rounds(CoreInsides.Grantor(context.Leases)).Keys.ToList())
            {
                context.Leases.Confirmed(new ReadConfirmed(round, context.AppliedIndex));
            }
        }

        if (faults.CountsLeaseFromAnswer)
        {
            var times = CoreInsides.RequestTimes(CoreInsides.Holder(context.Leases));
            foreach (var request in times.Keys.ToList())
            {
                times[request] = context.Now;
            }
        }
    }

    private void SpoilFencing(NodeContext context, CoreInput input)
    {
        var isFoundReadOnly = context.Mysqld.Role == MysqldRole.None && input is EffectDone { Result.Status.Writable: false };
        var isClosed = context.State.Current is { Closed: true } closed && closed.Number == context.Local.Led;
        var releases = (faults.ReleasesUnproven && isFoundReadOnly) || (faults.ReleasesUnfenced && isClosed);
        if (releases && context.Local.Led > context.Local.Released)
        {
            context.KeepLocal(context.Local with { Released = context.Local.Led });
        }

        if (faults.KillsSlowServers && context.Mysqld.View(context.Now) is { Hung: true } or { Unanswered: true })
        {
            _ = context.Steps.Kill(new Reason("mysqld-hangs", "mysqld is slow to answer"));
        }
    }

    private void SpoilRoutes(NodeContext context, ClientRoutes before)
    {
        var routes = context.Routing.Routes;
        if (faults.KeepsLastWriter && routes.Writer is null)
        {
            CoreInsides.SetRoutes(context.Routing, routes with { Writer = before.Writer });
        }

        if (faults.KeepsFirstReaders && !before.Readers.IsEmpty)
        {
            CoreInsides.SetRoutes(context.Routing, routes with { Readers = before.Readers });
        }
    }

    private CoreOutput Spoiled(SimNode node, NodeContext context, CoreOutput output)
    {
        if (faults.ForgetsPromises && output.Local is { } local)
        {
            output = output with { Local = local with { Promise = null } };
        }

        if (faults.DropsSettingsFromSnapshots)
        {
            output = output with
            {
                RaftSaves = [.. output.RaftSaves.Select(WithoutSettings)],
                Frames = [.. output.Frames.Select(frame => frame with { Message = WithoutSettings(frame.Message) })],
            };
        }

        if (faults.CutsTailOfSingleNode && output.Effects.OfType<StartMysqld>().Any())
        {
            CutOwnTail(node, context);
        }

        if (faults.ReopensWithoutTurn && output.Effects.OfType<RunStandbyStep>().FirstOrDefault(TakesTurnBack) is { } step)
        {
            Reopen(node, context, step);
            output = output with { Effects = output.Effects.Remove(step) };
        }

        return output with { Effects = [.. output.Effects.Select(Spoiled)] };
    }

    private Effect Spoiled(Effect effect) => effect switch
    {
        ApplySettings apply when faults.KeepsUnsetValues => apply with { Unset = [] },
        PromoteServer { AcksNeeded: > 1 } promote when faults.NeedsOneAck => promote with { AcksNeeded = 1 },
        _ => effect,
    };

    private void CutOwnTail(SimNode node, NodeContext context)
    {
        if (context.State.Current is not { AcksNeeded: 0, FirstSetUnknown: false } own || own.Number != context.Local.Led)
        {
            return;
        }

        var (tail, _) = node.Mysqld.TailBeyond(keep: own.FirstSet, began: own.FirstSet);
        if (tail.Count > 0)
        {
            world.Checkers.Archived(tail.Aggregate(GtidSet.Empty, (all, one) => all.Union(one.Gtid)));
            world.Checkers.Cutting(node, tail);
            node.Mysqld.Cut(tail);
        }
    }

    private static bool TakesTurnBack(RunStandbyStep step) =>
        step is { Step: StandbyStep.Append, Record.Phase: StandbyPhase.Closing, Turn.Refusal: { } why }
        && why.Contains("did not take over in time", StringComparison.Ordinal);

    private void Reopen(SimNode node, NodeContext context, RunStandbyStep step)
    {
        var seen = context.PrimaryTerms.Seen!;
        var open = step.Record with { Phase = StandbyPhase.Primary, Turn = seen, Revision = step.Record.Revision + 1 };
        if (context.Raft?.Leader is { } controller)
        {
            context.Send(controller, new StandbyProposal(open));
        }

        var life = node.AgentLife;
        var skipped = new EffectDone(step.Id, new EffectResult { Failure = new Reason("planted", "the turn was not written") });
        world.After(1_000, () => node.WhenAwake(SimProcess.Agent, () => node.StepIf(life, skipped)));
    }

    private static RaftOutput WithoutSettings(RaftOutput save) =>
        save.Install is { } snapshot ? save with { Install = WithoutSettings(snapshot) } : save;

    private static PeerMessage WithoutSettings(PeerMessage message) => message is RaftFrame { Message: SnapshotRequest request } frame
        ? frame with { Message = request with { Snapshot = WithoutSettings(request.Snapshot) } }
        : message;

    private static RaftSnapshot WithoutSettings(RaftSnapshot snapshot)
    {
        var json = FailoverJson.Default.ClusterState;
        var state = JsonSerializer.Deserialize(snapshot.Data.Span, json)!;
        return snapshot with { Data = JsonSerializer.SerializeToUtf8Bytes(state with { Settings = ClusterSettings.None }, json) };
    }
}
