using MySqlHa.Failover;
using MySqlHa.Model;

namespace MySqlHa.Core;

/// <summary>Refuses a requested failover that cannot be carried out.</summary>
internal static class FailoverRequests
{
    public static Reason? Refusal(ControllerInput input, FailoverRequest request)
    {
        if (request.To is not { } to)
        {
            return request.AcceptDataLoss
                ? new Reason(
                    RequestCodes.NoTarget,
                    "data loss can be accepted only for a named node: name the node that should lead")
                : null;
        }

        var name = input.State.Members.GetValueOrDefault(to)?.Name ?? to.Short;
        var report = input.Reports.GetValueOrDefault(to);
        if (!input.Voters.Contains(to))
        {
            return new Reason(
                ReasonCodes.NotAVoter, $"{name} is not a voter of this cluster; choose a voter");
        }

        return (request.AcceptDataLoss, report) switch
        {
            (true, null) =>
                new Reason(ReasonCodes.NotHeard, $"{name} is not heard; start it, or choose another node"),
            (true, { CannotStart: true }) =>
                new Reason(
                    ReasonCodes.MysqldDown, $"the mysqld of {name} does not start; choose another node"),
            (false, { Defect: { Differs: true } defect }) => new Reason(
                ReasonCodes.DiffersFromLeader,
                $"data would be lost if {name} led ({defect.What}); choose another node,"
                    + " or add --accept-data-loss"),
            _ => null,
        };
    }
}
