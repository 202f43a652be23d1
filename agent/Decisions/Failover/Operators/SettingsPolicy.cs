using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// Which changes of the cluster's settings, and which restarts of a mysqld, are allowed, as far as no server has to be asked.
/// </summary>
public static class SettingsPolicy
{
    /// <summary>Every reason against the change that is known without asking a server; empty: none.</summary>
    public static ImmutableArray<Reason> Refusals(ControllerInput input, ConfigRequest request)
    {
        var known = input.State.Settings;
        var set = request.Set ?? SettingValues.Empty;
        var unset = request.Unset ?? [];
        if (request.IfVersion is { } version && version != known.Version)
        {
            return [new Reason(RequestCodes.OtherVersion, $"the request names version {version},"
                + $" but the configuration is at version {known.Version}; read it and try again")];
        }

        if (TrialNode(input) is null)
        {
            return [new Reason(
                ReasonCodes.NoLeader,
                "there is no leader and no member's mysqld runs, so no server can check the values")];
        }

        var reasons = ImmutableArray.CreateBuilder<Reason>();
        reasons.AddRange(set.Keys.Where(k => !IsName(k)).Select(odd => new Reason(
            RequestCodes.BadName,
            $"'{odd}' is not a valid setting name; use lower-case letters, digits and _,"
                + " like max_connections")));
        reasons.AddRange(set.Where(s => !IsValue(s.Value)).Select(wide => new Reason(
            RequestCodes.BadValue,
            $"{wide.Key}: invalid value;"
                + $" use one line of at most {ClusterSettings.LongestValue} characters")));
        reasons.AddRange(set.Select(s => CloneRules.Against(s.Key, s.Value)).OfType<string>()
            .Select(why => new Reason(ReasonCodes.NotCloneable, why)));
        reasons.AddRange(unset.Where(set.ContainsKey)
            .Select(both =>
                new Reason(RequestCodes.SetAndUnset, $"{both} cannot be set and unset at once")));
        var there = known.Values.IsEmpty ? "nothing" : string.Join(", ", known.Values.Keys);
        reasons.AddRange(unset.Where(u => !known.Values.ContainsKey(u)).Select(absent => new Reason(
            RequestCodes.NotSet, $"{absent} is not set for the cluster; set: {there}")));
        var then = known.Values.RemoveRange(unset).SetItems(set);
        if (then.Count > ClusterSettings.MaxKeys)
        {
            reasons.Add(new Reason(
                RequestCodes.TooMany,
                $"{then.Count} settings are too many; set at most {ClusterSettings.MaxKeys}"));
        }
        else if (reasons.Count == 0 && SettingValues.Same(then, known.Values))
        {
            reasons.Add(new Reason(
                RequestCodes.NothingChanges,
                set.IsEmpty
                    ? "nothing to set or unset"
                    : "all settings have these values already"));
        }

        return reasons.ToImmutable();
    }

    /// <summary>
    /// The answer to a dry run without a token. It applies only the rules, because trying the values means starting mysqld's program on the
    /// leader's machine.
    /// </summary>
    /// <param name="against">The result of <see cref="Refusals"/>.</param>
    public static OperatorAnswer ByRule(
        ControllerInput input,
        ConfigRequest request,
        ImmutableArray<Reason> against,
        Func<string, string, Reason?> rule)
    {
        var values =
            (request.Set ?? SettingValues.Empty).Where(s => IsName(s.Key) && IsValue(s.Value));
        var all = against.IsEmpty || StillCheckable(request, against) is not null
            ? against.AddRange(values.Select(s => rule(s.Key, s.Value)).OfType<Reason>())
            : against;
        return all.IsEmpty
            ? new OperatorAnswer(OperatorOutcome.Done, new Reason(
                RequestCodes.CanBeSet,
                $"the rules allow version {input.State.Settings.Version + 1} of the configuration;"
                    + " mysqld checks the values only for requests with a token. Nothing was changed"))
            : new OperatorAnswer(
                OperatorOutcome.Refused,
                Reason.Joined(all));
    }

