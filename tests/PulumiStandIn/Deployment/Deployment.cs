using System.Collections.Immutable;
using System.Reflection;
using Pulumi.Testing;

namespace Pulumi;

/// <summary>
/// One run of a program against mocks or Pulumi's engine. Registers resources concurrently, each as soon as its inputs resolve.
/// </summary>
public sealed class Deployment
{
    private static readonly AsyncLocal<Deployment?> Running = new();

    private readonly IMocks? _mocks;
    private readonly List<Resource> _resources = [];
    private readonly List<Task> _tasks = [];

    internal Deployment(IMocks? mocks, TestOptions options)
    {
        _mocks = mocks;
        Options = options;
        Own = new DeploymentInstance(this);
    }

    public static DeploymentInstance Instance => Current.Own;

    internal static Deployment Current =>
        Running.Value ?? throw new InvalidOperationException("Trying to acquire Deployment.Instance before 'Run' was called.");

    internal TestOptions Options { get; }

    internal Resource? Root { get; set; }

    private DeploymentInstance Own { get; }

    /// <summary>Null: the program runs against mocks.</summary>
    private EngineClient? Engine { get; init; }

    public static Task<int> RunAsync(Action action) => RunAsync(() =>
    {
        action();
        return new Dictionary<string, object?>();
    });

    public static Task<int> RunAsync(Func<IDictionary<string, object?>> func) => WithEngineAsync(() =>
    {
        var stack = new Stack();
        stack.RegisterGivenOutputs(func());
        return stack;
    });

    public static Task<int> RunAsync(Func<Task> func) => RunAsync(() => func().GetAwaiter().GetResult());

    public static Task<int> RunAsync(Func<Task<IDictionary<string, object?>>> func, StackOptions? options = null) =>
        RunAsync(() => func().GetAwaiter().GetResult());

    public static Task<int> RunAsync<TStack>()
        where TStack : Stack, new() => WithEngineAsync(() => new TStack());

    public static Task<int> RunAsync<TStack>(IServiceProvider serviceProvider)
        where TStack : Stack => WithEngineAsync(() => (TStack)serviceProvider.GetService(typeof(TStack))!);

    public static Task<ImmutableArray<Resource>> TestAsync<TStack>(IMocks mocks, TestOptions? options = null)
        where TStack : Stack, new() => TestAsync(mocks, options, () => new TStack());

    public static Task<ImmutableArray<Resource>> TestWithServiceProviderAsync<TStack>(
        IMocks mocks, IServiceProvider serviceProvider, TestOptions? options = null)
        where TStack : Stack => TestAsync(mocks, options, () => (TStack)serviceProvider.GetService(typeof(TStack))!);

    public static async Task<(ImmutableArray<Resource> Resources, IDictionary<string, object?> Outputs)> TestAsync(
        IMocks testMocks, TestOptions testOptions, Func<IDictionary<string, object?>> createResources)
    {
        IDictionary<string, object?>? outputs = null;
        var resources = await TestAsync(testMocks, testOptions, () =>
        {
            var stack = new Stack();
            stack.RegisterGivenOutputs(outputs = createResources());
            return stack;
        }).ConfigureAwait(false);
        return (resources.RemoveAll(r => r is Stack), outputs!);
    }

    public static Task<(ImmutableArray<Resource> Resources, IDictionary<string, object?> Outputs)> TestAsync(
        IMocks testMocks, TestOptions testOptions, Func<Task<IDictionary<string, object?>>> createResources) =>
        TestAsync(testMocks, testOptions, () => createResources().GetAwaiter().GetResult());

    internal static void Report(int severity, string prefix, string message) =>
        Track(Running.Value?.Engine?.LogAsync(severity, message) ?? Console.Error.WriteLineAsync(prefix + message));

    /// <summary>Adds a task to the run, which fails if the task does.</summary>
    internal static void Track(Task task) => Running.Value?.Add(task);

    internal void Register(
        Resource resource, bool custom, Resource? parent, ResourceArgs args, ResourceOptions options,
        Dictionary<string, OutputSource> outputs)
    {
        lock (_resources)
        {
            _resources.Add(resource);
        }

        Add(RegisterAsync(resource, custom, parent, args, options, outputs));
    }

