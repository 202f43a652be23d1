using System.Text.RegularExpressions;
using MySqlHa.Tests.Fixtures.ClusterHarness;

namespace MySqlHa.Tests.Clusters.Faults;

/// <summary>Finds the kills of mysqld that a sandbox's agents have logged since this object was created.</summary>
internal sealed partial class KilledServers
{
    private readonly Func<int, string> _folderOf;
    private readonly Dictionary<int, int> _linesBefore;

    /// <param name="folderOf">The folder of a node; if null, the tests' own sandbox is used.</param>
    public KilledServers(Func<int, string>? folderOf = null)
    {
        _folderOf = folderOf ?? (node => SandboxCluster.Node(node).Directory);
        _linesBefore = SandboxCluster.Numbers.ToDictionary(node => node, node => Log(node).Count());
    }

    /// <summary>The log line of each kill.</summary>
    public IReadOnlyList<string> All(IEnumerable<int>? nodes = null) =>
    [
        .. from node in nodes ?? SandboxCluster.Numbers
           from line in Log(node).Skip(_linesBefore[node])
           where line.Contains("killing mysqld: ", StringComparison.Ordinal)
           select $"node {node}: {line}",
    ];

    /// <summary>The kills that neither fence a former leader nor were requested by an operator.</summary>
    public IReadOnlyList<string> Needless(IEnumerable<int>? nodes = null) => [.. All(nodes).Where(line => !Needed().IsMatch(line))];

    private IEnumerable<string> Log(int node) =>
        Path.Combine(_folderOf(node), "agent.log") is var file && File.Exists(file) ? File.ReadLines(file) : [];

    [GeneratedRegex(@"killing mysqld: (the lease for epoch \d+ ran out|epoch \d+ is over|mysqld led epoch \d+ and|an operator asked)")]
    private static partial Regex Needed();
}
