using System.Collections.Immutable;
using System.Text.Json;
using Moq;
using MySqlHa.Infra.Census;
using Pulumi;
using Pulumi.Testing;

namespace MySqlHa.Tests.Infra.Stacks;

/// <summary>One run of a user's program against the mocks of <see cref="StackRun"/>.</summary>
internal sealed class ProgramRun(bool preview) : IMocks
{
    private static readonly Lazy<string> Built = new(() =>
    {
        var folder = Directory.CreateTempSubdirectory("mysqlha-agent-").FullName;
        AppDomain.CurrentDomain.ProcessExit += (_, _) => Directory.Delete(folder, recursive: true);
        var archive = Path.Combine(folder, "agent.tar.gz");
        File.WriteAllText(archive, "an agent");
        return archive;
    });

    private readonly FakeAws _aws = new();
    private readonly List<MockResourceArgs> _resources = [];

    /// <summary>A placeholder for the built agent.</summary>
    public static string Archive => Built.Value;

    public IReadOnlyList<MockResourceArgs> Resources => _resources;

    public static async Task<ProgramRun> OfAsync(Action<ICensus> program, bool preview = false)
    {
        var run = new ProgramRun(preview);
        var census = new Mock<ICensus>(MockBehavior.Strict);
        _ = census.Setup(c => c.LeaderAsync(It.IsAny<IReadOnlyList<CensusNode>>(), It.IsAny<TimeSpan>()))
            .ReturnsAsync((IReadOnlyList<CensusNode> nodes, TimeSpan _) => nodes[0]);
        _ = census.Setup(c => c.MemberAsync(It.IsAny<IReadOnlyList<CensusNode>>())).ReturnsAsync((CensusNode?)null);
        _ = census.Setup(c => c.JumpHostAddressAsync()).ReturnsAsync(() => null);
        Environment.SetEnvironmentVariable("PULUMI_CONFIG", "{}");
        try
        {
            _ = await Deployment.TestAsync(
                run,
                new TestOptions { ProjectName = "program", StackName = "dev", OrganizationName = "acme", IsPreview = preview },
                () =>
                {
                    program(census.Object);
                    return new Dictionary<string, object?>();
                });
        }
        finally
        {
            Environment.SetEnvironmentVariable("PULUMI_CONFIG", null);
        }

        return run;
    }

    public Task<(string? id, object state)> NewResourceAsync(MockResourceArgs args)
    {
        lock (_resources)
        {
            _resources.Add(args);
        }

        return Task.FromResult<(string?, object)>(
            ($"{args.Name}-id", preview ? args.Inputs : args.Inputs.SetItems(StackRun.OutputsOf(args))));
    }

    public Task<object> CallAsync(MockCallArgs args) => Task.FromResult(_aws.Answer(args.Token!, args.Args));
}
