using System.Text.RegularExpressions;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Contracts.Documents;

/// <summary>The documents about the code name only classes and members that exist.</summary>
public sealed partial class CodeNameTests
{
    private static readonly string[] Documents =
    [
        "ARCHITECTURE.md", "CONTRIBUTING.md", "docs/protocol.md", "tests/README.md",
        .. DocumentedCommand.Files.Where(f => f.StartsWith("docs/internals/", StringComparison.Ordinal)),
    ];

    [Fact]
    public void Every_class_and_member_that_a_document_names_exists()
    {
        var words = Repository.Sources.SelectMany(Repository.Lines).SelectMany(l => Word().Matches(l)).Select(w => w.Value).ToHashSet();
        Repository.None(
            from document in Documents
            from name in NamesIn(File.ReadAllText(Path.Combine(Repository.Root, document)))
            where !words.Contains(name)
            select $"{document} names {name}, which is not in the code");
    }

    /// <summary>A path may begin at the root, or in agent/.</summary>
    [Fact]
    public void Every_folder_and_file_that_a_document_names_exists() => Repository.None(
        from document in Documents
        from quoted in QuotedPath().Matches(File.ReadAllText(Path.Combine(Repository.Root, document)))
        let path = quoted.Groups[1].Value
        where !IsTracked(path) && !IsTracked($"agent/{path}")
        select $"{document} names {path}, which is not in the repository");

    [Fact]
    public void Names_are_found_in_text_and_in_lists_of_code() =>
        Assert.Equal(
            ["Founding", "LeaseHolder", "NodeCore", "Step"],
            NamesIn("`NodeCore.Step` is not `CLONE`, nor `Clone`.\n\nCode: `LeaseHolder`,\n`Founding`.\n\n`Lease`")
                .Order(StringComparer.Ordinal));

    /// <summary>Finds names in backticks: multi-word names anywhere, and all names in a paragraph that begins with "Code:".</summary>
    private static IEnumerable<string> NamesIn(string text) =>
        from paragraph in text.Split("\n\n")
        from quoted in Quoted().Matches(paragraph)
        from name in quoted.Groups[1].Value.Split('.')
        where paragraph.StartsWith("Code:", StringComparison.Ordinal) || SeveralWords().IsMatch(quoted.Groups[1].Value)
        select name;

    private static bool IsTracked(string path) =>
        Repository.Tracked.Any(file => $"{file}/".StartsWith($"{path.TrimEnd('/')}/", StringComparison.Ordinal));

    [GeneratedRegex(@"`((?:agent|client|tests|tools|infra|Shared|Decisions|Mysql|Data|Clients|Node|Commands)/(?!obj/)[\w./-]*)`")]
    private static partial Regex QuotedPath();

    [GeneratedRegex(@"\w+")]
    private static partial Regex Word();

    [GeneratedRegex(@"`([A-Z]\w*(?:\.[A-Z]\w*)*)`")]
    private static partial Regex Quoted();

    [GeneratedRegex("[a-z][A-Z]")]
    private static partial Regex SeveralWords();
}
