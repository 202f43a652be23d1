using System.Collections.Immutable;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Infra.Stacks;

/// <summary>
/// If a resource's name, type or parent changes, Pulumi creates a new resource and deletes the old one, even a data volume. If you change a
/// line of the approved file, give that resource <c>Aliases</c> with its previous identity. UPDATE_APPROVED=1 rewrites the file.
/// </summary>
[Collection(PulumiCollection.Name)]
public sealed class ResourceNamesTests
{
    private static readonly ImmutableSortedDictionary<string, Dictionary<string, string>> Stacks =
        new Dictionary<string, Dictionary<string, string>>
        {
            ["1"] = new() { ["nodes"] = "1" },
            ["3"] = [],
            ["5"] = new() { ["nodes"] = "5" },
            ["balancer"] = new() { ["loadBalancer"] = "internal", ["clientsFrom"] = """["10.9.0.0/16"]""" },
        }.ToImmutableSortedDictionary(StringComparer.Ordinal);

    [Fact]
    public async Task Every_resource_has_its_approved_identity()
    {
        var stacks = new SortedDictionary<string, List<string>>(StringComparer.Ordinal);
        foreach (var (stack, settings) in Stacks)
        {
            foreach (var resource in (await StackRun.OfAsync(settings, leader: "node1")).Resources)
            {
                var name = $"{string.Join('$', resource.Parents.Append(resource.Type))}::{resource.Name}";
                _ = stacks.TryAdd(name, []);
                stacks[name].Add(stack);
            }
        }

        var text = string.Concat(stacks.Select(resource => $"{string.Join(' ', resource.Value),-14} {resource.Key}\n"));
        var file = Path.Combine(Repository.Root, "tests", "Infra", "Stacks", "Approved", "resources.txt");
        if (Environment.GetEnvironmentVariable("UPDATE_APPROVED") == "1")
        {
            File.WriteAllText(file, text);
        }

        Assert.Equal(File.ReadAllText(file), text);
    }
}
