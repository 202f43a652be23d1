using System.Collections.Immutable;

namespace MySqlHa.Tests.Infra.DayTwo.Model;

/// <summary>The complete state of the cloud, so that tests can reuse a running cluster without creating it again.</summary>
/// <param name="Hosts">The hosts, keyed by machine id.</param>
/// <param name="Data">Maps a volume id to the cluster whose data is on it.</param>
/// <param name="Snapshots">Clusters with data in the final snapshot of a deleted volume.</param>
internal sealed record CloudState(
    ImmutableDictionary<string, Part> Parts,
    ImmutableDictionary<string, Host> Hosts,
    ImmutableDictionary<string, string> Data,
    ImmutableList<string> Snapshots,
    Cluster? Cluster,
    int Count)
{
    public static CloudState Empty { get; } = new(
        ImmutableDictionary<string, Part>.Empty, ImmutableDictionary<string, Host>.Empty, ImmutableDictionary<string, string>.Empty,
        [], null, 0);
}
