using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Text.Json;
using Moq;
using MySqlHa.Infra;
using MySqlHa.Infra.Census;
using MySqlHa.Infra.Plan;
using MySqlHa.Infra.Survey;
using Pulumi;
using Pulumi.Testing;
using Xunit;

namespace MySqlHa.Tests.Infra.Stacks;

/// <summary>One run of the whole program against mocks that answer like AWS and like machines on which every step succeeds.</summary>
internal sealed class StackRun : IMocks, IServiceProvider
{
    /// <summary>A string that appears in every secret and nowhere else.</summary>
    public const string Marker = "s3cr3t";

    /// <summary>It is outside of the team's VPC.</summary>
    public const string JumpHostAddress = "10.99.0.5";

    private static readonly string[] Secret = ["ring-key", "ring-key-now", "backup-key", "backup-key-now", "password", "page-token"];

    private readonly ConcurrentDictionary<(string Type, string Name), (ResourceArgs Args, ResourceOptions Options)> _asked = new();
    private readonly List<RecordedResource> _resources = [];
    private readonly bool _preview;

    private readonly FakeAws _aws;

    private StackRun(bool preview, string leader, bool first, FakeAws aws)
    {
        (_preview, _aws) = (preview, aws);
        Census.Setup(c => c.LeaderAsync(It.IsAny<IReadOnlyList<CensusNode>>(), It.IsAny<TimeSpan>()))
            .ReturnsAsync((IReadOnlyList<CensusNode> nodes, TimeSpan _) =>
                nodes.SingleOrDefault(node => node.Name == leader) ?? throw new NoLeaderException("nobody leads"));
        Census.Setup(c => c.JumpHostAddressAsync()).ReturnsAsync(Cidr.OfHost(JumpHostAddress));
        Census.Setup(c => c.MemberAsync(It.IsAny<IReadOnlyList<CensusNode>>()))
            .ReturnsAsync((IReadOnlyList<CensusNode> nodes) => first ? null : nodes.Single(node => node.Name == leader));
    }

    public IReadOnlyList<RecordedResource> Resources => _resources;

    /// <summary>Tokens of the providers' functions that were called, each with its arguments.</summary>
    public List<(string Token, ImmutableDictionary<string, object> Args)> Calls { get; } = [];

    public ImmutableDictionary<string, Output<object?>> Outputs { get; private set; } = ImmutableDictionary<string, Output<object?>>.Empty;

    public Mock<ICensus> Census { get; } = new(MockBehavior.Strict);

    /// <param name="first">Whether this is the first run, so the ring has no members yet.</param>
    /// <param name="volumes">The volumes that already exist.</param>
    /// <param name="aws">A fake account with other resources or failing look-ups.</param>
    public static async Task<StackRun> OfAsync(
        IReadOnlyDictionary<string, string>? settings = null, bool preview = false, string stack = "dev", string leader = "node2",
        bool first = false, IReadOnlyList<ExistingVolume>? volumes = null, FakeAws? aws = null)
    {
        var run = new StackRun(preview, leader, first, aws ?? new FakeAws { Volumes = volumes ?? [] });
        await run.RunAsync(settings, stack);
        return run;
    }

    /// <summary>Asserts that a preview or an <c>up</c> fails before registering any resource, and returns the error.</summary>
    public static async Task<string> RefusedAsync(IReadOnlyDictionary<string, string> settings, FakeAws aws, bool preview = true)
    {
        var run = new StackRun(preview, "node1", first: false, aws);
        var failure = await Assert.ThrowsAsync<RunException>(() => run.RunAsync(settings, "dev"));
        Assert.Equal("pulumi:pulumi:Stack", Assert.Single(run._asked.Keys).Type);
        return failure.Message;
    }

    /// <summary>Runs the survey of the account that the program makes before it creates anything.</summary>
    public static async Task<AwsSurvey> SurveyAsync(Settings settings, FakeAws aws)
    {
        var run = new StackRun(preview: true, "node1", first: false, aws);
        var options = new TestOptions { ProjectName = "mysql-ha-stack", StackName = "dev", OrganizationName = "shop" };
        AwsSurvey? survey = null;
        _ = await Deployment.TestAsync(run, options, async () =>
        {
            survey = await AwsSurvey.OfAsync(settings, run.Census.Object);
            return new Dictionary<string, object?>();
        });
        return survey!;
    }

