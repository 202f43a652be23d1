using System.Text.RegularExpressions;
using MySqlHa.Api;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Api;

namespace MySqlHa.Tests.Contracts.Documents;

/// <summary>Reads the names, labels and help texts of the metrics from a scrape of a sample cluster.</summary>
internal static partial class MetricList
{
    /// <summary>A view with enough data for every metric family to have a sample.</summary>
    private static ClusterView Everything
    {
        get
        {
            var sample = SampleCluster.WithSessions(SampleCluster.SeenByLeader);
            var reason = new Reason("a", "b");
            return (sample with
            {
                Reasons = [reason],
                Jobs = [new JobHealth("a")],
                Standby = new StandbyView(StandbyPhase.Primary, "a", ReadOnly: false, "")
                {
                    Standbys = [new StandbyStatus("b") { Until = DateTimeOffset.UnixEpoch, EqualAt = DateTimeOffset.UnixEpoch }],
                },
                Explanation = new Explanation { Epoch = 7, Why = reason, Loss = reason, Members = [], NextBehindSeconds = 1 },
            }).With(SampleCluster.Id3, m => m with { Problems = [reason] });
        }
    }

    public static IEnumerable<(string Name, string Kind, string[] Labels, string Help)> Read() =>
        from family in Family().Matches(Metrics.Of(Everything, TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(1)))
        let parts = family.Groups
        let labels = Label().Matches(parts["samples"].Value).Select(m => m.Value).Except(["le"])
        select (parts["name"].Value, parts["kind"].Value, labels.ToArray(), parts["help"].Value);

    [GeneratedRegex(@"# HELP (?<name>\S+) (?<help>.*)\n# TYPE \S+ (?<kind>\S+)\n(?<samples>(?:[^#].*\n)*)")]
    private static partial Regex Family();

    [GeneratedRegex(@"(?<=[{,])\w+(?==)")]
    private static partial Regex Label();
}