    /// <summary>
    /// The member whose mysqld tries a change: the leader, or without a leader any member whose mysqld runs, because a wrong setting may be
    /// what prevents an election. Null: there is none.
    /// </summary>
    public static NodeId? TrialNode(ControllerInput input)
    {
        if (input.State.Current is { Closed: false, Established: true } open)
        {
            return open.Leader;
        }

        return input.State.Members.Keys
            .Where(m => input.ReportOf(m) is { Mysqld: MysqldState.Running, Status: not null })
            .Cast<NodeId?>()
            .FirstOrDefault();
    }

    /// <summary>
    /// The settings of the change that a server can still check although others were refused. Null: the reasons are not about single
    /// settings.
    /// </summary>
    public static ImmutableSortedDictionary<string, string>? StillCheckable(
        ConfigRequest request, ImmutableArray<Reason> against)
    {
        if (!against.All(IsAboutOneSetting))
        {
            return null;
        }

        var set = SettingValues.Ordered(request.Set ?? SettingValues.Empty);
        var refused = set.Where(s => !IsAllowed(s.Key, s.Value)).Select(s => s.Key);
        var rest = set.RemoveRange(refused);
        return rest.IsEmpty ? null : rest;
    }

    private static bool IsAboutOneSetting(Reason reason) =>
        reason.Is(RequestCodes.BadName, RequestCodes.BadValue, ReasonCodes.NotCloneable, RequestCodes.SetAndUnset, RequestCodes.NotSet);

    private static bool IsAllowed(string name, string value) =>
        IsName(name) && IsValue(value) && CloneRules.Against(name, value) is null;

    private static bool IsName(string name) =>
        name.Length is > 0 and <= ClusterSettings.LongestKey
        && name.All(c => c is (>= 'a' and <= 'z') or (>= '0' and <= '9') or '_');

    private static bool IsValue(string value) =>
        value.Length <= ClusterSettings.LongestValue && !value.Any(char.IsControl);

    /// <summary>Every reason why the mysqld of this member may not be restarted now; empty: none.</summary>
    /// <param name="interruptWrites">
    /// The operator accepts that this node is the only one that can lead, so that no writes are possible until it leads again.
    /// </param>
    public static ImmutableArray<Reason> RestartRefusals(
        ControllerInput input, NodeId node, bool interruptWrites)
    {
        var name = input.NameOf(node);
        if (!input.State.Members.ContainsKey(node))
        {
            return [new Reason(
                RequestCodes.NoMember, $"{node} is not a member of this cluster; see 'mysqlha status'")];
        }

        if (input.State.Current is not { Closed: false, Established: true } open)
        {
            return [new Reason(
                ReasonCodes.NoLeader,
                "there is no leader, or none of its commits was acknowledged yet,"
                    + " so nothing is restarted")];
        }

        var leads = open.Leader == node;
        if (leads && input.Voters.Count > 1)
        {
            return [new Reason(ReasonCodes.Leads, $"{name} leads; switch over first, then restart it")];
        }

        if (leads != interruptWrites)
        {
            return
            [
                leads
                    ? new Reason(
                        RequestCodes.LeadsAlone,
                        $"{name} leads and no other node can:"
                            + " a restart stops all writes until it leads again;"
                            + " use --interrupt-writes if you accept that")
                    : new Reason(
                        RequestCodes.Follows,
                        $"{name} does not lead, so its restart interrupts no writes;"
                            + " try again without --interrupt-writes"),
            ];
        }

        var reasons = RestartObstacles(input, node, leads);
        var tooFew = TooFewFollowers(input, open, node);
        if (!leads)
        {
            tooFew ??= TooFewVoters(input, node);
        }

        if (tooFew is not null)
        {
            reasons.Add(tooFew);
        }

        return [.. reasons];
    }

