using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Diagnostics;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Grpc.Net.Client;
using MySqlHa.Machines.Engine;
using MySqlHa.Tests.Infra.Cli.Terraform;

namespace MySqlHa.Tests.Infra.Cli;

/// <summary>Runs terraform-provider-aws, whose code Pulumi's AWS provider wraps. Each of its warnings counts as an error.</summary>
internal sealed class RealAwsProvider : IDisposable
{
    private readonly Process _process;
    private readonly GrpcChannel _channel;
    private readonly Schemas _schemas;

    /// <param name="aws">The endpoint of all services, and the proxy for any other address.</param>
    public RealAwsProvider(string program, string aws, string region)
    {
        var start = new ProcessStartInfo("/bin/sh", ["-c", "exec \"$0\" 2>/dev/null", program]) { RedirectStandardOutput = true };
        start.Environment.Clear();
        start.Environment["TF_PLUGIN_MAGIC_COOKIE"] = "d602bf8f470bc67ca7faa0386276bbdd4330efaf76d1a219cb4d6991ca9872b2";
        start.Environment["AWS_EC2_METADATA_DISABLED"] = "true";
        start.Environment["AWS_CONFIG_FILE"] = start.Environment["AWS_SHARED_CREDENTIALS_FILE"] = "/dev/null";
        start.Environment["AWS_ENDPOINT_URL"] = start.Environment["HTTP_PROXY"] = start.Environment["HTTPS_PROXY"] = aws;
        _process = Process.Start(start)!;
        var path = _process.StandardOutput.ReadLine()!.Split('|')[3];
        _channel = GrpcChannel.ForAddress("http://localhost", new GrpcChannelOptions
        {
            MaxReceiveMessageSize = null,
            HttpHandler = new SocketsHttpHandler
            {
                ConnectCallback = async (_, cancellation) =>
                {
                    var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
                    await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), cancellation);
                    return new NetworkStream(socket, ownsSocket: true);
                },
            },
        });
        _schemas = Client.GetSchema(new None());
        var settings = JsonNode.Parse("""{"accessKey": "a", "secretKey": "b", "s3UsePathStyle": true, "maxRetries": 2}""")!;
        settings["region"] = region;
        Require(Client.Configure(new Named { Name = "1.9.0", Value = TerraformValues.Pack(settings, _schemas.Provider) }).Remarks);
    }

    private Provider.ProviderClient Client => new(_channel);

    public IProvider For(string token) => new Resources(this, NameOf(token, _schemas.Resources.Keys));

    public object Answer(string token, ImmutableDictionary<string, object> arguments)
    {
        var name = NameOf(token.Replace(":get", ":", StringComparison.Ordinal), _schemas.Lookups.Keys);
        var question = new Named { Name = name, Value = TerraformValues.Pack(Json.From(arguments), _schemas.Lookups[name]) };
        Require(Client.ValidateDataSourceConfig(question).Remarks);
        var seen = Client.ReadDataSource(question);
        Require(seen.Remarks);
        return Json.To(TerraformValues.Unpack(seen.State)!);
    }

    public void Dispose()
    {
        _channel.Dispose();
        _process.Kill();
        _process.Dispose();
    }

    private static string NameOf(string token, ICollection<string> known) =>
        (token.Split(':', '/')[1], TerraformValues.Snake(token.Split(':')[2])) is var (module, name)
            ? new[] { $"aws_{module}_{name}", $"aws_{name}", $"aws_ec2_{name}", $"aws_{module}" }.First(known.Contains) : token;

    private static void Require(IEnumerable<Remark> remarks)
    {
        if (string.Join("; ", remarks.Select(remark => $"{remark.Summary} {remark.Detail}")) is { Length: > 0 } text)
        {
            throw new InvalidOperationException(text);
        }
    }

    private sealed class Resources(RealAwsProvider aws, string type) : IProvider
    {
        private static readonly string[] Lists = ["routes", "ingress", "egress", "inlinePolicy"];

        private readonly ConcurrentDictionary<string, Packed> _states = new();

        public bool MustReplace(string input, ResourceState old, JsonObject inputs) => false;

        public async Task<(string Id, JsonObject Outputs)> CreateAsync(
            string name, JsonObject inputs, StateFile state, CancellationToken cancellation)
        {
            var step = new Step { Name = type, Before = Pack(null), After = Pack(inputs), Configuration = Pack(inputs) };
            Require((await aws.Client.ValidateResourceTypeConfigAsync(
                new Named { Name = type, Value = step.After }, cancellationToken: cancellation)).Remarks);
            var planned = await aws.Client.PlanResourceChangeAsync(step, cancellationToken: cancellation);
            Require(planned.Remarks);
            (step.After, step.Notes) = (planned.State, planned.Notes);
            var made = await ApplyAsync(step);
            var outputs = TerraformValues.Unpack(made)!;
            _states[$"{outputs["id"]}"] = made;
            return ($"{outputs["id"]}", new JsonObject(outputs.Where(p => p.Value is JsonValue && !inputs.ContainsKey(p.Key))
                .Select(p => KeyValuePair.Create(p.Key, p.Value?.DeepClone()))));
        }

        public async Task<JsonObject> UpdateAsync(ResourceState old, JsonObject inputs, CancellationToken cancellation)
        {
            _states[old.Id] = await ApplyAsync(await PlanUpdateAsync(old, inputs));
            return old.Outputs;
        }

        public JsonObject Foreseen(ResourceState old) => old.Outputs;

        public Task DeleteAsync(ResourceState old, CancellationToken cancellation) =>
            ApplyAsync(new Step { Name = type, Before = _states[old.Id], After = Pack(null), Configuration = Pack(null) });

        public async Task<ResourceState?> ReadAsync(ResourceState old)
        {
            var seen = await aws.Client.ReadResourceAsync(new Named { Name = type, Value = _states[old.Id] });
            Require(seen.Remarks);
            if (TerraformValues.Unpack(seen.State) is not { } now)
            {
                return null;
            }

            _states[old.Id] = seen.State;
            if (!Lists.Any(now.ContainsKey))
            {
                return old;
            }

            // Where the provider would add or remove entries, the input counts as changed, so that the engine asks for an update.
            var planned = TerraformValues.Unpack((await PlanUpdateAsync(old, old.Inputs)).After)!;
            var inputs = old.Inputs.DeepClone().AsObject();
            foreach (var list in Lists.Where(list => (now[list] as JsonArray)?.Count != (planned[list] as JsonArray)?.Count))
            {
                inputs[list] = new JsonArray();
            }

            return old with { Inputs = inputs };
        }

        /// <summary>Throws if the provider would replace the resource.</summary>
        private async Task<Step> PlanUpdateAsync(ResourceState old, JsonObject inputs)
        {
            var step = new Step { Name = type, Before = _states[old.Id], Configuration = Pack(inputs) };
            step.After = TerraformValues.Proposed(step.Before, step.Configuration, aws._schemas.Resources[type]);
            var planned = await aws.Client.PlanResourceChangeAsync(step);
            Require(planned.Remarks);
            step.After = planned.State;
            step.Notes = planned.Notes;

            // By the protocol, a field that the provider names causes a replacement only if its value changes.
            var before = TerraformValues.Raw(step.Before);
            var after = TerraformValues.Raw(step.After);
            var cause = planned.Replacing.Select(path => path.Steps[0].Name)
                .FirstOrDefault(name => !JsonNode.DeepEquals(before[name], after[name]));
            return cause is null
                ? step
                : throw new InvalidOperationException($"the provider would replace {old.Name}: {cause} becomes '{after[cause]}'");
        }

        private Packed Pack(JsonNode? value) => TerraformValues.Pack(value, aws._schemas.Resources[type]);

        private async Task<Packed> ApplyAsync(Step step)
        {
            var applied = await aws.Client.ApplyResourceChangeAsync(step);
            Require(applied.Remarks);
            return applied.State;
        }
    }
}
