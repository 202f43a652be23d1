using System.Collections.Immutable;
using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>
/// On the controller: requests that need another node. The leader's mysqld first tries a change of the configuration, and a node restarts
/// its own mysqld.
/// </summary>
internal sealed class DelegatedRequests(NodeContext node) : NodePart
{
    private static readonly TimeSpan TryTimeout = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);
    private readonly Dictionary<long, Call> _open = [];
    private long _number;

    /// <summary>The number of the last restart order that this node received, and the epoch that it led then.</summary>
    public long Restarted { get; private set; }
    public long RestartedLeading { get; private set; }

    /// <summary>The nodes whose mysqld is being restarted at an operator's request.</summary>
    public ImmutableSortedSet<NodeId> Restarting =>
        _open.Count == 0 ? [] : [.. _open.Values.Select(c => c.Request).OfType<RestartRequest>().Select(r => r.Node)];

    public override Instant NextDeadline => node.IsController && _open.Count > 0
        ? _open.Values.Select(c => c.Deadline).Aggregate(Instant.Never, Instant.Earlier)
        : Instant.Never;

    /// <summary>The next number, larger than all earlier ones in this and in earlier terms.</summary>
    public long NextToken => TokenOf(_number + 1);

    public void UseToken() => _number++;

    public void Clear() => _open.Clear();

    public void Requested(NodeId from, ForwardedRequest ask, bool mayWait)
    {
        var observed = node.Observer.Observe();
        var entry = node.Audit.EntryOf(from, ask);
        var epoch = node.CurrentEpoch;
        var wanted = (ask.Request as ConfigRequest)?.Set ?? SettingValues.Empty;
        var held = wanted.Where(s => node.Options.SettingHolds(s.Key, s.Value)).Select(s => s.Key).ToImmutableArray();
        ask = held.IsEmpty ? ask : ask with { Request = (ConfigRequest)ask.Request with { Set = wanted.RemoveRange(held) } };
        var against = Refusals(observed, ask.Request, epoch);
        var call = new Call(from, ask.CallId, ask.Request, entry, ask.Caller, node.Now + TryTimeout) { Held = held };
        if (against is [var only] && only.Is(RequestCodes.NothingChanges) && !wanted.IsEmpty)
        {
            Answer(call, OperatorRequestHandler.Done(RequestCodes.NothingChanges, "all settings have these values already"));
            return;
        }

        if (ask.Request is ConfigRequest { DryRun: true } look && ask.Caller is not { Name.Length: > 0 })
        {
            Answer(call, SettingsPolicy.ByRule(observed, look, against, node.Options.AgainstSetting));
            return;
        }

        if (ask.Request is RestartRequest { Node: var target })
        {
            if (against.IsEmpty && mayWait && node.Busy.Delays(from, ask, target))
            {
                return;
            }

            var atWork = node.Busy.AtWorkOn(target);
            against = against.AddRange(ClientGrace.Of(ask.Request).AgainstRestart(atWork));
            call = call with { Ended = atWork is null ? "" : $". The restart ended {atWork}" };
        }

        // The answer names everything that is wrong, so a server checks the rest of the change too.
        var checkable = ask.Request is ConfigRequest change && !against.IsEmpty ? SettingsPolicy.StillCheckable(change, against) : null;
        if (!against.IsEmpty && checkable is null)
        {
            Refuse(call, against);
            return;
        }

        var token = TokenOf(++_number);
        switch (ask.Request)
        {
            case ConfigRequest config:
                _open[token] = call with { Against = against };
                var set = checkable ?? SettingValues.Ordered(config.Set ?? SettingValues.Empty);
                var all = node.State.Settings.Values.RemoveRange(config.Unset ?? []).SetItems(set);
                node.Send(SettingsPolicy.TrialNode(observed)!.Value, new SettingsTrial(token, set, all));
                break;
            case RestartRequest restart when !node.Audit.Propose(entry):
                Refuse(call with { Entry = null }, [new Reason(
                    RequestCodes.NotController,
                    $"the controller is changing, so {node.NameOf(restart.Node)} was not restarted; try again")]);
                break;
            case RestartRequest restart:
                _open[token] = call with { Deadline = node.Now + Timeout };
                node.Out.Event(
                    EventCodes.Restart, $"an operator asked for a restart of the mysqld of {node.NameOf(restart.Node)}", restart.Node,
                    epoch);
                node.Send(restart.Node, new RestartOrder(epoch, token, restart.InterruptWrites));
                break;
        }
    }

    /// <summary>The leader's server has answered whether it accepts the values.</summary>
    public void Tried(SettingsTrialResult tried)
    {
        if (!node.IsController || !_open.TryGetValue(tried.Token, out var call)
            || call is not { Request: ConfigRequest config, Proposed: null })
        {
            return;
        }

        _ = _open.Remove(tried.Token);
        // Another change may have been applied meanwhile.
        var against = call.Against.AddRange(tried.Against) is { IsEmpty: false } known
            ? known
            : SettingsPolicy.Refusals(node.Observer.Observe(), config);
        if (!against.IsEmpty)
        {
            Refuse(call, against);
            return;
        }

        var set = SettingValues.Ordered(config.Set ?? SettingValues.Empty);
        var unset = (ImmutableArray<string>)[.. config.Unset ?? []];
        var what = $"version {node.State.Settings.Version + 1} of the configuration: {SettingValues.Describe(set, unset)}"
            + (call.Held.IsEmpty ? "" : $"; already as requested: {string.Join(", ", call.Held)}")
            + (tried.AtStartOnly.IsEmpty ? "" : $"; {SettingValues.RestartAdvice(tried.AtStartOnly, node.State.Members.Count == 1)}");
        if (config.DryRun)
        {
            Answer(call, OperatorRequestHandler.Done(RequestCodes.CanBeSet, $"nothing is in the way of {what}. Nothing was changed"));
            return;
        }

        var command = new ChangeSettings(node.State.Settings.Version, set, unset, node.WallClock, call.Caller?.Name ?? "");
        if (!node.Audit.Propose(call.Entry) || !node.Proposals.Propose(command))
        {
            // The log contains at most the request, and no change.
            Answer(call, OperatorRequestHandler.Refused(RequestCodes.NotController, "the controller is changing; try again"));
            return;
        }

        _open[tried.Token] = call with { Proposed = command, WhenDone = what, Deadline = node.Now + Timeout };
    }

    /// <summary>
    /// On the node whose mysqld has to restart. The order is carried out once: a late message finds another epoch, or a mysqld in another
    /// role than expected.
    /// </summary>
    public void Requested(NodeId from, RestartOrder restart)
    {
        if (node.Raft?.Leader != from || node.State.Current is not { Closed: false } open || open.Number != restart.Epoch
            || open.Leader == node.Self != restart.Leading || node.State.Switchover is not null || node.Mysqld.State != MysqldState.Running
            || node.Mysqld.Role != (restart.Leading ? MysqldRole.Leading : MysqldRole.Following) || node.Mysqld.RoleEpoch != restart.Epoch
            || restart.Token <= Restarted)
        {
            return;
        }

        Restarted = restart.Token;
        RestartedLeading = restart.Leading ? restart.Epoch : RestartedLeading;
        if (node.Local.Settings.TriedAgain() is var again && again != node.Local.Settings)
        {
            node.KeepLocal(node.Local with { Settings = again });
        }

        node.Busy.LogEnded("an operator asked for a restart of mysqld");
        node.Mysqld.Starts.Reset();
        _ = node.Steps.Kill(new Reason(RequestCodes.Restart, "an operator asked for its restart"));
    }

    /// <summary>Answers requests that are done or took too long.</summary>
    public void Settle()
    {
        if (_open.Count == 0)
        {
            return;
        }

        foreach (var (token, call) in _open.ToList())
        {
            if (Outcome(token, call) is { } answer)
            {
                _ = _open.Remove(token);
                Answer(call, answer);
            }
        }
    }

    private long TokenOf(long number) => ((node.Raft?.Term ?? 0) << 20) + number;

    private static ImmutableArray<Reason> Refusals(ControllerInput observed, OperatorRequest request, long epoch) =>
        request.SeenEpoch != 0 && request.SeenEpoch != epoch
            ? [new Reason(RequestCodes.OtherEpoch, $"the request names epoch {request.SeenEpoch}, but the current one is {epoch}")]
        : request switch
        {
            ConfigRequest config => SettingsPolicy.Refusals(observed, config),
            RestartRequest restart => SettingsPolicy.RestartRefusals(observed, restart.Node, restart.InterruptWrites),
            _ => [new Reason(RequestCodes.UnknownVerb, $"the controller does not know the request {request.GetType().Name}")],
        };

    private OperatorAnswer? Outcome(long token, Call call)
    {
        var now = node.State.Settings;
        var reports = node.Reports.Fresh;
        return call switch
        {
            { Proposed: { } proposed } when now.Version > proposed.Version =>
                now.Version == proposed.Version + 1 && now.At == proposed.At && now.By == proposed.By
                    ? OperatorRequestHandler.Done(RequestCodes.Configuration, call.WhenDone)
                    : OperatorRequestHandler.Refused(
                        RequestCodes.OtherVersion,
                        $"another change at the same moment made version {now.Version} of the configuration; read it and try again"),
            { Request: RestartRequest restart }
                when SettingsPolicy.IsBack(reports.GetValueOrDefault(restart.Node), node.State.Current, token) =>
                OperatorRequestHandler.Done(
                    RequestCodes.Restarted,
                    $"the mysqld of {node.NameOf(restart.Node)} was restarted and {(restart.InterruptWrites ? "leads again" : "follows")}"
                        + (reports[restart.Node].Settings?.Problems is [var first, ..] ? $"; but {first.Text}" : "") + call.Ended),
            { Request: ConfigRequest, Proposed: null } when node.Now >= call.Deadline =>
                OperatorRequestHandler.Refused(RequestCodes.NotTried, "no server has checked the values in time; nothing was changed"),
            _ when node.Now >= call.Deadline =>
                new OperatorAnswer(
                    OperatorOutcome.Unknown,
                    new Reason(RequestCodes.TimedOut, "still in progress after 30 s; see 'mysqlha status'" + call.Ended)),
            _ => null,
        };
    }

    private void Refuse(Call call, ImmutableArray<Reason> reasons) => Answer(call, OperatorRequestHandler.Refused(reasons));

    private void Answer(Call call, OperatorAnswer answer)
    {
        node.Send(call.Origin, new ForwardedResponse(call.CallId, answer));
        if (call.Entry is { } entry)
        {
            node.Audit.ProposeAnswer(entry, answer);
        }
    }

    /// <summary>A request that was accepted and is not answered yet.</summary>
    private sealed record Call(NodeId Origin, long CallId, OperatorRequest Request, AuditEntry? Entry, Caller? Caller, Instant Deadline)
    {
        /// <summary>The command that was proposed for it; null: none yet, or none is needed.</summary>
        public ChangeSettings? Proposed { get; init; }
        public string WhenDone { get; init; } = "";

        /// <summary>Settings that were taken out of the request, because they have the wanted value and cannot be changed.</summary>
        public ImmutableArray<string> Held { get; init; } = [];

        /// <summary>For a restart: a sentence that names the busy sessions that it ended; empty: none.</summary>
        public string Ended { get; init; } = "";

        /// <summary>The reasons against the request that are known before a server checks the rest.</summary>
        public ImmutableArray<Reason> Against { get; init; } = [];
    }
}
