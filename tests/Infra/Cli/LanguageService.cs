using System.Text.Json;
using Grpc.Core;
using MySqlHa.Tests.Infra.Cli.Wire;

namespace MySqlHa.Tests.Infra.Cli;

/// <summary>Stands in for Pulumi's language host. It runs the program in this process, with the environment that the SDK reads.</summary>
internal sealed class LanguageService(Func<Task<int>> program) : LanguageRuntime.LanguageRuntimeBase
{
    public override Task<None> GetPluginInfo(None request, ServerCallContext context) => Task.FromResult(new None());

    public override Task<None> GetRequiredPlugins(None request, ServerCallContext context) => Task.FromResult(new None());

    public override Task InstallDependencies(None request, IServerStreamWriter<None> responseStream, ServerCallContext context) =>
        Task.CompletedTask;

    public override async Task<Ending> Run(Start request, ServerCallContext context)
    {
        (string Name, string Value)[] variables =
        [
            ("MONITOR", request.Monitor), ("ENGINE", request.Arguments[0]), ("PROJECT", request.Project), ("STACK", request.Stack),
            ("ORGANIZATION", request.Organization), ("DRY_RUN", $"{request.Preview}"), ("DEBUG_PROVIDERS", "aws,command"),
            ("QUERY_MODE", "false"), ("PARALLEL", "16"),
            ("CONFIG", JsonSerializer.Serialize(request.Configuration)),
            ("CONFIG_SECRET_KEYS", JsonSerializer.Serialize(request.SecretKeys)),
        ];
        Array.ForEach(variables, v => Environment.SetEnvironmentVariable($"PULUMI_{v.Name}", v.Value));
        Environment.SetEnvironmentVariable("SSH_AUTH_SOCK", null);
        try
        {
            return new Ending { Reported = await program() != 0 };
        }
        finally
        {
            Array.ForEach(variables, v => Environment.SetEnvironmentVariable($"PULUMI_{v.Name}", null));
        }
    }
}
