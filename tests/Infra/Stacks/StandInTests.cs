using System.Collections.Immutable;
using Pulumi;
using Pulumi.Testing;
using Pulumi.Utilities;
using Xunit;
using Remote = Pulumi.Command.Remote;

namespace MySqlHa.Tests.Infra.Stacks;

/// <summary>Pulumi behaviour that infra/ relies on. It was observed with the real SDK and must also hold for the stand-in.</summary>
[Collection(PulumiCollection.Name)]
public sealed class StandInTests
{
    [Fact]
    public async Task A_mock_sees_numbers_as_double_lists_and_maps_as_immutable_and_nothing_unknown()
    {
        var mocks = await RunAsync(preview: true, () =>
        {
            var first = Run("first", "x");
            _ = Run("second", first.Stdout);
        });
        var inputs = mocks.Inputs["first"];
        Assert.Equal("x", inputs["stdin"]);
        Assert.Equal(["a", "b"], ((ImmutableArray<object>)inputs["triggers"]).Cast<string>());
        var connection = (ImmutableDictionary<string, object>)inputs["connection"];
        Assert.Equal((22.0, 15.0, 10.0), (connection["port"], connection["perDialTimeout"], connection["dialErrorLimit"]));
        Assert.Equal(("root", "h"), (connection["user"], connection["host"]));
        Assert.Equal("none", inputs["logging"]);
        Assert.False(mocks.Inputs["second"].ContainsKey("stdin"), "unknown in a preview");
    }

    [Fact]
    public async Task Outside_a_preview_an_output_that_a_mock_omits_is_known_and_null()
    {
        Output<string>? seen = null;
        _ = await RunAsync(preview: false, () => seen = Run("first", "x").Stderr.Apply(text => text is null ? "nothing" : text));
        Assert.True(await OutputUtilities.GetIsKnownAsync(seen!));
        Assert.Equal("nothing", await OutputUtilities.GetValueAsync(seen!));
    }

    [Fact]
    public async Task A_resource_waits_for_the_dependencies_in_its_inputs_and_options()
    {
        var mocks = await RunAsync(preview: false, () =>
        {
            var slow = Run("slow", "x");
            var after = Run("after", slow.Stdout);
            var last = new CustomResourceOptions { DependsOn = { after } };
            _ = new Remote.Command("last", Args("y"), last);
        });
        Assert.Equal(["slow", "after", "last"], mocks.Order);
        Assert.Equal("out of slow", mocks.Inputs["after"]["stdin"]);
    }

    [Fact]
    public async Task A_value_derived_from_a_secret_is_secret()
    {
        Output<string>? both = null;
        _ = await RunAsync(preview: false, () => both = Output.Format($"{Output.CreateSecret("s")} and {Output.Create("p")}"));
        Assert.True(await Output.IsSecretAsync(both!));
        Assert.False(await Output.IsSecretAsync(Output.Unsecret(both!)));
        Assert.Equal("s and p", await OutputUtilities.GetValueAsync(both!));
    }

    [Fact]
    public async Task A_failure_in_a_mock_fails_the_run_and_dependents_are_not_registered()
    {
        var mocks = new EchoMocks { Fails = "first" };
        var failure = await Assert.ThrowsAnyAsync<Exception>(
            () => RunAsync(mocks, preview: false, () => Run("second", Run("first", "x").Stdout)));
        Assert.Contains("first failed", failure.ToString(), StringComparison.Ordinal);
        Assert.DoesNotContain("second", mocks.Order);
    }

    [Fact]
    public async Task A_run_reports_a_failure_after_the_other_resources_have_ended()
    {
        var mocks = new EchoMocks { Fails = "failing", AfterFailure = "slow" };
        var failure = await Assert.ThrowsAnyAsync<RunException>(() => RunAsync(mocks, preview: false, () =>
        {
            _ = Run("after", Run("slow", "x").Stdout);
            _ = Run("failing", "x");
        }));
        Assert.Contains("failing failed", failure.Message, StringComparison.Ordinal);
        Assert.Equal(["slow", "after"], mocks.Order);
    }

