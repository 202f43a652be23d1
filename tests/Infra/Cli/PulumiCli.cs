using System.Diagnostics;
using System.Net;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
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

    public static async Task<PulumiCli> StartAsync(ProviderService providers, Func<Task<int>> program)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        _ = builder.WebHost.UseKestrelCore().ConfigureKestrel(k => k.Listen(IPAddress.Loopback, 0, l => l.Protocols = HttpProtocols.Http2));
        _ = builder.Services.AddRouting().AddSingleton(providers).AddSingleton(new LanguageService(program))
            .AddGrpc(grpc => grpc.EnableDetailedErrors = true);
        var cli = new PulumiCli(builder.Build());
        _ = (cli._plugins.MapGrpcService<ProviderService>(), cli._plugins.MapGrpcService<LanguageService>());
        await cli._plugins.StartAsync();
        _ = Directory.CreateDirectory(cli._home.File("infra"));
        Array.ForEach(["Pulumi.yaml", "Pulumi.dev.yaml"], name => File.Copy(Path.Combine(Repository.Root, name), cli._home.File(name)));
        _ = await cli.RunAsync("stack init dev");
        return cli;
    }

    /// <summary>Returns what the command printed.</summary>
    /// <param name="values">Last arguments, which may have spaces.</param>
    public Task<string> RunAsync(string command, params string[] values) => RunAsync(command, values, succeeds: true);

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
        var (words, plugins) = (command.Split(' '), new Uri(_plugins.Urls.Single()));
        string[] host = words[0] is "up" or "preview" ? ["--client", plugins.Authority] : [];
        var start = new ProcessStartInfo(Programs.Pulumi!, ["--non-interactive", "--color=never", .. words, .. host, .. values])
        {
            WorkingDirectory = _home.File(""),
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment =
            {
                ["PULUMI_HOME"] = _home.File("home"), ["PULUMI_BACKEND_URL"] = $"file://{_home.File("")}",
                ["PULUMI_CONFIG_PASSPHRASE"] = "test", ["PULUMI_SKIP_UPDATE_CHECK"] = "true",
                ["PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION"] = "true",
                ["PULUMI_DEBUG_PROVIDERS"] = $"aws:{plugins.Port},command:{plugins.Port}",
            },
        };
        using var cli = Process.Start(start)!;
        var printed = await Task.WhenAll(cli.StandardOutput.ReadToEndAsync(), cli.StandardError.ReadToEndAsync());
        await cli.WaitForExitAsync();
        Assert.True(cli.ExitCode == 0 == succeeds,
            $"pulumi {command} ended with {cli.ExitCode}:\n{printed[1]}{printed[0].Split("Diagnostics:")[^1]}");
        return succeeds ? printed[0].Trim() : printed[0] + printed[1];
    }
}
