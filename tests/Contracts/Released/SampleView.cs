using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Api;

namespace MySqlHa.Tests.Contracts.Released;

/// <summary>A cluster view with every condition that a view can report.</summary>
internal static class SampleView
{
    public const string File = "shown/view.json";

    private static readonly Reason Because = new("waiting-for-quorum", "1 of 3: waiting for a quorum");

    private static readonly DateTimeOffset Noon = new(2026, 3, 1, 12, 0, 0, TimeSpan.Zero);

    public static ClusterView Made { get; } = SampleCluster.SeenByLeader.With(SampleCluster.Id3, m => m with
    {
        Problems = [Because],
        Tags = ["nofailover"],
        RingKeys = ["0123456789abcdef"],
        Maintenance = new MaintenanceView(Noon, Noon, "disk"),
    }) with
    {
        Reasons = [Because],
        Plan = new PlanView(Noon, SampleCluster.Id2, Noon, "the switchover to db2 at 12:00"),
        Configuration = Specimen.Of<ConfigurationView>(full: true),
        Rolling = Specimen.Of<RollingView>(full: true),
    };

    /// <summary>The view that the release's agent returned, plus the fields that <c>/view</c> omits.</summary>
    public static ClusterView Of(Release release)
    {
        var phases = Specimen.Of<EpochPhases>(full: true);
        return ViewReader.View(System.IO.File.ReadAllBytes(release.PathOf(File))).InRing() with
        {
            Audit = [Specimen.Of<AuditView>(full: true)],
            Jobs = [new JobHealth("guard", DateTimeOffset.UnixEpoch)],
            Changes = LeaderChanges.None.With(ChangeKind.Failover, ChangeOutcome.Established).With(ChangeCause.Crash, phases),
        };
    }
}