    /// <summary>A run that succeeds without its resources makes the engine delete them.</summary>
    [Fact]
    public async Task A_cancelled_task_fails_the_run()
    {
        var timeout = new TaskCanceledException("the request timed out");
        var failure = await Assert.ThrowsAnyAsync<Exception>(
            () => RunAsync(preview: false, () => Run("first", Output.Create(TimeOutAsync()))));
        Assert.Contains(timeout.Message, failure.ToString(), StringComparison.Ordinal);

        failure = await Assert.ThrowsAnyAsync<Exception>(
            () => RunAsync(preview: false, () => Output.Create(1).Apply(_ => TimeOutAsync())));
        Assert.Contains(timeout.Message, failure.ToString(), StringComparison.Ordinal);

        async Task<string> TimeOutAsync()
        {
            await Task.Yield();
            throw timeout;
        }
    }

    [Fact]
    public async Task An_exception_is_reported_with_its_stack_trace_unless_it_is_a_RunException()
    {
        var failure = await Assert.ThrowsAsync<RunException>(
            () => RunAsync(preview: false, () => Output.Create(1).Apply(Fail(new InvalidOperationException("no luck")))));
        Assert.StartsWith("Running program '", failure.Message, StringComparison.Ordinal);
        Assert.Contains("System.InvalidOperationException: no luck\n   at ", failure.Message, StringComparison.Ordinal);
        failure = await Assert.ThrowsAsync<RunException>(
            () => RunAsync(preview: false, () => Output.Create(1).Apply(Fail(new RunException("no luck")))));
        Assert.Equal("no luck", failure.Message);

        static Func<int, int> Fail(Exception e) => _ => throw e;
    }

    [Fact]
    public async Task A_failing_input_fails_each_resource_that_uses_it_with_a_serialisation_error()
    {
        Output<string>[] outputs = [];
        _ = await Assert.ThrowsAnyAsync<Exception>(() => RunAsync(preview: false, () =>
        {
            var failing = Output.Create(1).Apply<string>(string (_) => throw new RunException("no luck"));
            outputs = [Run("first", failing).Stdout, Run("second", failing).Stdout];
        }));
        foreach (var output in outputs)
        {
            var failure = await Assert.ThrowsAnyAsync<Exception>(() => OutputUtilities.GetValueAsync(output));
            Assert.Contains("error serializing property \"stdin\": no luck", failure.ToString(), StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Without_an_engine_a_program_fails_with_the_sdks_error()
    {
        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => Deployment.RunAsync(() => { }));
        Assert.Contains("Program run without the Pulumi engine available", failure.Message, StringComparison.Ordinal);
    }

    private static Remote.Command Run(string name, Input<string> stdin) => new(name, Args(stdin));

    private static Remote.CommandArgs Args(Input<string> stdin) => new()
    {
        Connection = new Remote.Inputs.ConnectionArgs { Host = "h" },
        Stdin = stdin,
        Triggers = new object[] { Output.Create("a"), "b" },
        Logging = Remote.Logging.None,
    };

    private static Task<EchoMocks> RunAsync(bool preview, Action program) => RunAsync(new EchoMocks(), preview, program);

    private static async Task<EchoMocks> RunAsync(EchoMocks mocks, bool preview, Action program)
    {
        _ = await Deployment.TestAsync(mocks, new TestOptions { IsPreview = preview }, () =>
        {
            program();
            return new Dictionary<string, object?>();
        });
        return mocks;
    }

    private sealed class EchoMocks : IMocks
    {
        private readonly TaskCompletionSource _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public string Fails { get; init; } = "";

        /// <summary>A resource that is created a while after the failure.</summary>
        public string AfterFailure { get; init; } = "";

        public List<string> Order { get; } = [];

        public Dictionary<string, ImmutableDictionary<string, object>> Inputs { get; } = [];

        public async Task<(string? id, object state)> NewResourceAsync(MockResourceArgs args)
        {
            if (args.Name == AfterFailure)
            {
                await _failed.Task;
                await Task.Delay(100);
            }

            if (args.Name == Fails)
            {
                _failed.SetResult();
                throw new InvalidOperationException($"{args.Name} failed");
            }

            lock (Order)
            {
                Order.Add(args.Name!);
                Inputs[args.Name!] = args.Inputs;
            }

            var state = new Dictionary<string, object>();
            if (Deployment.Instance.IsDryRun == false)
            {
                state["stdout"] = $"out of {args.Name}";
            }

            return ($"{args.Name}-id", state);
        }

        public Task<object> CallAsync(MockCallArgs args) => throw new NotSupportedException();
    }
}
