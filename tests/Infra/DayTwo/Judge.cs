using System.Text.Json.Nodes;
using MySqlHa.Tests.Infra.DayTwo.Model;
using Paths = MySqlHa.Infra.Plan.Paths;

namespace MySqlHa.Tests.Infra.DayTwo;

/// <summary>Invariants that must hold after every run, for any change and any fault.</summary>
internal static class Judge
{
    /// <summary>Returns one message for each violation.</summary>
    public static IReadOnlyList<string> Check(LivingStack stack, bool good)
    {
        var now = stack.Cloud.State;
        return
        [
            .. stack.Cloud.Harm,
            .. stack.State.Resources.Where(r => r.Replaced || r.PendingReplacement)
                .Where(r => r.Type == Types.Volume && now.Data.ContainsKey(r.Id))
                .Select(r => $"{r.Name} ({r.Id}) holds data and waits for its deletion"),
            // A refused run is not responsible for a machine that was stopped externally.
            .. now.Hosts.Where(h => !h.Value.Runs && (good || !stack.Cloud.StoppedByOthers.Contains(h.Key)))
                .Where(h => !stack.WasKilled && !stack.Log.Contains(h.Value.Node, StringComparison.Ordinal))
                .Select(h => $"{h.Value.Node} is stopped, but the run did not report it"),
            .. good ? CheckSuccess(stack)
                : stack.WasKilled || stack.Log.Contains("error: ", StringComparison.Ordinal) ? []
                : ["a run failed without an error message"],
        ];
    }

    /// <summary>After a successful run, every node runs the planned release and the outputs point to the nodes.</summary>
    private static IEnumerable<string> CheckSuccess(LivingStack stack)
    {
        var now = stack.Cloud.State;
        var wanted = stack.State.Resources.Where(r => !r.Replaced && r.Name.EndsWith("-second-round", StringComparison.Ordinal))
            .ToDictionary(r => r.Name.Split('-')[0], r => Commands.Variables((string)r.Inputs["stdin"]!)["RELEASE"]);
        foreach (var (node, release) in wanted)
        {
            var host = now.Hosts.Values.FirstOrDefault(h => h.Node == node);
            if (host?.Release != release)
            {
                yield return $"{node} runs {host?.Release ?? "nothing"}, the program wants {release}, but up reported success";
            }
            else if (!Rules.Serves(now, node))
            {
                yield return $"{node} does not serve, but up reported success";
            }
            else if (host.Configuration.Contains(Paths.Scratch, StringComparison.Ordinal) && !now.Parts.ContainsKey(host.Scratch ?? ""))
            {
                yield return $"{node} lacks its scratch volume, but up reported success";
            }
        }

        if (!wanted.Keys.ToHashSet().SetEquals(now.Cluster!.Members))
        {
            var planned = string.Join(", ", wanted.Keys.Order(StringComparer.Ordinal));
            yield return $"{string.Join(", ", now.Cluster.Members)} are members, and the program has {planned}";
        }

        var ips = stack.State.Outputs["nodeIps"]!.AsArray().Select(ip => (string?)ip).ToList();
        // The last resource that a killed run created is not in the state. Pulumi reports that, and the manual says what to do.
        var known = stack.State.Resources.Select(r => r.Id).ToHashSet();
        foreach (var (id, host) in now.Hosts.Where(h => known.Contains(h.Key) && !ips.Contains(Effects.PublicIp(now, h.Key))))
        {
            yield return $"nodeIps lack the address of {host.Node} ({id})";
        }

        if (Text(stack, "adminPassword") != $"password-of-{now.Cluster.Id}" || Text(stack, "clientUser") != now.Cluster.ClientUser)
        {
            yield return $"{Text(stack, "clientUser")} with {Text(stack, "adminPassword")} is not an account of {now.Cluster.Id}";
        }
    }

    private static string? Text(LivingStack stack, string output) =>
        stack.State.Outputs[output] is JsonObject secret ? (string?)secret["secret"] : (string?)stack.State.Outputs[output];
}
