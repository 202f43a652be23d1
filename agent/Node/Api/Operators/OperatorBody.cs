using System.Text.Json;
using MySqlHa.Model;
using static MySqlHa.Api.BodyProperty;

namespace MySqlHa.Api;

/// <summary>Reads the body of <c>POST /operator</c>, see <see cref="RequestBody"/>.</summary>
internal static class OperatorBody
{
    private const string Shape = "an object with the properties 'verb' and 'seenEpoch'";

    private static readonly BodyProperty Seen = SeenEpoch with { Needed = true };
    private static readonly BodyProperty Paused = Flag("paused") with { Needed = true };
    private static readonly BodyProperty DryRun = Flag("dryRun");
    private static readonly BodyProperty Force = Flag("force");
    private static readonly BodyProperty NeededMost = Most with { Needed = true };
    private static readonly BodyProperty NeededBy = By with { Needed = true };

    private static readonly BodyProperty NodeOrAll = To with { Name = "node", Allowed = "the 32 hex digits of a node, or null for all" };

    private static readonly BodyProperty MaintenanceTime = ForMilliseconds with
    {
        Fits = value => IsNull(value) || ForMilliseconds.Fits(value),
        Allowed = "a whole number of milliseconds, or null to end the maintenance",
    };

    private static readonly Dictionary<string, BodyProperty[]> Verbs = new()
    {
        ["switchover"] = [Seen, To, .. Grace],
        ["switchover-check"] = [Seen, To],
        ["failover"] = [Seen, To, Flag("acceptDataLoss")],
        ["step-down"] = [Seen, .. Grace],
        ["pause"] = [Seen, Paused],
        ["link"] = [Seen, .. Link],
        ["standby"] = [Seen, .. Standby],
        ["upgrade"] = [Seen, .. Upgrade],
        ["reinit"] = [Seen, Node, WaitMilliseconds, Force],
        ["voters"] = [Seen, Count],
        ["remove"] = [Seen, Node, DryRun],
        ["add"] = [Seen, Host, Port, VotesOrNot],
        ["vote"] = [Seen, Node, Votes],
        ["plan-switchover"] = [Seen, To, At, InMilliseconds, DryRun],
        ["cancel-switchover"] = [Seen],
        ["drill"] = [Seen, DryRun],
        ["config"] = [Seen, Set, Unset, IfVersion, DryRun],
        ["restart"] = [Seen, Node, Flag("interruptWrites"), WaitMilliseconds, Force],
        ["rolling-restart"] = [Seen, Flag("all"), DryRun, .. Grace],
        ["rolling-reboot"] = [Seen, .. Reboot],
        ["stop-rolling-restart"] = [Seen],
        ["add-user"] = [Seen, User, For, Database, MaxConnections],
        ["remove-user"] = [Seen, User],
        ["user-password"] = [Seen, User],
        ["list-users"] = [Seen, Flag("all")],
        ["repair-user"] = [Seen, Flag("password")],
        ["rotate-password"] = [Seen],
        ["finish-rotation"] = [Seen],
        ["slow-log"] = [Seen, Node, NeededMost, .. Span],
        ["queries"] = [Seen, Node, NeededBy, NeededMost],
        ["past-queries"] = [Seen, .. Span, NodeOrAll, NeededBy, NeededMost],
        ["backup"] = [Seen, Node, .. Backup],
        ["list-backups"] = [Seen, Node],
        ["verify-backups"] = [Seen, Node],
        ["compare"] = [Seen, Node, ObjectName("schema"), ObjectName("table"), Comparison],
        ["keep-backup-key"] = [Seen, Node, KeyAnswer],
        ["kill"] = [Seen, Node, Session, Stamp],
        ["maintenance"] = [Seen, Node, MaintenanceTime, BodyProperty.Reason],
    };

    /// <summary>Throws <see cref="FormatException"/> with one sentence for users.</summary>
    public static OperatorRequest Read(ReadOnlyMemory<byte> body) => RequestBody.Read(body, Shape, root =>
    {
        var verb = VerbIn(root);
        RequestBody.Check(root, verb, Verbs[verb], besides: "verb");
        return Checked(JsonSerializer.Deserialize(body.Span, OperatorJson.Default.OperatorRequest)!);
    });

    private static string VerbIn(JsonElement root)
    {
        var verbs = string.Join(", ", Verbs.Keys);
        if (!root.TryGetProperty("verb", out var named))
        {
            throw new FormatException($"the property 'verb' is missing; allowed: {verbs}");
        }

        var verb = IsText(named) ? named.GetString() : null;
        if (verb is null || !Verbs.ContainsKey(verb))
        {
            var shown = RequestBody.Shown(named);
            throw new FormatException($"verb: {shown} is unknown; allowed: {verbs}");
        }

        return verb;
    }

    /// <summary>Checks the rules that concern several properties together.</summary>
    private static OperatorRequest Checked(OperatorRequest request) => request switch
    {
        PlanSwitchoverRequest plan when plan.At.HasValue == plan.InMilliseconds.HasValue =>
            throw new FormatException(
                "plan-switchover needs one of the properties 'at' and 'inMilliseconds', and not both"),
        AddUserRequest add => V1Request.AddUser(add),
        BackupRequest backup => V1Request.Checked(backup),
        StandbyRequest standby => V1Request.Checked(standby),
        _ => request,
    };
}
