using System.Diagnostics;
using System.Text.Json;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Runner;

/// <summary>A fact, or one row of a theory, as xunit lists it.</summary>
internal sealed record TestCase(string Id, string DisplayName, string Class, IReadOnlyDictionary<string, string[]>? Traits)
{
    private const string Prefix = "MySqlHa.Tests.";

    /// <summary>The case is repeated on MySQL 9.x.</summary>
    public bool OnNewestMysql { get; init; }

    public string Project => Class.Split('.')[2];

    public string Name => DisplayName[Prefix.Length..] + (OnNewestMysql ? " on MySQL 9" : "");

    public static string AssemblyOf(string project) =>
        Path.Combine(Repository.Root, "tests", project, "bin/Release/net10.0", $"{Prefix}{project}.dll");

    public static async Task<TestCase[]> ListAsync(string project)
    {
        string[] words = [AssemblyOf(project), "-noColor", "-list", "full/json", .. JobRun.DiscoveryOptions];
        using var process = Process.Start(new ProcessStartInfo("dotnet", words) { RedirectStandardOutput = true })!;
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        var list = output.Split('\n').FirstOrDefault(line => line.StartsWith("[{", StringComparison.Ordinal))
            ?? throw new InvalidOperationException($"tests/{project} lists no test: '{output.Trim()}'; build it first");
        return JsonSerializer.Deserialize<TestCase[]>(list, JsonSerializerOptions.Web)!;
    }

    public string? Trait(string name) => Traits?.GetValueOrDefault(name)?[0];
}
