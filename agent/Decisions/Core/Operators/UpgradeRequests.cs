using System.Collections.Immutable;
using MySqlHa.Failover;
using MySqlHa.Model;

namespace MySqlHa.Core;

/// <summary>Requests that check, start, finish or undo an upgrade of MySQL.</summary>
internal static class UpgradeRequests
{
    /// <summary>The answer, and the command after which it is due; without a command it is due at once.</summary>
    public static (OperatorAnswer Answer, SetUpgrade? Command) Handle(
        UpgradeRequest request, ControllerInput input)
    {
        var open = input.State.Upgrade is { } last && last.IsOpen() ? last : null;
        if (request.Action is UpgradeAction.Check or UpgradeAction.Start)
        {
            return open is null ? Begin(request, input) : Repeat(request, open);
        }

        if (open is null)
        {
            return Refused(
                "no upgrade is under way; begin one with 'mysqlha upgrade --mysqld PATH'");
        }

        return request.Action == UpgradeAction.Finish ? Finish(open) : GoBack(request, input, open);
    }

    private static (OperatorAnswer, SetUpgrade?) Continues =>
        (OperatorRequestHandler.Done(RequestCodes.UpgradeContinues, "it is under way"), null);

    private static (OperatorAnswer, SetUpgrade?) Repeat(UpgradeRequest request, UpgradeRecord open)
    {
        var onlyChecks = request.Action == UpgradeAction.Check;
        var isSame = open.To.Path == request.Mysqld && open.OnlyChecks == onlyChecks;
        return isSame && open.Phase != UpgradePhase.Returning
            ? Continues
            : Refused(
                $"another request for {open.To.Path} is under way; 'mysqlha upgrade' shows it,"
                    + " and --back ends it");
    }

    private static (OperatorAnswer, SetUpgrade?) Finish(UpgradeRecord open) => open.Phase switch
    {
        UpgradePhase.Finishing => Continues,
        UpgradePhase.Checking => Refused("the check has not ended; wait for it"),
        _ => Ask(
            open with { Phase = UpgradePhase.Finishing },
            $"all nodes change to MySQL {open.To.Version}, with no way back"),
    };

    private static (OperatorAnswer, SetUpgrade?) GoBack(
        UpgradeRequest request, ControllerInput input, UpgradeRecord open)
    {
        if (request.Action == UpgradeAction.Back && open.Phase == UpgradePhase.Returning)
        {
            return Continues;
        }

        if (open.Phase == UpgradePhase.Checking)
        {
            var cancelled = open with
            {
                Phase = UpgradePhase.Refused,
                Obstacles = ["an operator cancelled the check"],
            };
            return Ask(cancelled, "the check is cancelled");
        }

        if (UpgradePolicy.WhyNoWayBack(input, open) is { } gone)
        {
            return Refused(gone);
        }

        return Ask(
            open with { Phase = UpgradePhase.Returning },
            $"all nodes return to MySQL {open.From.Version}");
    }

    private static (OperatorAnswer, SetUpgrade?) Begin(
        UpgradeRequest request, ControllerInput input)
    {
        ImmutableArray<Reason> against = [.. Refusals(request, input)];
        if (!against.IsEmpty)
        {
            return (OperatorRequestHandler.Refused(against), null);
        }

        var leader = input.Reports[input.State.Current!.Leader];
        var rehearser = input.State.Members.Keys.Select(m => input.Reports[m])
            .OrderBy(r => MysqlVersions.Of(r.Status!.Version))
            .ThenBy(r => r.Node == leader.Node)
            .ThenBy(r => r.Defect is not null)
            .ThenBy(r => r.Status!.LagSeconds > 5)
            .First();
        var begun = new UpgradeRecord
        {
            Revision = input.State.Upgrade?.Revision ?? 0,
            At = input.WallClock,
            Asked = 0,
            Phase = UpgradePhase.Checking,
            From = new ProgramOrder(0, leader.Program?.Path, leader.Status!.Version),
            To = new ProgramOrder(0, request.Mysqld, ""),
            OnlyChecks = request.Action == UpgradeAction.Check,
            Rehearser = request.NoRehearsal ? null : rehearser.Node,
            Orders = input.State.Upgrade?.Orders
                ?? ImmutableSortedDictionary<NodeId, ProgramOrder>.Empty,
        };
        return Ask(begun, $"the nodes check {request.Mysqld}");
    }

    private static IEnumerable<Reason> Refusals(UpgradeRequest request, ControllerInput input)
    {
        if (!UpgradeRequest.IsPath(request.Mysqld))
        {
            yield return new Reason(
                RequestCodes.Upgrade, $"'{request.Mysqld}' is no program; name {UpgradeRequest.Paths}");
        }

        if (input.State.Current is not { Closed: false })
        {
            yield return new Reason(ReasonCodes.NoLeader, "there is no leader; try again when there is one");
        }

        var away = input.State.Members.Keys
            .Where(m =>
                input.Reports.GetValueOrDefault(m)
                    is not { Mysqld: MysqldState.Running, Status: not null })
            .ToList();
        if (away.Count > 0)
        {
            yield return new Reason(
                ReasonCodes.MysqldDown,
                $"no mysqld is known to run on {string.Join(", ", away.Select(input.State.NameOf))}; start or remove these nodes first");
        }

        if (request.Action != UpgradeAction.Start)
        {
            yield break;
        }

        if (input.State.Rolling is { EndedAt: 0 } rolling)
        {
            yield return new Reason(
                RequestCodes.RollingRestart, $"a rolling {rolling.Verb()} is under way; wait for its end");
        }

        if (input.State.Link is { Phase: not LinkPhase.Ended })
        {
            yield return new Reason(RequestCodes.Link, "a link is active; run 'mysqlha link end' first");
        }

        if (input.Voters.Count == 1 && !request.InterruptWrites)
        {
            yield return new Reason(
                RequestCodes.LeadsAlone,
                "the only voter takes no writes during its upgrade, and keeps no way back;"
                    + " make a backup, and pass --interrupt-writes");
        }
    }

    private static (OperatorAnswer, SetUpgrade?) Ask(UpgradeRecord next, string text) =>
        (OperatorRequestHandler.Done(RequestCodes.Upgrade, text), (next with { Asked = next.Revision + 1, Notes = [] }).Next(text));

    private static (OperatorAnswer, SetUpgrade?) Refused(string why) =>
        (OperatorRequestHandler.Refused(RequestCodes.Upgrade, why), null);
}
