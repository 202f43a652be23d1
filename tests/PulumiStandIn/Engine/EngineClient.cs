using Google.Protobuf.WellKnownTypes;
using Grpc.Net.Client;
using Pulumi.Utilities;
using Pulumi.Wire;

namespace Pulumi;

/// <summary>Talks to Pulumi's own engine.</summary>
internal sealed class EngineClient(string monitor, string engine) : IDisposable
{
    private readonly GrpcChannel _monitor = Open(monitor);
    private readonly GrpcChannel _engine = Open(engine);

    private ResourceMonitor.ResourceMonitorClient Monitor => new(_monitor);

    /// <param name="severity">1: information; 2: warning; 3: error.</param>
    public async Task LogAsync(int severity, string text) =>
        await new Engine.EngineClient(_engine).LogAsync(new Line { Severity = severity, Text = text });

    public async Task<object?> InvokeAsync(string token, Dictionary<string, OutputData> arguments, Resource? parent)
    {
        var answer = await Monitor.InvokeAsync(
            new Question { Token = token, Arguments = WireValues.Of(arguments), Provider = await ProviderAsync(token, parent) });
        return WireValues.Read(Value.ForStruct(answer.Result)).Value;
    }

    /// <summary>Returns the outputs, with "urn" and "id".</summary>
    public async Task<Dictionary<string, OutputData>> RegisterAsync(
        Resource resource, Resource? parent, ResourceArgs args, ResourceOptions options)
    {
        var (inputs, custom) = (await args.EachAsync(), options as CustomResourceOptions);
        var listed = await OutputUtilities.GetValueAsync(options.DependsOn.AsOutput());
        var wanted = new Wanted
        {
            Type = resource.GetResourceType(),
            Name = resource.GetResourceName(),
            Parent = await TextAsync(parent?.Urn),
            Provider = await ProviderAsync(resource.GetResourceType(), parent),
            Custom = custom is not null,
            Inputs = WireValues.Of(inputs),
            Protect = options.Protect == true,
            Dependencies = { await UrnsAsync(inputs.Values.SelectMany(input => input.Resources).Concat(listed.IsDefault ? [] : listed)) },
            DeleteBeforeReplace = custom?.DeleteBeforeReplace == true,
            DeleteBeforeReplaceDefined = custom?.DeleteBeforeReplace is not null,
            IgnoreChanges = { options.IgnoreChanges },
            AcceptSecrets = true,
            SecretOutputs = { custom?.AdditionalSecretOutputs ?? [] },
            ReplaceOnChanges = { options.ReplaceOnChanges },
            RetainOnDelete = options.RetainOnDelete == true,
            Aliases = { await Task.WhenAll(options.Aliases.Select(FormerAsync)) },
            DeletedWith = await TextAsync(options.DeletedWith?.Urn),
        };
        foreach (var (name, input) in inputs)
        {
            wanted.InputDependencies[name] = new Urns { All = { await UrnsAsync(input.Resources) } };
        }

        var made = options.Id is { } id ? await ReadAsync(wanted, id) : await Monitor.RegisterResourceAsync(wanted);
        var outputs = (made.Outputs?.Fields ?? []).ToDictionary(p => p.Key, p => WireValues.Read(p.Value));
        (outputs["urn"], outputs["id"]) = (OutputData.Plain(made.Urn), OutputData.Plain(made.Id) with { Known = made.Id.Length > 0 });
        return outputs;
    }

    public async Task RegisterOutputsAsync(string urn, Dictionary<string, OutputData> outputs) =>
        await Monitor.RegisterResourceOutputsAsync(new Results { Urn = urn, Outputs = WireValues.Of(outputs) });

    public void Dispose()
    {
        _monitor.Dispose();
        _engine.Dispose();
    }

    /// <summary>A resource with a given id exists already, and is only read.</summary>
    private async Task<Registered> ReadAsync(Wanted wanted, Input<string> id)
    {
        var sought = new Sought
        {
            Id = await TextAsync(id.ToOutput()),
            Type = wanted.Type,
            Name = wanted.Name,
            Parent = wanted.Parent,
            Inputs = wanted.Inputs,
            AcceptSecrets = true,
        };
        var found = await Monitor.ReadResourceAsync(sought);
        return new Registered { Urn = found.Urn, Id = sought.Id, Outputs = found.Outputs };
    }

    private static GrpcChannel Open(string address) => GrpcChannel.ForAddress($"http://{address}");

    private static async Task<string> TextAsync(Output<string>? text) => text is null ? "" : await OutputUtilities.GetValueAsync(text);

    private static async Task<string> ProviderAsync(string token, Resource? parent) =>
        parent?.Providers.FirstOrDefault(p => p.GetResourceType() == $"pulumi:providers:{token.Split(':')[0]}") is { } provider
            ? $"{await TextAsync(provider.Urn)}::{await TextAsync(provider.Id)}" : "";

    /// <summary>A component stands for the resources in it.</summary>
    private static Task<string[]> UrnsAsync(IEnumerable<Resource> resources) =>
        Task.WhenAll(resources.SelectMany(r => r.WithChildren()).OfType<CustomResource>().Distinct().Select(r => TextAsync(r.Urn)));

    private static async Task<FormerUrn> FormerAsync(Input<Alias> given)
    {
        var alias = await OutputUtilities.GetValueAsync(given.ToOutput());
        var parts = new FormerParts
        {
            Name = await TextAsync(alias.Name?.ToOutput()),
            Type = await TextAsync(alias.Type?.ToOutput()),
            Stack = await TextAsync(alias.Stack?.ToOutput()),
            Project = await TextAsync(alias.Project?.ToOutput()),
            ParentUrn = await TextAsync(alias.Parent?.Urn ?? alias.ParentUrn?.ToOutput()),
        };
        if (alias.NoParent)
        {
            parts.NoParent = true;
        }

        return alias.Urn is null ? new FormerUrn { Parts = parts } : new FormerUrn { Urn = alias.Urn };
    }
}
