using System.Collections.Immutable;
using MySqlHa.Infra.Plan;
using MySqlHa.Machines.Hosts;

namespace MySqlHa.Tests.Infra.DayTwo.Model;

/// <summary>Models the effects and failures of each of the stack's scripts on a machine.</summary>
internal sealed class Steps(Cloud cloud, Host host, IReadOnlyDictionary<string, string> variables)
{
    private string Release => variables["RELEASE"];

    private string Machine => cloud.State.Hosts.First(h => h.Value.Node == host.Node && h.Value.Runs).Key;

    private Host Now => cloud.State.Hosts[Machine];

    private bool IsLeader => cloud.State.Cluster?.Leader == host.Node;

    private bool Runs => Now.Release == Release;

    /// <summary>Returns the script's output, or throws with its error message.</summary>
    public string Run(string script)
    {
        switch (script)
        {
            case "host-key":
                Put(Now with { OwnKey = Now.OwnKey ?? $"ecdsa-sha2-nistp256 AAAA{cloud.NewId("K")}x" });
                return $"{Now.OwnKey}\n";
            case "reach":
                FailIf(
                    Now.Release is not null && Rules.HasMajority(cloud.State) && !Rules.Serves(cloud.State, host.Node),
                    "it is not back in the cluster, so no other machine is touched");
                break;
            case "prepare":
                Prepare(variables["VOLUME"]);
                break;
            case "scratch":
                Scratch(variables["VOLUME"]);
                break;
            case "stage":
                Put(Now with { Staged = Now.Staged.SetItem(Release, variables["AGENT_YAML"]) });
                break;
            case "rollout":
                Rollout(variables["ROUND"] == "last");
                break;
            case "members":
                Members([.. variables["NAMES"].Split(' ')], int.Parse(variables["VOTERS"]));
                break;
            case "password":
                FailIf(cloud.State.Cluster is null, "it has no client.cnf yet");
                return $"password-of-{cloud.State.Cluster!.Id}";
            default:
                break;
        }

        return $"{host.Node}: {script}";
    }

    private void Prepare(string volume)
    {
        FailIf(
            !cloud.Of(Types.Attachment).Any(a => a.Text("volumeId") == volume && a.Text("instanceId") == Machine),
            $"its data volume {volume} has not appeared within 60 s");
        Put(Now with { Mounted = volume });
    }

    private void Scratch(string volume)
    {
        if (volume.Length == 0)
        {
            FailIf(Now.Configuration.Contains(Paths.Scratch, StringComparison.Ordinal), "its scratch volume is still in use");
            Put(Now with { Scratch = null });
            return;
        }

        FailIf(
            !cloud.Of(Types.Attachment).Any(a => a.Text("volumeId") == volume && a.Text("instanceId") == Machine),
            $"its scratch volume {volume} has not appeared within 60 s");
        Put(Now with { Scratch = volume });
    }

    private void Rollout(bool last)
    {
        var had = Rules.HasMajority(cloud.State);
        if (!Runs)
        {
            if (IsLeader && cloud.State.Cluster!.Members.Count > 1)
            {
                if (!last)
                {
                    return;
                }

                HandOver();
            }

            FailIf(!Now.Staged.ContainsKey(Release), $"release {Release} is not at hand");
            Put(Now with { Release = Release });
        }

        if (had || last)
        {
            FailIf(!Rules.Serves(cloud.State, host.Node), $"it is not in order in release {Release}, so nothing is rolled out further");
        }
    }

    private void HandOver()
    {
        var next = cloud.State.Cluster!.Members.FirstOrDefault(m => m != host.Node && Rules.Serves(cloud.State, m));
        FailIf(next is null, "it leads and cannot hand over");
        cloud.Change(now => now with { Cluster = now.Cluster! with { Leader = next } });
    }

    private void Members(ImmutableSortedSet<string> names, int voters)
    {
        FailIf(!Rules.HasMajority(cloud.State), "its agent does not say how many nodes vote");
        cloud.Change(now => now with { Cluster = now.Cluster! with { Members = now.Cluster.Members.Intersect(names), Voters = voters } });
        var serving = cloud.State.Cluster!.Members.Count(m => Rules.Serves(cloud.State, m));
        var removed = string.Join(' ', names.Except(cloud.State.Cluster.Members));
        FailIf(serving < voters, $"{serving} of {voters} nodes vote; {removed} may join anew with an empty data folder");
    }

    private void Put(Host changed) => cloud.Change(now => Rules.Settled(now with { Hosts = now.Hosts.SetItem(Machine, changed) }));

    private void FailIf(bool failed, string message)
    {
        if (failed)
        {
            throw new MachinesException($"Process exited with status 1: {host.Node}: {message}");
        }
    }
}
