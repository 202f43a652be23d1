using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>
/// Detects members whose disk was replaced by an older copy, or copied. An older copy has forgotten votes, promises and acknowledgements; a
/// second copy has them twice, under one node id. Such a member no longer counts until its data is created again. To tell runs apart, each
/// run of an agent has a random number, and each start a higher count than all before.
/// </summary>
internal sealed class MemberIdentities(Timing timing)
{
    /// <summary>
    /// Messages that an agent sent before it ended may arrive late and all at once, when a network heals. If they continue for longer than
    /// this, the agent is still running.
    /// </summary>
    private static readonly TimeSpan LateMessageWindow = TimeSpan.FromSeconds(5);

    private readonly SortedDictionary<NodeId, Sender> _senders = [];

    /// <summary>The members that no longer count, and why.</summary>
    public IEnumerable<(NodeId Node, Reason Why)> Refused =>
        _senders.Where(s => s.Value.Why is not null).Select(s => (s.Key, s.Value.Why!));

    public bool Refuses(NodeId node) => _senders.TryGetValue(node, out var sender) && sender.Why is not null;

    /// <summary>Whether a report is accepted. It is not if it is late, or if its sender no longer counts.</summary>
    /// <param name="now">The current time.</param>
    /// <param name="before">The member's last accepted report; null: there is none.</param>
    /// <param name="report">The new one.</param>
    /// <param name="votes">The member votes. One that does not vote may lose all its data and keep its id.</param>
    public bool Accepts(Instant now, MemberReport? before, MemberReport report, bool votes)
    {
        if (before is null || !_senders.TryGetValue(report.Node, out var sender))
        {
            _senders[report.Node] = new Sender(report.Run, now);
            return true;
        }

        if (report.Run == sender.Run)
        {
            return sender.IsAlone(now, timing);
        }

        if (sender.Earlier.Contains(report.Run))
        {
            if (sender.TrackEarlierRun(now, timing) <= LateMessageWindow)
            {
                return false;
            }

            if (now - sender.Heard > LateMessageWindow)
            {
                sender.Begin(report.Run, now); // the other run is the one that ended; its reports arrived late
                return true;
            }

            sender.Refuse(now, run: 0, Twins);
            return false;
        }

        if (!votes || (report.Stamp.Life > before.Stamp.Life && !Forgot(before, report)))
        {
            sender.Begin(report.Run, now);
            return true;
        }

        sender.Refuse(now, report.Run, now - sender.Heard > timing.ReportFresh ? WentBack : Twins);
        return false;
    }

    /// <summary>The run that does not count; 0: no run of the node counts.</summary>
    public long RefusedRun(NodeId node) => _senders[node].RefusedRun;

    private static Reason WentBack =>
        new Reason(
            ReasonCodes.DiskWentBack, "its disk was set back to an older copy, so it has forgotten votes, promises and acknowledgements");

    private static Reason Twins => new Reason(ReasonCodes.Twins, "two agents use its id, as after a disk was copied to another machine");

    /// <summary>
    /// Whether the member has forgotten something. All these values are on its disk before they are reported, and never decrease.
    /// </summary>
    private static bool Forgot(MemberReport before, MemberReport now) =>
        (now.LogEnd > 0 && now.LogEnd < before.AppliedIndex) || now.Led < before.Led || now.Released < before.Released
        || (now.Promise?.Epoch ?? 0) < (before.Promise?.Epoch ?? 0);

    private sealed class Sender(long run, Instant now)
    {
        private Instant _refusedAt;
        private (Instant From, Instant To) _earlier = (Instant.Zero, Instant.Zero);

        public long Run { get; private set; } = run;

        /// <summary>When the accepted run was last heard.</summary>
        public Instant Heard { get; private set; } = now;

        public HashSet<long> Earlier { get; } = [];

        public long RefusedRun { get; private set; }

        public Reason? Why { get; private set; }

        public void Begin(long run, Instant now)
        {
            _ = Earlier.Add(Run);
            _ = Earlier.Remove(run);
            Run = run;
            Heard = now;
            _earlier = (Instant.Zero, Instant.Zero);
        }

        /// <summary>For how long an earlier run has been sending without a pause.</summary>
        public TimeSpan TrackEarlierRun(Instant now, Timing timing)
        {
            _earlier = (now - _earlier.To > timing.Heartbeat * 4 ? now : _earlier.From, now);
            return now - _earlier.From;
        }

        public void Refuse(Instant now, long run, Reason why)
        {
            _refusedAt = now;
            RefusedRun = run;
            Why ??= why;
        }

        /// <summary>
        /// Whether only the accepted run is sending. It is accepted again when the other one, which was told to stop, is silent.
        /// </summary>
        public bool IsAlone(Instant now, Timing timing)
        {
            Heard = now;
            if (Why is not null && RefusedRun != 0 && now - _refusedAt > timing.Heartbeat * 2)
            {
                Why = null;
            }

            return Why is null;
        }
    }
}
