using System.Net;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using MySqlHa.Infra;
using MySqlHa.Infra.Census;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Infra.Cli;

/// <summary>
/// Pulumi's own CLI on a copy of this repository's project files, with a file backend. Host and providers run in this process.
/// </summary>
internal sealed class PulumiCli : IAsyncDisposable
{
    private readonly TemporaryDirectory _home = new();
    private readonly WebApplication _plugins;

    private PulumiCli(WebApplication plugins) => _plugins = plugins;

    /// <summary>A folder for the PATH, with the command pulumi.</summary>
    public string Bin => Directory.CreateDirectory(_home.File("bin")).FullName;

    /// <param name="project">The folder of the project files; null: this repository.</param>
    public static async Task<PulumiCli> StartAsync(ProviderService providers, Func<Task<int>> program, string? project = null)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        _ = builder.WebHost.UseKestrelCore().ConfigureKestrel(k => k.Listen(IPAddress.Loopback, 0, l => l.Protocols = HttpProtocols.Http2));
        _ = builder.Services.AddRouting().AddSingleton(providers).AddSingleton(new LanguageService(program))
            .AddGrpc(grpc => grpc.EnableDetailedErrors = true);
        var cli = new PulumiCli(builder.Build());
        _ = (cli._plugins.MapGrpcService<ProviderService>(), cli._plugins.MapGrpcService<LanguageService>());
        await cli._plugins.StartAsync();
        _ = Directory.CreateDirectory(cli._home.File("infra"));
        project ??= Repository.Root;
        Array.ForEach(["Pulumi.yaml", "Pulumi.dev.yaml"], name => File.Copy(Path.Combine(project, name), cli._home.File(name)));
        var plugins = new Uri(cli._plugins.Urls.Single());
        cli.AddProgram("pulumi-language-dotnet", $"echo {plugins.Port}; exec sleep 600");
        cli.AddProgram("pulumi", $"""
            cd '{cli._home.File("")}' || exit
            export PULUMI_HOME="$PWD/home" PULUMI_BACKEND_URL="file://$PWD" PULUMI_CONFIG_PASSPHRASE=test PULUMI_SKIP_UPDATE_CHECK=true
            export PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION=true PULUMI_DEBUG_PROVIDERS=aws:{plugins.Port},command:{plugins.Port}
            export PATH='{cli.Bin}':"$PATH"
            case $1 in up | preview) set -- "$@" --client {plugins.Authority} ;; esac
            exec '{Programs.Pulumi}' --non-interactive --color=never "$@"
            """);
        _ = await cli.RunAsync("stack init dev");
        return cli;
    }

    /// <summary>The same for this repository's program.</summary>
    public static async Task<PulumiCli> OfStackAsync(ProviderService providers, ICensus? census, string archive)
    {
        var cli = await StartAsync(providers, () => Pulumi.Deployment.RunAsync<ClusterStack>(
            new ServiceCollection().AddTransient(_ => new ClusterStack(census)).BuildServiceProvider()));
        _ = await cli.RunAsync("config set agentArchive", archive);
        return cli;
    }

    /// <summary>Returns what the command printed.</summary>
    /// <param name="values">Last arguments, which may have spaces.</param>
    public Task<string> RunAsync(string command, params string[] values) => RunAsync(command, values, succeeds: true);

    public void AddProgram(string name, string script)
    {
        File.WriteAllText(Path.Combine(Bin, name), $"#!/bin/sh\n{script}\n");
        File.SetUnixFileMode(Path.Combine(Bin, name), UnixFileMode.UserRead | UnixFileMode.UserExecute);
    }

    public Task<string> RefusedAsync(string command) => RunAsync(command, [], succeeds: false);

    /// <summary>Returns the steps of a preview that change something, like "update firewall-nodes".</summary>
    public async Task<List<string>> StepsAsync() =>
    [
        .. JsonNode.Parse(await RunAsync("preview --json"))!["steps"]!.AsArray().Where(
            step => $"{step!["op"]}" is not ("same" or "refresh"))
            .Select(step => $"{step!["op"]} {$"{step["urn"]}".Split("::")[^1]}").Order(StringComparer.Ordinal),
    ];

    /// <summary>Returns the resources of the state that have a provider, by name.</summary>
    public async Task<Dictionary<string, JsonNode>> StateAsync(string options = "") =>
        JsonNode.Parse(await RunAsync($"stack export {options}".Trim()))!["deployment"]!["resources"]!.AsArray()
            .Where(r => r!["provider"] is not null).ToDictionary(r => $"{r!["urn"]}".Split("::")[^1], r => r!);

    public async ValueTask DisposeAsync()
    {
        await _plugins.DisposeAsync();
        _home.Dispose();
    }

    private async Task<string> RunAsync(string command, string[] values, bool succeeds)
    {
        var (exit, output, errors) = await new ProgramCall(Path.Combine(Bin, "pulumi"), [.. command.Split(' '), .. values]).TryAsync();
        Assert.True(exit == 0 == succeeds, $"pulumi {command} ended with {exit}:\n{errors}{output.Split("Diagnostics:")[^1]}");
        return succeeds ? output.Trim() : output + errors;
    }
}
