using System.Collections.Concurrent;
using MySqlHa.Machines.Hosts;
using Pulumi;

namespace MySqlHa.Machines.Engine;

/// <summary>Records each resource with its options as it is registered, by a transformation: the SDK's way to see all of them.</summary>
public sealed class Registrations(string project, string stack)
{
    private readonly ConcurrentDictionary<Resource, Registration> _all = new(ReferenceEqualityComparer.Instance);
    private readonly ConcurrentDictionary<(string Type, string Name), List<Registration>> _named = new();

    public ResourceTransformationResult? Read(ResourceTransformationArgs args)
    {
        var (resource, options) = (args.Resource, args.Options);
        var parent = options.Parent is { } above ? _all.GetValueOrDefault(above) : null;
        var (type, name) = (resource.GetResourceType(), resource.GetResourceName());
        var made = new Registration(
            project, stack, Urn.Of(project, stack, parent?.Urn, type, name), resource, parent, args.Args, options,
            new ResourceTreatment
            {
                IsComponent = resource is ComponentResource,
                Protect = options.Protect ?? parent?.Treatment.Protect ?? false,
                RetainOnDelete = options.RetainOnDelete == true,
                DeleteBeforeReplace = options is CustomResourceOptions { DeleteBeforeReplace: true },
                ReplaceOnChanges = [.. options.ReplaceOnChanges],
                IgnoreChanges = [.. options.IgnoreChanges],
                DeletedWith = options.DeletedWith is { } with ? _all[with].Urn : null,
            });
        _all[resource] = made;
        var same = _named.GetOrAdd((type, name), _ => []);
        lock (same)
        {
            same.Add(made);
        }

        return null;
    }

    /// <summary>Looks up by type and name, which is all that mocks receive.</summary>
    internal Registration Of(string type, string name) => _named.GetValueOrDefault((type, name)) switch
    {
        [var one] => one,
        null or [] => throw new InvalidOperationException($"{ResourceState.TitleOf(type, name)} was never registered"),
        _ => throw new MachinesException(
            $"{ResourceState.TitleOf(type, name)}: two parents have a resource of this type and name, and mocks cannot tell them apart"),
    };

    /// <summary>The URNs of the custom resources among these, with components expanded to their descendants.</summary>
    internal IEnumerable<string> Made(IEnumerable<Resource> resources)
    {
        var asked = resources.ToHashSet<Resource>(ReferenceEqualityComparer.Instance);
        return _all.Values.Where(r => !r.Treatment.IsComponent && Above(r).Any(a => asked.Contains(a.Resource))).Select(r => r.Urn)
            .Distinct().Order(StringComparer.Ordinal);
    }

    private static IEnumerable<Registration> Above(Registration registration)
    {
        yield return registration;
        for (var above = registration.Parent; above is { Treatment.IsComponent: true }; above = above.Parent)
        {
            yield return above;
        }
    }
}
