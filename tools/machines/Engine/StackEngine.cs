using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Diagnostics;
using System.Text.Json.Nodes;
using MySqlHa.Machines.Hosts;
using Pulumi;
using Pulumi.Testing;
using Pulumi.Utilities;

namespace MySqlHa.Machines.Engine;

/// <summary>
/// Stands in for Pulumi's engine for the types that have a provider. Compares registered resources with the state, and creates, updates or
/// replaces them. Unregistered resources are deleted after the run, newest first. After a failure, running operations finish but none
/// start; the state is kept, so the next run resumes.
/// </summary>
/// <param name="call">Answers the providers' functions: the token and the arguments.</param>
internal sealed class StackEngine(
    StateFile state, IReadOnlyDictionary<string, IProvider> providers, Registrations registrations, EngineLog log, bool preview,
    Func<string, ImmutableDictionary<string, object>, object> call) : IMocks
{
    private readonly ConcurrentDictionary<string, bool> _registered = new();
    // Existing resources that were registered again, keyed by creation order because their URN may have changed.
    private readonly ConcurrentDictionary<int, bool> _matched = new();
    private readonly ConcurrentQueue<string> _failures = new();
    private readonly ConcurrentDictionary<string, JsonObject> _outputs = new();
    private readonly List<Task> _underWay = [];
    // Parents of the resources that existed before this run.
    private readonly HashSet<string> _parents = [.. state.Resources.Select(r => r.Parent).OfType<string>()];
    private bool _closed;

    /// <summary>One sentence each.</summary>
    public IReadOnlyList<string> Failures => [.. _failures];

    /// <summary>The stack's registered outputs. A secret one is an object with a property <c>secret</c>.</summary>
    public JsonObject Outputs => _outputs.GetValueOrDefault("stack") ?? [];

    private Deletion Deletion => new(state, providers, log, preview);

    public async Task<(string? id, object state)> NewResourceAsync(MockResourceArgs args)
    {
        var asked = registrations.Of(args.Type!, args.Name!);
        if (asked.Treatment.IsComponent)
        {
            return (null, ImmutableDictionary<string, object>.Empty);
        }

        var title = ResourceState.TitleOf(asked.Type, asked.Name);
        var ended = new TaskCompletionSource();
        lock (_underWay)
        {
            ThrowIfOver();
            _underWay.Add(ended.Task);
        }

        try
        {
            if (!_registered.TryAdd(asked.Urn, true))
            {
                throw new MachinesException("duplicate resource: it is registered twice");
            }

            return await RegisterAsync(asked, title, Json.FromInputs(args.Inputs));
        }
        catch (Exception e) when (e is not SkippedException)
        {
            var sentence = $"{title}: {e.Message}";
            _failures.Enqueue(sentence);
            log.Did("!", title, "failed");
            throw new MachinesException(sentence, e);
        }
        finally
        {
            ended.SetResult();
        }
    }

    /// <summary>Blocks new operations and waits for running ones. A program that throws in its constructor does not wait.</summary>
    public async Task SettleAsync()
    {
        Task[] underWay;
        lock (_underWay)
        {
            _closed = true;
            underWay = [.. _underWay];
        }

        await Task.WhenAll(underWay);
    }

    public Task<object> CallAsync(MockCallArgs args) => Task.FromResult(call(args.Token!, args.Args));

    public async Task RegisterResourceOutputs(MockRegisterResourceOutputsRequest args)
    {
        if (!args.Urn.Contains("::pulumi:pulumi:Stack::", StringComparison.Ordinal))
        {
            return;
        }

        var outputs = new JsonObject();
        foreach (var (name, output) in args.Outputs)
        {
            var read = new TaskCompletionSource<JsonNode?>();
            _ = output.Apply(value => read.TrySetResult(Json.From(value)));
            if (preview)
            {
                continue; // an unknown output never resolves
            }

            var value = await read.Task;
            outputs[name] = await Output.IsSecretAsync(output) ? new JsonObject { ["secret"] = value } : value;
        }

        _outputs["stack"] = outputs;
    }

    /// <summary>After a successful run, deletes unregistered and replaced resources.</summary>
    public async Task DeleteTheRestAsync(CancellationToken cancellation)
    {
        bool IsWanted(ResourceState resource) => _matched.ContainsKey(resource.Order) || _registered.ContainsKey(resource.Urn ?? "");
        foreach (var gone in state.Resources.Where(r => r.PendingReplacement && !IsWanted(r)))
        {
            state.Remove(gone);
        }

        await Deletion.AllAsync([.. state.Resources.Where(r => r.Replaced || !IsWanted(r))], cancellation);
    }

    /// <summary>Deletes all resources. Throws before deleting any if one is protected.</summary>
    public async Task DestroyAsync(CancellationToken cancellation)
    {
        var all = state.Resources;
        if (all.Where(r => r.Treatment.Protect && !r.Replaced).Select(r => r.Title).ToList() is { Count: > 0 } kept)
        {
            throw new MachinesException(
                $"{string.Join(", ", kept)}: protected, so nothing is destroyed; set protectData to false and run up first");
        }

        await Deletion.AllAsync(all, cancellation);
    }

    /// <summary>Updates the state from the real resources, and drops those that are gone.</summary>
    public async Task RefreshAsync()
    {
        foreach (var resource in state.Resources.Where(r => !r.PendingReplacement))
        {
            var now = await providers[resource.Type].ReadAsync(resource);
            if (now is null)
            {
                log.Line($" ~  {resource.Title} is gone");
                state.Remove(resource);
            }
            else if (now.Unfinished is not null || Json.Changed(now.Inputs, resource.Inputs).Count > 0
                || Json.Changed(now.Outputs, resource.Outputs).Count > 0)
            {
                state.Change(resource, now with { Unfinished = null });
            }
        }
    }

    /// <summary>Throws if no new operation may start.</summary>
    private void ThrowIfOver()
    {
        if (_closed || state.IsCut || !_failures.IsEmpty)
        {
            throw new SkippedException();
        }
    }

    private async Task<(string? Id, object State)> RegisterAsync(Registration asked, string title, JsonObject inputs)
    {
        var provider = providers.GetValueOrDefault(asked.Type)
            ?? throw new MachinesException($"the machines have no resource of type {asked.Type}");
        var wanted = await WantedAsync(asked, inputs);
        var old = state.Find(asked.Urn, await asked.AliasesAsync(_parents.Contains));
        if (old is null)
        {
            return await MakeAsync(provider, wanted, null, "+", "created");
        }

        _matched[old.Order] = true;
        if (old.PendingReplacement)
        {
            return await MakeAsync(provider, wanted, old, "+-", "replaced");
        }

        // Ignored inputs keep their old values, but a replacement uses the program's current ones.
        var kept = Difference.WithIgnored(inputs, old.Inputs, asked.Treatment.IgnoreChanges);
        var changed = Json.Changed(old.Inputs, kept);
        var now = wanted with { Id = old.Id, Inputs = kept, Outputs = old.Outputs, Order = old.Order };
        if (changed.Count == 0 && old.Unfinished is null)
        {
            log.Counted("unchanged");
            if (!preview)
            {
                state.Change(old, now);
            }

            return (old.Id, Known(kept, old.Outputs));
        }

        if (changed.Any(input => provider.MustReplace(input, old, kept))
            || asked.Treatment.ReplaceOnChanges.Any(path => Difference.At(path, changed, old.Inputs, kept)))
        {
            return await ReplaceAsync(provider, old, wanted, changed);
        }

        if (preview)
        {
            log.Did("~", $"{title} ({string.Join(", ", changed)})", EngineLog.WouldBe("updated"));
            return (old.Id, Known(kept, provider.Foreseen(old)));
        }

        return await UpdateAsync(provider, old, now);
    }

    private async Task<ResourceState> WantedAsync(Registration asked, JsonObject inputs)
    {
        var byInput = (await DependencyReader.OfInputsAsync(asked.Args)).ToDictionary(
            p => p.Key, IReadOnlyList<string> (p) => [.. registrations.Made(p.Value)]);
        var listed = await OutputUtilities.GetValueAsync(asked.Options.DependsOn.ToOutput());
        var waitedFor = registrations.Made(listed.IsDefault ? [] : listed);
        return new ResourceState(asked.Type, asked.Name, "", inputs, [], asked.Treatment, 0)
        {
            Urn = asked.Urn,
            Parent = asked.Parent?.Urn,
            Dependencies = [.. waitedFor.Concat(byInput.Values.SelectMany(urns => urns)).Distinct()],
            InputDependencies = byInput,
        };
    }

    private async Task<(string? Id, object State)> UpdateAsync(IProvider provider, ResourceState old, ResourceState wanted)
    {
        var clock = Stopwatch.StartNew();
        using (state.Begin(wanted.Urn!, "updating"))
        {
            try
            {
                wanted = wanted with { Outputs = await provider.UpdateAsync(old, wanted.Inputs, CancellationToken.None) };
            }
            catch (UnfinishedException e)
            {
                state.Change(old, wanted with { Outputs = e.Outputs, Unfinished = e.Message });
                throw;
            }

            state.Change(old, wanted);
        }

        log.Did("~", wanted.Title, "updated", clock.Elapsed);
        return (wanted.Id, Known(wanted.Inputs, wanted.Outputs));
    }

    private async Task<(string? Id, object State)> ReplaceAsync(
        IProvider provider, ResourceState old, ResourceState wanted, IReadOnlyList<string> changed)
    {
        // One run may both unprotect and replace a resource.
        if (old.Treatment.Protect && wanted.Treatment.Protect)
        {
            throw new MachinesException($"protected, and a change of {string.Join(", ", changed)} would replace it");
        }

        if (wanted.Treatment.DeleteBeforeReplace)
        {
            old = await Deletion.BeforeReplacementAsync(old, _registered.ContainsKey, ThrowIfOver);
            ThrowIfOver();
        }

        return await MakeAsync(provider, wanted, old, "+-", "replaced");
    }

    private async Task<(string? Id, object State)> MakeAsync(
        IProvider provider, ResourceState wanted, ResourceState? old, string sign, string word)
    {
        if (preview)
        {
            log.Did(sign, wanted.Title, EngineLog.WouldBe(word));
            return (null, Known(wanted.Inputs, []));
        }

        var clock = Stopwatch.StartNew();
        using (state.Begin(wanted.Urn!, "creating"))
        {
            try
            {
                var (id, outputs) = await provider.CreateAsync(wanted.Name, wanted.Inputs, state, CancellationToken.None);
                wanted = wanted with { Id = id, Outputs = outputs };
            }
            catch (UnfinishedException e)
            {
                state.Add(wanted with { Id = e.Id, Outputs = e.Outputs, Unfinished = e.Message }, old);
                throw;
            }

            state.Add(wanted, old);
        }

        log.Did(sign, wanted.Title, word, clock.Elapsed);
        return (wanted.Id, Known(wanted.Inputs, wanted.Outputs));
    }

    private static ImmutableDictionary<string, object> Known(JsonObject inputs, JsonObject outputs) =>
        // A program cannot read an asset back.
        Json.To(inputs).RemoveRange(inputs.Where(p => p.Value is JsonObject map && map.ContainsKey(Json.AssetHash)).Select(p => p.Key))
            .SetItems(Json.To(outputs));
}
