using System.Collections.Immutable;

namespace MySqlHa.Tests.Infra.DayTwo.Model;

/// <summary>Models how the agents react to the cloud's state, and defines the invariants of a change.</summary>
internal static class Rules
{
    /// <summary>An unknown setting, which prevents mysqld from starting.</summary>
    public const string UnknownSetting = "max_conections";

    /// <summary>The state after the agents have founded, joined, cloned and elected as far as they can.</summary>
    public static CloudState Settled(CloudState now)
    {
        // Machines with a running agent and an attached volume.
        var running = now.Hosts.Where(h => Starts(now, h.Key, h.Value)).Select(h => h.Value).ToList();
        string? DataOf(Host host) => now.Data.GetValueOrDefault(host.Mounted!);
        var fresh = running.Where(h => DataOf(h) is null).ToList();
        if (now.Cluster is null || (fresh.Count > 0 && !running.Any(h => DataOf(h) == now.Cluster.Id)))
        {
            static int Voters(Host host) => int.TryParse(Host.Value(host.Configuration, "voters"), out var count) ? count : 1;
            var voters = fresh.Select(Voters).FirstOrDefault(1);
            if (fresh.Count < (voters / 2) + 1)
            {
                return Elected(now);
            }

            var id = $"cluster{now.Count}";
            now = now with
            {
                Cluster = new Cluster(
                    id, Host.Value(fresh[0].Configuration, "group"), Host.Value(fresh[0].Configuration, "client-user"), [], voters, null),
            };
        }

        if (fresh.Count > 0 && (now.Cluster.Members.IsEmpty || HasMajority(now)))
        {
            now = now with
            {
                Data = now.Data.SetItems(fresh.Select(h => KeyValuePair.Create(h.Mounted!, now.Cluster.Id))),
                Cluster = now.Cluster with { Members = now.Cluster.Members.Union(fresh.Select(h => h.Node)) },
            };
        }

        return Elected(now);
    }

    public static bool Serves(CloudState now, string node) =>
        now.Cluster is { } cluster && now.Hosts.Any(h =>
            h.Value.Node == node && Starts(now, h.Key, h.Value) && now.Data.GetValueOrDefault(h.Value.Mounted!) == cluster.Id);

    /// <summary>Whether enough members serve to elect a leader.</summary>
    public static bool HasMajority(CloudState now) => now.Cluster is { } cluster
        && cluster.Members.Count(m => Serves(now, m)) >= (Math.Min(cluster.Members.Count, cluster.Voters) / 2) + 1;

    public static IReadOnlyList<string> Down(CloudState now) =>
        now.Cluster is { } cluster ? [.. cluster.Members.Where(m => !Serves(now, m))] : [];

    /// <summary>Returns one message for each invariant that a change violates.</summary>
    public static IEnumerable<string> Harm(CloudState before, CloudState now)
    {
        if (before.Cluster is not { } cluster)
        {
            yield break;
        }

        if (now.Cluster?.Id != cluster.Id)
        {
            yield return "a new, empty cluster was founded beside the data of the old one";
        }

        foreach (var volume in before.Data.Keys.Where(id => before.Data[id] == cluster.Id && !now.Parts.ContainsKey(id)))
        {
            var node = before.Parts[volume].Name.Split('-')[^2];
            if (cluster.Members.Contains(node))
            {
                yield return $"the data of {node}, a member, was deleted";
            }
        }

        var (were, are) = (Down(before), Down(now));
        if (are.Count > 1 && are.Except(were).Any())
        {
            yield return $"{string.Join(" and ", are)} are down at once";
        }
    }

    /// <summary>Whether an agent and its mysqld run on this machine.</summary>
    private static bool Starts(CloudState now, string machine, Host host) =>
        host is { Runs: true, Release: not null, Mounted: { } volume }
        && now.Parts.Values.Any(p => p.Type == Types.Attachment && p.Text("volumeId") == volume && p.Text("instanceId") == machine)
        && !host.Configuration.Contains(UnknownSetting, StringComparison.Ordinal)
        && (now.Cluster is not { } cluster || Host.Value(host.Configuration, "group") == cluster.Group);

    private static CloudState Elected(CloudState now)
    {
        if (now.Cluster is not { } cluster || (cluster.Leader is { } leader && HasMajority(now) && Serves(now, leader)))
        {
            return now;
        }

        return now with { Cluster = cluster with { Leader = HasMajority(now) ? cluster.Members.First(m => Serves(now, m)) : null } };
    }
}
