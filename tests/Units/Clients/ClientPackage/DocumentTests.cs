using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.ClientPackage;

/// <summary>The examples in the documentation are taken from code that tests run.</summary>
public sealed class DocumentTests
{
    [Theory]
    [InlineData("docs/applications/clients.md", "tests/Clusters/Clients/Applications/WebShop.cs")]
    [InlineData("client/README.md", "tests/Clusters/Clients/Applications/WebShop.cs")]
    public void CSharp_examples_are_excerpts_of_a_tested_program(string document, string program)
    {
        var lines = string.Join('\n', Repository.Lines(program).Select(l => l.Trim()));
        var text = File.ReadAllText(Path.Combine(Repository.Root, document));
        var examples = text.Split("```csharp\n").Skip(1).Select(e => e.Split("```")[0]);
        Assert.NotEmpty(examples);
        foreach (var example in examples)
        {
            var wanted = example.Split('\n').Select(l => l.Trim())
                .Where(l => !l.StartsWith("using M", StringComparison.Ordinal) && l != "app.Run();");
            Assert.Contains(string.Join('\n', wanted).Trim(), lines, StringComparison.Ordinal);
        }
    }
}
