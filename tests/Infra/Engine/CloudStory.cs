using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Moq;
using MySqlHa.Infra;
using MySqlHa.Infra.Census;
using MySqlHa.Machines.Engine;
using MySqlHa.Tests.Infra.Stacks;

namespace MySqlHa.Tests.Infra.Engine;

/// <summary>
/// Runs the program repeatedly on an engine that keeps state as Pulumi does, against a fake account that records all operations. Steps on
/// machines succeed unless the test makes one fail.
/// </summary>
internal sealed class CloudStory : IProvider
{
    private const string Volume = "aws:ebs/volume:Volume";
    private const string Attachment = "aws:ec2/volumeAttachment:VolumeAttachment";
    private const string Instance = "aws:ec2/instance:Instance";
    private const string Running = "aws:ec2transitgateway/instanceState:InstanceState";

    // Inputs that force a replacement, by resource type.
    private static readonly Dictionary<string, string[]> Fixed = new()
    {
        [Volume] = ["availabilityZone", "encrypted", "kmsKeyId"],
        [Attachment] = ["deviceName", "instanceId", "volumeId"],
        [Instance] = ["subnetId", "privateIp", "ami", "keyName"],
        [Running] = ["instanceId"],
        ["aws:ec2/subnet:Subnet"] = ["vpcId", "cidrBlock", "availabilityZone"],
        ["aws:ec2/vpc:Vpc"] = ["cidrBlock"],
    };

    private readonly StateFile _state = new(null);
    private readonly ConcurrentDictionary<string, bool> _off = new();
    private readonly ConcurrentQueue<string> _done = new();
    private int _ids;

    /// <summary>Name of the step that fails.</summary>
    public string? Fails { get; set; }

    /// <summary>The output of the last run.</summary>
    public string Log { get; private set; } = "";

    public IReadOnlyList<ResourceState> Resources => _state.Resources;

    /// <summary>Returns and clears the recorded events, in order: remote steps, machine stops and starts, and volume deletions.</summary>
    public IReadOnlyList<string> Done()
    {
        var done = _done.ToArray();
        _done.Clear();
        return done;
    }

    public async Task<bool> UpAsync(params (string Key, string Value)[] settings)
    {
        var archive = Path.GetTempFileName() + ".tar.gz";
        await File.WriteAllTextAsync(archive, "an agent");
        var census = new Mock<ICensus>();
        _ = census.Setup(c => c.LeaderAsync(It.IsAny<IReadOnlyList<CensusNode>>(), It.IsAny<TimeSpan>()))
            .ReturnsAsync((IReadOnlyList<CensusNode> nodes, TimeSpan _) => nodes[0]);
        var output = new StringWriter();
        var configuration = settings.Append(("agentArchive", archive)).Append(("aws:region", Good.Region));
        try
        {
            return await new MySqlHa.Machines.Engine.StackRun(
                options => new ClusterStack(census.Object, options), _state, _ => new All(this), output)
                .UpAsync(configuration.ToDictionary(s => s.Item1, s => s.Item2), preview: false, refresh: true, default);
        }
        finally
        {
            Log = output.ToString();
            File.Delete(archive);
        }
    }

    /// <summary>Stops a machine in AWS, outside the stack.</summary>
    public void Stop(string machine) => _off[IdOf(machine)] = true;

    /// <summary>Removes a resource from the state, so that Pulumi creates a new one.</summary>
    public void Forget(string name) => _state.Remove(_state.Resources.Last(resource => resource.Name == name));

    public bool IsOff(string machine) => _off.ContainsKey(IdOf(machine));

    public bool MustReplace(string input, ResourceState old, JsonObject inputs) =>
        input == "triggers" || Fixed.GetValueOrDefault(old.Type, []).Contains(input);

    public Task<(string Id, JsonObject Outputs)> CreateAsync(
        string name, JsonObject inputs, StateFile state, CancellationToken cancellation)
    {
        if (inputs.ContainsKey("connection"))
        {
            Run(name);
        }
        else if ((string?)inputs["state"] == "running" && _off.TryRemove((string)inputs["instanceId"]!, out _))
        {
            _done.Enqueue($"start {name.Split('-')[0]}");
        }

        var number = Interlocked.Increment(ref _ids);
        var id = inputs.ContainsKey("state") ? (string)inputs["instanceId"]! : $"{name}-{number}";
        return Task.FromResult((id, Outputs(name)));
    }

    public Task<JsonObject> UpdateAsync(ResourceState old, JsonObject inputs, CancellationToken cancellation)
    {
        if (inputs.ContainsKey("connection"))
        {
            Run(old.Name);
        }
        else if (old.Type == Running && _off.TryRemove(old.Id, out _))
        {
            _done.Enqueue($"start {old.Name.Split('-')[0]}");
        }
        else if (old.Type == Instance && Json.Changed(old.Inputs, inputs).Contains("instanceType"))
        {
            _done.Enqueue($"restart {old.Name.Split('-')[0]}");
        }

        return Task.FromResult(old.Outputs);
    }

    public Task DeleteAsync(ResourceState old, CancellationToken cancellation)
    {
        if (old.Type == Volume)
        {
            _done.Enqueue($"delete {old.Name}");
        }
        else if (old.Type == Attachment)
        {
            _off[(string)old.Inputs["instanceId"]!] = true;
            _done.Enqueue($"stop {old.Name.Split('-')[0]}");
        }

        return Task.CompletedTask;
    }

    public Task<ResourceState?> ReadAsync(ResourceState old)
    {
        if (old.Type != Running || !_off.ContainsKey(old.Id))
        {
            return Task.FromResult<ResourceState?>(old);
        }

        var inputs = old.Inputs.DeepClone().AsObject();
        inputs["state"] = "stopped";
        return Task.FromResult<ResourceState?>(old with { Inputs = inputs });
    }

    public JsonObject Foreseen(ResourceState old) => old.Outputs;

    private static JsonObject Outputs(string name) => new()
    {
        ["stdout"] = "-----BEGIN\nkey\n-----END\nssh-ed25519 AAAA",
        ["stderr"] = "",
        ["publicIp"] = "198.51.100.1",
        ["keyName"] = name,
        ["arn"] = name,
        ["dnsName"] = name,
    };

    private void Run(string step)
    {
        _done.Enqueue(step);
        if (step == Fails)
        {
            throw new InvalidOperationException($"{step} failed");
        }
    }

    private string IdOf(string name) => _state.Resources.Last(resource => resource.Name == name && !resource.Replaced).Id;

    /// <summary>Returns the same provider for every type.</summary>
    private sealed class All(IProvider one) : Dictionary<string, IProvider>, IReadOnlyDictionary<string, IProvider>
    {
        IProvider IReadOnlyDictionary<string, IProvider>.this[string key] => one;

        bool IReadOnlyDictionary<string, IProvider>.TryGetValue(string key, out IProvider value)
        {
            value = one;
            return true;
        }

        bool IReadOnlyDictionary<string, IProvider>.ContainsKey(string key) => true;
    }
}
