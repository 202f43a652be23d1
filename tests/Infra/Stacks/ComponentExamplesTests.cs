using System.Text.RegularExpressions;
using MySqlHa.Provisioning;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Infra.Stacks;

/// <summary>
/// The examples in docs/pulumi name arguments that exist. The one in C# is also compiled and run, from the package, by
/// <c>./test ProvisioningPackageTests</c>.
/// </summary>
public sealed partial class ComponentExamplesTests
{
    private static readonly string[] Names = [.. InputNames.Of(typeof(MySqlClusterArgs)).Select(input => input.Name)];

    [Theory]
    [InlineData("typescript/index.ts")]
    [InlineData("yaml/Pulumi.yaml")]
    [InlineData("python/__main__.py")]
    [InlineData("csharp/Program.cs")]
    public void Every_argument_of_an_example_exists(string file)
    {
        var text = string.Join('\n', Repository.Lines($"docs/pulumi/{file}"));
        var given = Argument().Matches(text).Select(match => Camel(match.Groups["name"].Value)).ToList();
        Assert.Equal(
            [
                "clientsFrom", "dataGb", "instanceType", "loadBalancer", "maintenanceWindow", "mysqlSettings", "protectData",
                "publicAddresses", "resourceTags", "subnetIds", "tags",
            ],
            given.Except(["type", "properties"]).Order(StringComparer.Ordinal));
        Assert.Subset(Names.Append("type").Append("properties").ToHashSet(), given.ToHashSet());
    }

    [Fact]
    public void The_page_begins_with_the_example_in_TypeScript() => Assert.Contains(
        string.Join('\n', Repository.Lines("docs/pulumi/typescript/index.ts")),
        string.Join('\n', Repository.Lines("docs/start/component.md")),
        StringComparison.Ordinal);

    [Fact]
    public void The_reference_describes_every_argument()
    {
        var page = Repository.Lines("docs/reference/stack.md");
        Assert.All(Names, name => Assert.Contains(page, line => line.StartsWith($"| `{name}` | ", StringComparison.Ordinal)));
    }

    /// <summary>Converts a PascalCase or snake_case name to camelCase.</summary>
    private static string Camel(string name) => Part().Replace(char.ToLowerInvariant(name[0]) + name[1..], match =>
        match.Groups[1].Value.ToUpperInvariant());

    // One argument per line, indented by four to eight spaces.
    [GeneratedRegex(@"^ {4,8}(?<name>[A-Za-z_]+)(:| = |=(?=[\[{""0-9]|True))", RegexOptions.Multiline)]
    private static partial Regex Argument();

    [GeneratedRegex("_([a-z])")]
    private static partial Regex Part();
}