    private static List<Reason> RestartObstacles(ControllerInput input, NodeId node, bool leads)
    {
        var name = input.NameOf(node);
        var reasons = new List<Reason>();
        reasons.AddRange(Paused(input));
        if (input.State.Switchover is not null)
        {
            reasons.Add(new Reason(RequestCodes.SwitchoverUnderWay, "a switchover is under way"));
        }

        if (input.State.Maintenance.ContainsKey(node))
        {
            reasons.Add(new Reason(
                ReasonCodes.Maintenance, $"{name} is in maintenance: its mysqld would stay down"));
        }

        if (leads && input.State.Leaving is not null)
        {
            reasons.Add(new Reason(ReasonCodes.Leaving, "the voters are being changed"));
        }

        if (!input.IsRunning(node))
        {
            reasons.Add(new Reason(
                ReasonCodes.MysqldDown, $"the mysqld of {name} does not run, or {name} is not heard"));
        }

        return reasons;
    }

    /// <summary>Null: enough other followers can acknowledge commits during the restart.</summary>
    private static Reason? TooFewFollowers(ControllerInput input, EpochRecord open, NodeId node)
    {
        var others = open.Ackers.Where(a => a != node).ToList();
        var away = Away(input, besides: node);
        var unable = others.SelectMany(a => away.Contains(a)
            ? [new Reason(RequestCodes.Restarting, $"{input.NameOf(a)} is being restarted")]
            : ControllerPolicy.FollowerRefusals(input, open, a).Take(1)).ToList();
        var left = others.Count - unable.Count;
        if (!open.Ackers.Contains(node) || left >= open.AcksNeeded)
        {
            return null;
        }

        return new Reason(
            RequestCodes.TooFewFollowers,
            $"without {input.NameOf(node)}, {left} followers would be left to acknowledge commits,"
                + $" and {open.AcksNeeded} are needed"
                + string.Concat(unable.Select(u => $"; {u.Text}")));
    }

    private static Reason? TooFewVoters(ControllerInput input, NodeId node)
    {
        var away = Away(input, besides: node);
        var up = input.Voters.Count(v => v != node && !away.Contains(v) && input.IsRunning(v));
        var majority = (input.Voters.Count / 2) + 1;
        if (!input.Voters.Contains(node) || up >= majority)
        {
            return null;
        }

        var name = input.NameOf(node);
        return new Reason(
            ReasonCodes.NoMajority,
            $"without {name}, {up} of {input.Voters.Count} voters would be up,"
                + $" and {majority} are needed");
    }

    /// <summary>The node was restarted, and follows with everything that the leader had, or leads again.</summary>
    public static bool IsBack(MemberReport? report, EpochRecord? open, long asked)
    {
        if (report is null || report.Restarted != asked)
        {
            return false;
        }

        var isInEpoch = open is { Closed: false } && report.RoleEpoch == open.Number;
        var receives = report is { Mysqld: MysqldState.Running, Status.ReceiverRunning: true };
        return IsLeading(open, report) || (isInEpoch && receives && !report.CatchingUp);
    }

    /// <summary>The node leads the open epoch, and clients can write.</summary>
    internal static bool IsLeading(EpochRecord? open, MemberReport? report)
    {
        if (open is not { Closed: false, Established: true } || report is null)
        {
            return false;
        }

        var leads = report.Node == open.Leader && HandOverPolicy.Leads(report, open);
        return leads && report is { Mysqld: MysqldState.Running, Status.OfflineMode: false };
    }

    /// <summary>The members that got an order to restart a moment ago; their reports may not say so yet.</summary>
    private static ImmutableSortedSet<NodeId> Away(ControllerInput input, NodeId besides)
    {
        var told = input.State.Rolling
            is { EndedAt: 0, UnderWay: { HandsOver: false, Node: var rolled } }
            ? input.Restarting.Add(rolled)
            : input.Restarting;
        return input.Rules.RestartOneAtATime ? told.Remove(besides) : [];
    }

    internal static IEnumerable<Reason> Paused(ControllerInput input) => input.State.Paused
        ? [new Reason(
            ReasonCodes.Paused,
            "the cluster is paused, so a failure during the restart would not be repaired;"
                + " resume it first")]
        : [];
}
