using System.Text.RegularExpressions;
using MySqlHa.Model;

namespace MySqlHa.Installation;

/// <summary>Finds what prevents machines from becoming one cluster, before anything is changed. Each sentence contains a remedy.</summary>
internal static partial class Obstacles
{
    private const int FewestMachines = 3;
    private const int NeededMib = 1200;
    private static readonly Version OldestMysql = new(8, 4);

    /// <summary>Returns the obstacles on one machine.</summary>
    public static IEnumerable<string> Of(Candidate candidate)
    {
        var host = candidate.Machine.Host.Name;
        return OfSystem(candidate.Survey).Concat(OfNode(candidate)).Concat(OfMysql(candidate.Survey)).Select(o => $"{host}: {o}");
    }

    /// <summary>Returns the obstacles between the machines.</summary>
    /// <param name="group">The requested group; null: none was requested.</param>
    public static IEnumerable<string> Among(IReadOnlyList<Candidate> all, string? group)
    {
        var nodes = all.Where(c => c.Survey.Node is not null).ToList();
        if (nodes.Count == 0 && all.Count < FewestMachines)
        {
            yield return $"{all.Count} machines are too few for a cluster: name {FewestMachines} or more; "
                + "for a single node see docs/operation/members.md";
        }

        foreach (var same in all.Where(c => c.Address is not null).GroupBy(c => c.Address).Where(g => g.Count() > 1))
        {
            yield return $"{Names(same)}: have the same address {same.Key}: name each machine once, with the address at which the others "
                + "reach it: HOST=ADDRESS";
        }

        var groups = nodes.GroupBy(c => c.Survey.Node!.Group).ToList();
        if (groups.Count > 1)
        {
            yield return $"the machines belong to several clusters: "
                + string.Join("; ", groups.Select(g => $"{new ServiceGroup(g.Key)} has {Names(g)}"));
        }
        else if (group is not null && groups is [{ Key: var theirs }] && theirs != group)
        {
            yield return $"--group '{group}': {Names(nodes)} belong to the group '{theirs}'";
        }

        if (all.Where(c => c.Survey.Key is not null).GroupBy(c => c.Survey.Key).ToList() is { Count: > 1 } keys)
        {
            yield return $"the machines have different ring keys: {string.Join("; ", keys.Select(Names))}. If the key is being replaced, "
                + "finish that first; else they belong to different clusters";
        }

        if (all.Any(c => c.Survey.Node is null))
        {
            foreach (var node in nodes.Where(n => n.Survey.Node!.IsAlone || n.Survey.Node.HasOwnPorts))
            {
                var special = node.Survey.Node!.IsAlone ? "topology: standalone" : "ports of its own";
                yield return $"{node.Machine.Host.Name}: is a node with {special}: add others to it as docs/operation/members.md says";
            }
        }
    }

    private static string Names(IEnumerable<Candidate> some) => string.Join(", ", some.Select(c => c.Machine.Host.Name));

    private static IEnumerable<string> OfSystem(Survey survey)
    {
        if (!survey.IsSupported)
        {
            yield return $"it runs {survey.System}; use Debian 12, Ubuntu 24.04, or newer";
        }
        else if (survey.Missing is { } missing)
        {
            yield return $"it lacks programs that are needed here: install {string.Join(", ", missing.Split(' '))}";
        }
        else if (!survey.HasSystemd)
        {
            yield return "it was not booted with systemd, which runs the agent";
        }

        if (survey.Missing is null && survey.Node is null)
        {
            var (root, data) = survey.Free;
            (int Mib, string Place)[] all = [(root, "/"), (data, "/var/lib")];
            foreach (var (free, place) in all.Where(f => f.Mib < NeededMib).DistinctBy(f => f.Mib))
            {
                yield return $"{free} MiB are free in {place}, and {NeededMib} are needed: make room there";
            }
        }
    }

    private static IEnumerable<string> OfNode(Candidate candidate)
    {
        var survey = candidate.Survey;
        if (survey.Missing is not null)
        {
            yield break;
        }

        if (survey.IsOfStack)
        {
            yield return "the Pulumi stack installed it and undoes other changes: change it with 'pulumi up'";
        }

        if (survey.Agent is null && candidate.Package is null && !survey.HasOwnUnits)
        {
            yield return $"no package was given for its architecture {survey.Architecture}: pass one with --package FILE";
        }

        if (survey.Node is null && survey.HasData)
        {
            yield return "it has the data of a node in /var/lib/mysqlha but no /etc/mysqlha/agent.yaml: "
                + "put that file back, or move the data away";
        }

        if (candidate.Address is not { } address)
        {
            yield return "it has no IPv4 address by which others could reach it";
        }
        else if (survey.Node is { Listen: var listen } && listen != address)
        {
            yield return $"its agent listens on '{listen}', not on {address}: leave the address out";
        }
        else if (survey.Addresses.All(a => a.Address.ToString() != address))
        {
            yield return $"{address} is not its address; use one of {string.Join(", ", survey.Addresses.Select(a => a.Address))}";
        }

        if (survey.Node is null)
        {
            foreach (var taken in survey.Taken.Select(t => t.Split(' ')))
            {
                yield return $"port {taken[0]} is taken by {string.Join(' ', taken[1..^1])} (process {taken[^1]}): "
                    + "stop that service and disable it";
            }
        }
    }

    private static IEnumerable<string> OfMysql(Survey survey)
    {
        if (survey.Missing is not null)
        {
            yield break;
        }

        if (survey.Node is null && survey.Databases is { } databases)
        {
            yield return $"/var/lib/mysql has databases ({databases}): move them away, or import them as docs/start/own-data.md says";
        }

        if (survey.Mysqld is { } mysqld)
        {
            if (mysqld.Contains("MariaDB", StringComparison.Ordinal))
            {
                yield return "its mysqld is MariaDB, which does not work here: remove that package";
            }
            else if (Version.TryParse(Number().Match(mysqld).Groups[1].Value, out var version) && version < OldestMysql)
            {
                yield return $"its mysqld is MySQL {version}, and {OldestMysql} is the oldest that works: replace it";
            }
        }
        else if (survey is { LacksMysql: true, Offered: null })
        {
            yield return survey.ReachesArchive
                ? $"the archive of {survey.System} has no MySQL {OldestMysql} or newer: "
                    + "add MySQL's own archive as docs/start/install.md says"
                : "its package archive does not answer, and it has no MySQL: run 'apt-get update' there to see why";
        }
    }

    [GeneratedRegex(@"Ver ([0-9]+\.[0-9]+\.[0-9]+)")]
    private static partial Regex Number();
}
