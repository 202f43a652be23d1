using System.Collections.Immutable;
using System.Text.Json.Nodes;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;
using MySqlHa.Machines.Engine;
using MySqlHa.Tests.Infra.Cli.Wire;

namespace MySqlHa.Tests.Infra.Cli;

/// <summary>Serves the stand-ins of the AWS and command providers to Pulumi's engine.</summary>
/// <param name="state">What the providers have made. Pulumi keeps its own state.</param>
/// <param name="call">Answers look-ups.</param>
internal sealed class ProviderService(
    IReadOnlyDictionary<string, IProvider> providers, StateFile state, Func<string, ImmutableDictionary<string, object>, object> call)
    : ResourceProvider.ResourceProviderBase
{
    private const int Same = 1, Different = 2;

    public override Task<None> Attach(None request, ServerCallContext context) => Task.FromResult(new None());

    public override Task<None> GetPluginInfo(None request, ServerCallContext context) => Task.FromResult(new None());

    public override Task<None> Cancel(None request, ServerCallContext context) => Task.FromResult(new None());

    public override Task<Abilities> Configure(None request, ServerCallContext context) =>
        Task.FromResult(new Abilities { Previews = true });

    public override Task<Values> Check(Unchecked request, ServerCallContext context) =>
        Task.FromResult(new Values { All = request.Inputs });

    public override Task<Values> Invoke(Lookup request, ServerCallContext context) =>
        Task.FromResult(new Values { All = Joined(Json.From(call(request.Token, Json.To(Read(request.Arguments))))!.AsObject(), []) });

    public override Task<Changes> Diff(Comparison request, ServerCallContext context)
    {
        var (old, inputs) = (Find(request.Id, request.Urn), Read(request.Inputs));
        var changed = Json.Changed(Compared(old.Inputs), Compared(inputs));
        return Task.FromResult(new Changes
        {
            Kind = changed.Count == 0 ? Same : Different,
            Paths = { changed.Select(name => name == "triggers" ? "triggers[0]" : name) },
            Replacing = { changed.Where(name => providers[old.Type].MustReplace(name, old, inputs)) },
        });

        static JsonObject Compared(JsonObject all) =>
            new(all.Select(p => KeyValuePair.Create(p.Key, ((p.Value as JsonObject)?[Json.AssetHash] ?? p.Value)?.DeepClone())));
    }

    public override async Task<Existing> Create(Creation request, ServerCallContext context)
    {
        if (request.Preview)
        {
            return new Existing { Outputs = request.Inputs };
        }

        var (type, name, inputs) = (Urn.TypeOf(request.Urn), Urn.NameOf(request.Urn), Read(request.Inputs));
        var (id, outputs) = await providers[type].CreateAsync(name, inputs, state, CancellationToken.None);
        state.Add(new ResourceState(type, name, id, inputs, outputs, new ResourceTreatment(), 0) { Urn = request.Urn }, null);
        return new Existing { Id = id, Outputs = Joined(inputs, outputs) };
    }

    public override async Task<Existing> Read(Identity request, ServerCallContext context)
    {
        var old = Find(request.Id, request.Urn);
        var now = await providers[old.Type].ReadAsync(old);
        state.Change(old, now ?? old);
        return now is null ? new Existing() : new Existing { Id = now.Id, Outputs = Joined(now.Inputs, now.Outputs) };
    }

    public override async Task<Values> Update(Change request, ServerCallContext context)
    {
        var (old, inputs) = (Find(request.Id, request.Urn), Read(request.Inputs));
        if (request.Preview)
        {
            return new Values { All = Joined(inputs, providers[old.Type].Foreseen(old)) };
        }

        // The command provider takes an ignored asset from the old state, which the engine sends without the asset's path.
        _ = request.Ignored.Contains("source") && inputs["source"]!.AsObject().Remove("path");
        var outputs = await providers[old.Type].UpdateAsync(old, inputs, CancellationToken.None);
        state.Change(old, old with { Inputs = inputs, Outputs = outputs });
        return new Values { All = Joined(inputs, outputs) };
    }

    public override async Task<None> Delete(Identity request, ServerCallContext context)
    {
        var old = Find(request.Id, request.Urn);
        await providers[old.Type].DeleteAsync(old, CancellationToken.None);
        state.Remove(old);
        return new None();
    }

    private static JsonObject Read(Struct? values)
    {
        var all = JsonNode.Parse($"{values ?? new Struct()}")!.AsObject();
        if (all["source"] is JsonObject asset)
        {
            (asset[Json.AssetPath], asset[Json.AssetHash]) = ((string?)asset["path"], (string?)asset["hash"]);
        }

        return all;
    }

    private static Struct Joined(JsonObject inputs, JsonObject outputs)
    {
        var all = Struct.Parser.ParseJson(inputs.ToJsonString());
        all.MergeFrom(Struct.Parser.ParseJson(outputs.ToJsonString()));
        return all;
    }

    private ResourceState Find(string id, string urn) => state.Resources.Last(r => r.Id == id && r.Type == Urn.TypeOf(urn));
}
