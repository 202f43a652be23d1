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
        Path.Combine(Repository.Root, "tests", project, "bin/Release/net11.0", $"{Prefix}{project}.dll");

    public static async Task<TestCase[]> ListAsync(string project)
    {
        string[] words = [AssemblyOf(project), "-noColor", "-list", "full/json", "-preEnumerateTheories"];
        var call = new ProgramCall("dotnet", words);
        call.Variables["XUNIT_PRINT_MAX_STRING_LENGTH"] = "0"; // a name has the whole arguments
        var (_, output, errors) = await call.TryAsync();
        var list = output.Split('\n').FirstOrDefault(line => line.StartsWith("[{", StringComparison.Ordinal))
            ?? throw new InvalidOperationException($"tests/{project} lists no test: '{(output + errors).Trim()}'; build it first");
        var cases = JsonSerializer.Deserialize<TestCase[]>(list, JsonSerializerOptions.Web)!;
        return [.. cases.OrderBy(test => test.Id, StringComparer.Ordinal).GroupBy(test => test.DisplayName).SelectMany(Numbered)];
    }

    /// <summary>Results are recorded by name, and rows with long lists can have the same one.</summary>
    private static IEnumerable<TestCase> Numbered(IEnumerable<TestCase> namesakes) =>
        namesakes.Select((test, index) => index == 0 ? test : test with { DisplayName = $"{test.DisplayName} #{index + 1}" });

    public string? Trait(string name) => Traits?.GetValueOrDefault(name)?[0];
}