    internal void RegisterOutputs(Resource resource, Output<IDictionary<string, object?>> outputs) =>
        Add(RegisterOutputsAsync(resource, outputs));

    internal async Task<OutputData> InvokeAsync<T>(string token, InvokeArgs args, Resource? parent)
    {
        var given = await args.SerializeAsync(whole: true).ConfigureAwait(false);
        if (!given.Known)
        {
            return given with { Value = null };
        }

        var call = new MockCallArgs { Token = token, Args = (ImmutableDictionary<string, object>)given.Value!, Provider = "" };
        var result = Engine is not null ? await Engine.InvokeAsync(token, await args.EachAsync(), parent)
            : State(await _mocks!.CallAsync(call).ConfigureAwait(false));
        return given with { Value = Converter.To(result, typeof(T)) };
    }

    /// <summary>Returns the exit code; 32 tells the language host that the error was reported.</summary>
    private static async Task<int> WithEngineAsync(Func<Stack> program)
    {
        const string NoEngine = "Program run without the Pulumi engine available; re-run using the `pulumi` CLI";
        static string Given(string name) =>
            Environment.GetEnvironmentVariable($"PULUMI_{name}") ?? throw new InvalidOperationException(NoEngine);

        // The double has no use for these two, but the SDK does not start without them.
        if (!bool.TryParse(Given("QUERY_MODE"), out _) || !int.TryParse(Given("PARALLEL"), out _))
        {
            throw new InvalidOperationException(NoEngine);
        }

        using var engine = new EngineClient(Given("MONITOR"), Given("ENGINE"));
        if (Environment.GetEnvironmentVariable("PULUMI_DEBUG_PROVIDERS") is null)
        {
            throw new InvalidOperationException("This build has only a stand-in for Pulumi's SDK: restore its packages to deploy");
        }

        var options = new TestOptions
        {
            ProjectName = Given("PROJECT"), StackName = Given("STACK"), OrganizationName = Given("ORGANIZATION"),
            IsPreview = bool.Parse(Given("DRY_RUN")),
        };
        try
        {
            _ = await TestAsync(null, options, program, engine);
            return 0;
        }
        catch (Exception e) when (e is RunException or AggregateException)
        {
            await engine.LogAsync(3, e.Message);
            return 32;
        }
    }

    // Async, so that the AsyncLocal is visible only to the program and is reset afterwards.
    private static async Task<ImmutableArray<Resource>> TestAsync(
        IMocks? mocks, TestOptions? options, Func<Stack> program, EngineClient? engine = null)
    {
        var deployment = new Deployment(mocks, options ?? new TestOptions()) { Engine = engine };
        Running.Value = deployment;
        IReadOnlyList<Exception> failures;
        try
        {
            var stack = program();
            if (stack.GetType() != typeof(Stack))
            {
                stack.RegisterPropertyOutputs();
            }

            failures = await deployment.EndedAsync().ConfigureAwait(false);
        }
        catch (Exception e)
        {
            failures = [e];
        }

        var messages = failures.Select(AsReported).ToList();
        return messages.Count switch
        {
            0 => [.. deployment._resources],
            1 => throw messages[0],
            _ => throw new AggregateException(messages),
        };
    }

    /// <summary>
    /// Formats a failure as the SDK reports it to the engine and to tests: with a stack trace, unless it is a RunException.
    /// </summary>
    private static RunException AsReported(Exception failure) => new(failure is RunException
        ? failure.Message
        : $"Running program '{Assembly.GetEntryAssembly()?.Location}' failed with an unhandled exception:\n{failure}");

    private static object? State(object state) => state is IDictionary<string, object> map
        ? map.ToImmutableDictionary()
        : throw new InvalidOperationException($"{state?.GetType().FullName} is not a supported argument type");

    /// <summary>As the SDK's mocks do: the outermost parent's type, then the resource's own.</summary>
    private static async Task<string> UrnOfAsync(Resource resource, Resource? parent)
    {
        var type = resource.GetResourceType();
        if (parent is not null)
        {
            var urn = (string)(await ((IOutput)parent.Urn).Data.ConfigureAwait(false)).Value!;
            type = $"{urn.Split("::")[2].Split('$')[0]}${type}";
        }

        return $"urn:pulumi:{Instance.StackName}::{Instance.ProjectName}::{type}::{resource.GetResourceName()}";
    }

