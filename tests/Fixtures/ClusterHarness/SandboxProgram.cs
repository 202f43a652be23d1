using System.Text.Json;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Fixtures.ClusterHarness;

/// <summary>Runs <c>./sandbox</c> as a user would, by default for the nodes of <see cref="SandboxCluster"/>.</summary>
internal static class SandboxProgram
{
    /// <summary>Builds the agent up front: on a busy machine that takes minutes, longer than any test waits.</summary>
    internal static async Task BuildAsync()
    {
        var (exit, _, errors) = await TryAsync(["--help"], within: 900);
        Assert.True(exit == 0, errors);
    }

    /// <summary>Runs <c>./sandbox</c> with these arguments. Throws with its error output if it fails.</summary>
    internal static async Task<string> RunAsync(params string[] words)
    {
        var (exit, output, errors) = await TryAsync(words);
        return exit == 0 ? output : throw new InvalidOperationException($"./sandbox {string.Join(' ', words)} ended with {exit}: {errors}");
    }

    internal static Task<(int Exit, string Output, string Errors)> TryAsync(params string[] words) =>
        TryAsync(words, within: words[0] == "up" ? 1500 : 120);

    private static Task<(int Exit, string Output, string Errors)> TryAsync(string[] words, int within) =>
        TryAtAsync(SandboxCluster.BaseIp, words, within);

    /// <summary>Runs <c>./sandbox</c> for the sandbox at the given address.</summary>
    /// <param name="variables">Further ones for its environment, which the agents that it starts inherit.</param>
    internal static async Task<(int Exit, string Output, string Errors)> TryAtAsync(
        string baseIp, string[] words, int within, Dictionary<string, string>? variables = null)
    {
        // Use a login's limit of open files. The .NET runtime has raised this process's limit, which a child would inherit.
        string[] login = ["-c", "ulimit -S -n 1024; exec \"$0\" \"$@\" </dev/null", Path.Combine(Repository.Root, "sandbox")];
        string[] arguments = [.. login, words[0], "--base-ip", baseIp, .. words.Skip(1)];
        var call = new ProgramCall("/bin/sh", arguments) { Within = TimeSpan.FromSeconds(within) };
        foreach (var (name, value) in variables ?? [])
        {
            call.Variables[name] = value;
        }

        return await call.TryAsync();
    }

    /// <summary>Runs the code of <c>./sandbox status --json</c> in this process, because tests poll it.</summary>
    internal static async Task<SandboxStatus> StatusAtAsync(string baseIp)
    {
        using var census = new SandboxCensus();
        using var output = new StringWriter();
        var place = SandboxPlace.At(baseIp, SandboxCluster.Home).Required();
        _ = await new SandboxActions(place, census, output).StatusAsync(json: true, check: false, default);
        return JsonSerializer.Deserialize<SandboxStatus>(output.ToString(), JsonSerializerOptions.Web)!;
    }
}
