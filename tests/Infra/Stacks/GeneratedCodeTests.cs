using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Infra.Stacks;

/// <summary>The typed arguments and outputs are what the tables generate. UPDATE_APPROVED=1 rewrites them; review the diff.</summary>
public sealed class GeneratedCodeTests
{
    [Fact]
    public void No_generated_file_is_stale() => Assert.All(StackCode.Files, file =>
    {
        var path = Path.Combine(Repository.Root, file.Key);
        var generated = file.Value().ReplaceLineEndings("\n");
        if (File.ReadAllText(path) != generated && Environment.GetEnvironmentVariable("UPDATE_APPROVED") == "1")
        {
            File.WriteAllText(path, generated);
        }

        Assert.True(File.ReadAllText(path).ReplaceLineEndings("\n") == generated, $"{file.Key} is stale: run {StackCode.Rewrite}");
    });
}