    private void Add(Task task)
    {
        lock (_tasks)
        {
            _tasks.Add(task);
        }
    }

    /// <summary>Waits for all tasks, also after a failure. A cancelled task is a failure too.</summary>
    private async Task<IReadOnlyList<Exception>> EndedAsync()
    {
        var failures = new List<Exception>();
        while (true)
        {
            Task[] tasks;
            lock (_tasks)
            {
                tasks = [.. _tasks];
                _tasks.Clear();
            }

            if (tasks.Length == 0)
            {
                return [.. failures.Distinct()];
            }

            foreach (var task in tasks)
            {
                try
                {
                    await task.ConfigureAwait(false);
                }
                catch (Exception e)
                {
                    failures.AddRange(task.Exception?.InnerExceptions ?? [e]);
                }
            }
        }
    }

    private async Task RegisterAsync(
        Resource resource, bool custom, Resource? parent, ResourceArgs args, ResourceOptions options,
        Dictionary<string, OutputSource> outputs)
    {
        try
        {
            await Task.Yield(); // the resource's constructor ends first
            if (Engine is not null)
            {
                var made = await Engine.RegisterAsync(resource, parent, args, options);
                foreach (var (name, source) in outputs)
                {
                    var data = made.GetValueOrDefault(name);
                    source.Resolve(data?.Value, data?.Known ?? !Own.IsDryRun, resource, data?.Secret == true);
                }

                return;
            }

            var urn = await UrnOfAsync(resource, parent).ConfigureAwait(false);
            if (resource is Stack)
            {
                outputs["urn"].Resolve(urn, known: true, resource);
                return;
            }

            await DependenciesAsync(options).ConfigureAwait(false);
            var inputs = await args.SerializeAsync(whole: true).ConfigureAwait(false);
            var (id, state) = await _mocks!.NewResourceAsync(new MockResourceArgs
            {
                Type = resource.GetResourceType(),
                Name = resource.GetResourceName(),
                Inputs = (ImmutableDictionary<string, object>)inputs.Value!,
                Provider = "",
                Id = (options as CustomResourceOptions)?.ImportId ?? "",
            }).ConfigureAwait(false);
            var values = (ImmutableDictionary<string, object>)State(state)!;
            foreach (var (name, source) in outputs)
            {
                var value = name switch { "urn" => urn, "id" when custom => id, _ => values.GetValueOrDefault(name) };
                source.Resolve(value, known: value is not null || !Own.IsDryRun, resource);
            }
        }
        catch (Exception e)
        {
            foreach (var source in outputs.Values)
            {
                source.Fail(e);
            }

            throw;
        }
    }

    private static async Task DependenciesAsync(ResourceOptions options)
    {
        var listed = await ((IOutput)options.DependsOn.AsOutput()).Data.ConfigureAwait(false);
        if (listed.Value is not ImmutableArray<Resource> { IsDefault: false } dependencies)
        {
            return;
        }

        foreach (var dependency in dependencies.SelectMany(d => d.WithChildren()))
        {
            _ = await ((IOutput)dependency.Urn).Data.ConfigureAwait(false);
        }
    }

    private async Task RegisterOutputsAsync(Resource resource, IOutput outputs)
    {
        var urn = (string)(await ((IOutput)resource.Urn).Data.ConfigureAwait(false)).Value!;
        var given = (IDictionary<string, object?>)(await outputs.Data.ConfigureAwait(false)).Value!;
        var values = new Dictionary<string, OutputData>();
        foreach (var (name, value) in given)
        {
            values[name] = await Serializer.SerializeAsync(value).ConfigureAwait(false);
        }

        await (Engine?.RegisterOutputsAsync(urn, values) ?? _mocks!.RegisterResourceOutputs(new MockRegisterResourceOutputsRequest(
            urn, values.ToImmutableDictionary(p => p.Key, p => new Output<object?>(Task.FromResult(p.Value)))))).ConfigureAwait(false);
    }
}
