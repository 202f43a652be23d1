using System.Diagnostics;
using MySqlHa.Machines.Hosts;

namespace MySqlHa.Machines.Engine;

/// <summary>Deletes resources, dependents first.</summary>
internal sealed class Deletion(StateFile state, IReadOnlyDictionary<string, IProvider> providers, EngineLog log, bool preview)
{
    /// <summary>Reports and keeps protected resources, keeps their dependencies, and deletes the rest. Any other failure aborts.</summary>
    public async Task AllAsync(IReadOnlyList<ResourceState> resources, CancellationToken cancellation)
    {
        var going = resources.Where(r => !r.Replaced).Select(r => r.Urn).ToHashSet();
        var kept = new List<ResourceState>();
        foreach (var resource in InOrder(resources))
        {
            if (kept.Any(k => k.Dependencies.Contains(resource.Urn)))
            {
                kept.Add(resource);
            }
            else if (resource.Treatment.Protect && !resource.Replaced)
            {
                kept.Add(resource);
                log.Line($" !  {resource.Title}: protected, and no longer in the program; it is not deleted");
            }
            else if (preview)
            {
                log.Did("-", resource.Title, EngineLog.WouldBe("deleted"));
            }
            else
            {
                await DeleteAsync(resource, going, cancellation);
                state.Remove(resource);
            }
        }

        if (kept.FirstOrDefault(k => k.Treatment.Protect && !k.Replaced) is { } first)
        {
            throw new MachinesException($"{first.Title}: protected, and no longer in the program; it is not deleted");
        }
    }

    /// <summary>
    /// Deletes a resource before its replacement is created. First deletes the dependents that must be replaced too, because they take an
    /// immutable input from it.
    /// </summary>
    /// <param name="isRegistered">Resources already registered in this run no longer depend on the old one.</param>
    /// <param name="throwIfOver">Throws if no new operation may start.</param>
    public async Task<ResourceState> BeforeReplacementAsync(ResourceState old, Func<string, bool> isRegistered, Action throwIfOver)
    {
        var going = new HashSet<string?> { old.Urn };
        var before = new List<ResourceState>();
        foreach (var resource in InOrder(state.Resources).AsEnumerable().Reverse())
        {
            var mayGo = !resource.PendingReplacement && resource.Order != old.Order && !isRegistered(resource.Urn ?? "");
            if (mayGo && GoesWith(resource, going))
            {
                before.Add(resource);
                _ = going.Add(resource.Urn);
            }
        }

        if (before.FirstOrDefault(r => r.Treatment.Protect && !r.Replaced) is { } kept)
        {
            throw new MachinesException($"{kept.Title} is protected, and would have to be replaced with it");
        }

        foreach (var resource in before.AsEnumerable().Reverse().Append(old))
        {
            if (preview)
            {
                continue;
            }

            throwIfOver();
            await DeleteAsync(resource, going, CancellationToken.None);
            if (resource.Replaced)
            {
                state.Remove(resource);
            }
            else
            {
                state.Change(resource, resource with { PendingReplacement = true });
            }
        }

        return old with { PendingReplacement = true };
    }

    private bool GoesWith(ResourceState resource, HashSet<string?> going) =>
        (resource.Treatment.DeletedWith is { } with && going.Contains(with))
        || resource.InputDependencies.Any(input =>
            input.Value.Any(going.Contains)
            && !resource.Treatment.IgnoreChanges.Any(path => Difference.Names(path, input.Key))
            && (providers[resource.Type].MustReplace(input.Key, resource, resource.Inputs)
                || resource.Treatment.ReplaceOnChanges.Any(path => path == "*" || Difference.Names(path, input.Key))));

    private async Task DeleteAsync(ResourceState resource, HashSet<string?> going, CancellationToken cancellation)
    {
        if (resource.Treatment.RetainOnDelete)
        {
            log.Did("-", resource.Title, "retained");
            return;
        }

        var clock = Stopwatch.StartNew();
        using (state.Begin(resource.Urn ?? resource.Name, "deleting"))
        {
            if (resource.Treatment.DeletedWith is not { } with || !going.Contains(with))
            {
                try
                {
                    await providers[resource.Type].DeleteAsync(resource, cancellation);
                }
                catch (MachinesException e)
                {
                    throw new MachinesException($"{resource.Title}: {e.Message}", e);
                }
            }
        }

        log.Did("-", resource.Title, "deleted", clock.Elapsed);
    }

    /// <summary>Dependents first; otherwise newest first.</summary>
    private static List<ResourceState> InOrder(IEnumerable<ResourceState> resources)
    {
        var left = resources.OrderByDescending(r => r.Order).ToList();
        var dependents = left.SelectMany(r => r.Dependencies).GroupBy(urn => urn).ToDictionary(urn => urn.Key, urn => urn.Count());
        var order = new List<ResourceState>();
        while (left.Count > 0)
        {
            var next = left.FirstOrDefault(r => dependents.GetValueOrDefault(r.Urn ?? "") == 0) ?? left[0];
            foreach (var urn in next.Dependencies)
            {
                dependents[urn]--;
            }

            order.Add(next);
            _ = left.Remove(next);
        }

        return order;
    }
}
