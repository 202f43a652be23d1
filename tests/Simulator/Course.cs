using System.Collections.Immutable;
using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>
/// A hash of a run: the time and node of all events, effects, reports and routes, and the view after each event. It excludes message texts
/// and type names, so they may change.
/// </summary>
internal sealed class Course
{
    private const ulong Prime = 0x100000001B3;
    private ulong _hash = 0xCBF29CE484222325; // FNV-1a

    public string Hash => _hash.ToString("x16", System.Globalization.CultureInfo.InvariantCulture);

    /// <summary>One step of a node.</summary>
    public void Add(long at, int node, CoreOutput output, Func<ClusterView> view)
    {
        var report = output.Frames.Select(frame => frame.Message).OfType<ReportFrame>().FirstOrDefault()?.Report;
        if (output is { Events: [], Effects: [], Routes: null } && report is null)
        {
            return;
        }

        Add(at);
        Add(node);
        Add(output.LeaseUntil.Micros);
        foreach (var one in output.Events)
        {
            Add(one.Code);
            Add(one.Epoch);
            Add(one.Node?.Hex ?? "");
        }

        foreach (var effect in output.Effects)
        {
            Add(effect.Id);
            AddKind(effect);
        }

        if (report is not null)
        {
            Add(report);
        }

        if (output.Routes is { } routes)
        {
            Add(routes);
        }

        if (!output.Events.IsEmpty)
        {
            Add(view());
        }
    }

    public void Add(string text)
    {
        foreach (var letter in text)
        {
            Add(letter);
        }

        Add(text.Length);
    }

    private void Add(long number)
    {
        for (var shift = 0; shift < 64; shift += 8)
        {
            _hash = (_hash ^ (byte)(number >> shift)) * Prime;
        }
    }

    private void Add(MemberReport report)
    {
        Add((int)report.Mysqld);
        Add(report.RoleEpoch);
        Add(report.AppliedIndex);
        foreach (var flag in (bool[])
            [report.Leading, report.CatchingUp, report.NeedsClone, report.AckHistoryInDoubt, report.DiskFull, report.Unguarded])
        {
            Add(flag ? 1 : 0);
        }

        Add(report.Problems);
        Add(report.ControllerReasons);
    }

    private void Add(ClientRoutes routes)
    {
        Add(routes.Epoch);
        IEnumerable<RouteTarget?>[] lists = [[routes.Writer, routes.Next, routes.Successor], routes.Readers, routes.BinlogSources];
        foreach (var targets in lists)
        {
            Add(string.Join(',', targets.Select(target => target?.Host)));
        }

        Add(routes.Serving.Length);
        Add(routes.Stale.Length);
    }

    private void Add(ClusterView view)
    {
        Add(view.Reasons);
        foreach (var member in view.Members)
        {
            Add((int)member.Role);
            Add((int)member.Health);
            Add((int)member.Standing);
            Add(member.Problems);
        }
    }

    private void Add(ImmutableArray<Reason> reasons)
    {
        foreach (var reason in reasons)
        {
            Add(reason.Code);
        }

        Add(reasons.Length);
    }

    private void AddKind(Effect effect)
    {
        var (kind, sets) = effect switch
        {
            InitialiseData e => (e.Adopt ? 1 : 2, ""),
            StartMysqld e => (3, $"{e.Settings.Version}"),
            ApplySettings e => (4, string.Join(',', e.Set.Keys.Concat(e.Unset))),
            CheckSettings e => (5, string.Join(',', e.Set.Keys)),
            RewindBinlog e => (6, $"{e.Epoch} {e.Began} {e.Keep}"),
            ReadOwnLog e => (7, $"{e.Epoch} {e.Began}"),
            KillMysqld e => (8, e.Why.Code),
            ProbeMysqld => (9, ""),
            MeasureReach e => (10, string.Join(',', e.Others.Select(o => o.Id))),
            StopReceiving e => (11, $"{e.Epoch}"),
            DropRelayLog => (12, ""),
            FollowSource e => (13, $"{e.Epoch} {e.Leader.Id} {e.SemiSync} {e.ReportedFinalSet}"),
            PromoteServer e => (14, $"{e.Epoch} {e.AcksNeeded} {e.After} {e.ClosedToClients} {e.Settled}"),
            ForgetSource => (15, ""),
            RequireAcks e => (16, $"{e.Epoch} {e.Count}"),
            DelayCommits e => (17, $"{e.Microseconds}"),
            PurgeLogs e => (18, $"{e.Had} {e.Rotate}"),
            SetAccess => (19, ""),
            StartApplier => (20, ""),
            FreeApplier e => (21, $"{e.Ends}"),
            ProbeClients e => (22, $"{e.Ends}"),
            WriteMarker e => (23, $"{e.Epoch}"),
            OpenServerToClients => (24, ""),
            RunRequest => (25, ""),
            EnableEvents => (26, ""),
            ReadErrants e => (27, $"{e.Errant}"),
            CommitErrants e => (28, $"{e.Errant.All} {e.AsLeader}"),
            PassKnownEnd e => (29, $"{e.Force}"),
            DemoteServer e => (30, $"{e.Epoch}"),
            ReseedServer e => (31, $"{e.Donor.Id} {e.Extra} {e.Why.Code}"),
            HoldAccountStatements e => (32, $"{(int)e.Mode}"),
            AbandonClone => (33, ""),
            RepairTables e => (34, $"{e.Epoch} {e.Tables.Length}"),
            DiscardData e => (35, $"{e.Keep}"),
            RunLinkStep e => (36, $"{e.Epoch} {(int)e.Step}"),
            CloseData e => (37, $"{e.Next.Number}"),
            ReadPrimaryTerm => (38, ""),
            RunStandbyStep e => (39, $"{e.Epoch} {(int)e.Step}"),
            InstallCopy e => (40, $"{e.Mark} {e.Lost}"),
            AwaitApplied e => (41, $"{e.Set}"),
            FindDiskConsumers => (42, ""),
            EndClients e => (43, $"{e.Remedy.Statements.Length} {e.Remedy.Sessions.Length}"),
            ReadRelayLog e => (44, $"{e.Wanted}"),
            ReceiveCommits e => (45, $"{e.Set}"),
        };
        Add(kind);
        Add(sets);
    }
}
