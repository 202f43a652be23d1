using System.Text.Json;
using MySqlHa.Infra.Plan;
using MySqlHa.Tests.Infra.Stacks;
using Pulumi;
using Pulumi.Utilities;

namespace MySqlHa.Tests.Contracts.Released;

/// <summary>A stack's identifiers in Pulumi: configuration keys, outputs, and each resource with type, name and parent.</summary>
internal static class StackFacts
{
    public static IEnumerable<string> OfConfiguration()
    {
        var standard = SettingsReader.Read("dev", Good.Region, new Dictionary<string, string>());
        return StackKeys.Names.Select(k => Facts.Of($"key {k}", "known"))
            .Concat(Facts.Values("by default", JsonSerializer.SerializeToNode(standard, AgentYamlFacts.Plain)));
    }

    public static async Task<IEnumerable<string>> OfAsync()
    {
        var facts = new List<string>();
        foreach (var nodes in new[] { "1", "3", "5" })
        {
            foreach (var balancer in new[] { "none", "internal" })
            {
                var settings = new Dictionary<string, string>
                {
                    ["nodes"] = nodes, ["loadBalancer"] = balancer, ["clientsFrom"] = """["10.9.0.0/16"]""",
                };
                var run = await StackRun.OfAsync(settings, leader: "node1");
                var subject = $"{nodes} nodes{(balancer == "none" ? "" : " behind a balancer")}";
                foreach (var resource in run.Resources)
                {
                    var identities = await IdentitiesAsync(resource, run.Resources);
                    facts.AddRange(identities.Select(i => Facts.Of($"{subject}, {i.Resource}, below {i.Parent}", "known")));
                }

                foreach (var (name, output) in run.Outputs)
                {
                    facts.Add(Facts.Of($"output {name}", await Output.IsSecretAsync(output) ? "secret" : "plain"));
                }
            }
        }

        return facts.Distinct();
    }

    /// <summary>The names by which the engine finds a resource in an older state: its own, and its and its parents' aliases.</summary>
    private static async Task<IReadOnlyList<(string Resource, string Parent)>> IdentitiesAsync(
        RecordedResource one, IReadOnlyList<RecordedResource> all)
    {
        var names = new List<string> { $"{one.Type} {one.Name}" };
        foreach (var given in one.Options.Aliases)
        {
            var alias = await OutputUtilities.GetValueAsync(given.ToOutput());
            names.Add($"{await OrAsync(alias.Type, one.Type)} {await OrAsync(alias.Name, one.Name)}");
        }

        var above = all.FirstOrDefault(r => one.Options.Parent is { } p && (r.Type, r.Name) == (p.GetResourceType(), p.GetResourceName()));
        var parents = above is null ? ["the stack"] : (await IdentitiesAsync(above, all)).Select(i => i.Resource).Distinct();
        return [.. parents.SelectMany(parent => names.Select(name => (name, parent)))];
    }

    private static async Task<string> OrAsync(Input<string>? given, string otherwise) =>
        given is null ? otherwise : await OutputUtilities.GetValueAsync(given.ToOutput());
}