    private async Task RunAsync(IReadOnlyDictionary<string, string>? settings, string stack)
    {
        var archive = Path.Combine(Path.GetTempPath(), $"mysqlha-{Guid.NewGuid():N}.tar.gz");
        await File.WriteAllTextAsync(archive, "an agent");
        var values = new Dictionary<string, string> { ["aws:region"] = Good.Region, ["mysql-ha-stack:agentArchive"] = archive };
        foreach (var (key, value) in settings ?? new Dictionary<string, string>())
        {
            values[key.Contains(':', StringComparison.Ordinal) ? key : $"mysql-ha-stack:{key}"] = value;
        }

        Environment.SetEnvironmentVariable("PULUMI_CONFIG", JsonSerializer.Serialize(values));
        Environment.SetEnvironmentVariable("PULUMI_CONFIG_SECRET_KEYS", """["mysql-ha-stack:sshPrivateKey", "mysql-ha-stack:agent"]""");
        try
        {
            var options = new TestOptions
            {
                ProjectName = "mysql-ha-stack", StackName = stack, OrganizationName = "shop", IsPreview = _preview,
            };
            _ = await Deployment.TestWithServiceProviderAsync<ClusterStack>(this, this, options);
        }
        finally
        {
            Environment.SetEnvironmentVariable("PULUMI_CONFIG", null);
            Environment.SetEnvironmentVariable("PULUMI_CONFIG_SECRET_KEYS", null);
            File.Delete(archive);
        }
    }

    public IEnumerable<RecordedResource> Of(string type) => _resources.Where(r => r.Type == type);

    public IEnumerable<RecordedResource> DataVolumes =>
        Of("aws:ebs/volume:Volume").Where(volume => volume.Name.EndsWith("-data", StringComparison.Ordinal));

    public RecordedResource Named(string name) =>
        _resources.Single(r => r.Name == name && !r.Type.StartsWith("mysqlha:", StringComparison.Ordinal));

    public object GetService(Type serviceType) => new ClusterStack(
        Census.Object,
        new StackOptions
        {
            ResourceTransformations =
            {
                args =>
                {
                    _asked[(args.Resource.GetResourceType(), args.Resource.GetResourceName())] = (args.Args, args.Options);
                    return null;
                },
            },
        });

    public Task<(string? id, object state)> NewResourceAsync(MockResourceArgs args)
    {
        var asked = _asked[(args.Type!, args.Name!)];
        lock (_resources)
        {
            _resources.Add(new RecordedResource(args.Type!, args.Name!, args.Inputs, _resources.Count)
            {
                Args = asked.Args,
                Options = asked.Options,
                Parents = [.. ParentsOf(asked.Options).Reverse()],
            });
        }

        return Task.FromResult<(string?, object)>(($"{args.Name}-id", _preview ? args.Inputs : args.Inputs.SetItems(OutputsOf(args))));
    }

    public Task<object> CallAsync(MockCallArgs args)
    {
        Calls.Add((args.Token!, args.Args));
        return Task.FromResult(_aws.Answer(args.Token!, args.Args));
    }

    public Task RegisterResourceOutputs(MockRegisterResourceOutputsRequest args)
    {
        if (args.Urn.Contains("::pulumi:pulumi:Stack::", StringComparison.Ordinal))
        {
            Outputs = args.Outputs;
        }

        return Task.CompletedTask;
    }

    private IEnumerable<string> ParentsOf(ResourceOptions options)
    {
        for (var parent = options.Parent; parent is not null;)
        {
            yield return parent.GetResourceType();
            parent = _asked[(parent.GetResourceType(), parent.GetResourceName())].Options.Parent;
        }
    }

    internal static Dictionary<string, object> OutputsOf(MockResourceArgs args) => args.Type switch
    {
        // The automatic public address, which a machine has until it gets its Elastic IP.
        "aws:ec2/instance:Instance" => new() { ["publicIp"] = $"203.0.113.{args.Name![4]}" },
        "aws:ec2/eip:Eip" => new() { ["publicIp"] = $"198.51.100.{args.Name![4]}" },
        "aws:ec2/keyPair:KeyPair" => new() { ["keyName"] = $"{args.Name}-7f3a" },
        "aws:lb/loadBalancer:LoadBalancer" => new() { ["arn"] = $"{args.Name}-arn", ["dnsName"] = $"{args.Name}-7f3a.elb.example" },
        "aws:lb/targetGroup:TargetGroup" => new() { ["arn"] = $"{args.Name}-arn" },
        "aws:s3/bucket:Bucket" => new() { ["arn"] = $"arn:aws:s3:::{args.Name}-id" },
        "aws:iam/role:Role" or "aws:iam/instanceProfile:InstanceProfile" => new() { ["name"] = $"{args.Name}-7f3a" },
        "command:local:Command" => new() { ["stdout"] = $"-----BEGIN\n{Marker}-{args.Name}\n-----END\nssh-ed25519 public-{args.Name}" },
        "command:remote:Command" => new() { ["stdout"] = $"{(Secret.Contains(args.Name) ? Marker : "stdout")}-{args.Name}" },
        _ => [],
    };
}
