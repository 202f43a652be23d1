using System.Collections.Immutable;
using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MySqlHa.Machines.Hosts;
using Pulumi;
using Pulumi.Testing;

namespace MySqlHa.Machines.Engine;

/// <summary>One <c>up</c>, <c>preview</c> or <c>destroy</c> of a program, with output like Pulumi's.</summary>
/// <param name="program">Makes the program's stack. Called anew for each run.</param>
public sealed class StackRun(
    Func<StackOptions, Stack> program,
    StateFile state,
    Func<EngineLog, IReadOnlyDictionary<string, IProvider>> providers,
    TextWriter writer)
{
    public const string Project = "mysql-ha-stack";
    public const string Name = "machines";

    /// <summary>The stack's name.</summary>
    public string Stack { get; init; } = Name;

    /// <summary>Answers the providers' functions: the token and the arguments.</summary>
    public Func<string, ImmutableDictionary<string, object>, object> Call { get; init; } =
        (token, arguments) => ProviderCalls.Answer(token, arguments, state);

    /// <summary>Returns true on success. A preview only prints the differences.</summary>
    /// <param name="configuration">Keys without the project's name; lists and maps as JSON.</param>
    /// <param name="refresh">Whether to refresh the state first.</param>
    public async Task<bool> UpAsync(
        IReadOnlyDictionary<string, string> configuration, bool preview, bool refresh, CancellationToken cancellation)
    {
        var clock = Stopwatch.StartNew();
        var log = new EngineLog(writer);
        var registrations = new Registrations(Project, Stack);
        // A preview also refreshes, but on a copy of the state.
        var engine = new StackEngine(preview ? state.Copy() : state, providers(log), registrations, log, preview, Call);
        // A program reads its configuration from the environment, with an engine and with mocks.
        static string WithBag(string key) => key.Contains(':', StringComparison.Ordinal) ? key : $"{Project}:{key}";
        var bags = configuration.ToDictionary(p => WithBag(p.Key), p => p.Value);
        Environment.SetEnvironmentVariable("PULUMI_CONFIG", JsonSerializer.Serialize(bags));
        Environment.SetEnvironmentVariable("SSH_AUTH_SOCK", null); // only Pulumi's provider asks the ssh agent; here ssh has the key's file
        var failures = new List<string>();
        try
        {
            if (refresh)
            {
                await engine.RefreshAsync();
            }
            else
            {
                // Like Pulumi's engine, warn of pending operations only without a refresh.
                WarnOf(state.Pending, log);
            }

            if (!preview)
            {
                state.ForgetPendingChanges();
            }

            _ = await Deployment.TestWithServiceProviderAsync<Stack>(
                engine,
                new StackSource(() => program(new StackOptions { ResourceTransformations = { registrations.Read } })),
                new TestOptions { ProjectName = Project, StackName = Stack, OrganizationName = Name, IsPreview = preview });
            await engine.DeleteTheRestAsync(cancellation);
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            await engine.SettleAsync();
            failures.AddRange(engine.Failures);
            // Add failures of the program itself, which the engine did not see.
            string[] seen = [SkippedException.Sentence, .. failures];
            failures.AddRange(Sentences(e).Where(s => !seen.Any(f => s.Contains(f, StringComparison.Ordinal))));
        }

        if (state.IsCut)
        {
            return false; // a killed run reports nothing
        }

        if (failures.Count == 0 && !preview)
        {
            state.SetOutputs(engine.Outputs);
            PrintOutputs(log, state.Outputs);
        }

        foreach (var failure in failures.Distinct())
        {
            log.Line($"error: {failure}");
        }

        log.Line(string.Create(CultureInfo.InvariantCulture, $"Resources: {log.Summary()} ({clock.Elapsed.TotalSeconds:0} s)"));
        return failures.Count == 0;
    }

    public async Task<bool> DestroyAsync(CancellationToken cancellation)
    {
        var clock = Stopwatch.StartNew();
        var log = new EngineLog(writer);
        var engine = new StackEngine(state, providers(log), new Registrations(Project, Stack), log, preview: false, Call);
        var good = true;
        try
        {
            await engine.RefreshAsync();
            await engine.DestroyAsync(cancellation);
            state.SetOutputs([]);
        }
        catch (MachinesException e)
        {
            log.Line($"error: {e.Message}");
            good = false;
        }

        log.Line(string.Create(CultureInfo.InvariantCulture, $"Resources: {log.Summary()} ({clock.Elapsed.TotalSeconds:0} s)"));
        return good;
    }

    /// <summary>Prints the stack's outputs with secrets hidden.</summary>
    public static void PrintOutputs(EngineLog log, JsonObject outputs)
    {
        if (outputs.Count == 0)
        {
            return;
        }

        log.Line("Outputs:");
        var width = outputs.Max(p => p.Key.Length);
        foreach (var (name, value) in outputs.OrderBy(p => p.Key, StringComparer.Ordinal))
        {
            var shown = value is JsonObject map && map.ContainsKey("secret") ? "[secret]" : value?.ToJsonString() ?? "null";
            log.Line($"    {name.PadRight(width)}: {shown}");
        }
    }

    private static void WarnOf(IReadOnlyList<PendingOperation> pending, EngineLog log)
    {
        foreach (var operation in pending)
        {
            log.Line($"warning: {operation.Urn}: the last run was interrupted while {operation.Verb} it");
        }
    }

    private static IEnumerable<string> Sentences(Exception failure) => failure switch
    {
        AggregateException many => many.InnerExceptions.SelectMany(Sentences),
        _ => [Sentence(failure.Message)],
    };

    /// <summary>Strips the exception type and stack trace that the SDK adds to a program's error.</summary>
    private static string Sentence(string message)
    {
        if (!message.StartsWith("Running program '", StringComparison.Ordinal) || message.Split(":\n", 2) is not [_, var told])
        {
            return message;
        }

        var lines = told.Split('\n').TakeWhile(line => !line.StartsWith("   at ", StringComparison.Ordinal));
        return Regex.Replace(string.Join('\n', lines).TrimEnd(), @"^[\w.+`]+: ", "");
    }

    private sealed class StackSource(Func<Stack> make) : IServiceProvider
    {
        public object? GetService(Type serviceType) => make();
    }
}
