using System.Text.RegularExpressions;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Contracts.Conventions;

/// <summary>
/// Each paragraph, list item and table row of the page on security names its tests in an HTML comment:
/// "test: Class.Method Class.Method". The beginning of a method's name is enough.
/// </summary>
public sealed partial class SecurityClaimTests
{
    private const string Page = "docs/operation/security.md";

    /// <summary>These sections give advice or admit a weakness. They promise nothing.</summary>
    private static readonly string[] WithoutClaims = ["Hardening", "Give somebody a token", "What is not defended"];

    private static string Text => string.Join('\n', Repository.Lines(Page));

    [Fact]
    public void Every_claim_names_a_test() =>
        Repository.None(UntestedIn(Text).Select(claim => $"{Page}: add <!-- test: Class.Method --> to: {claim}"));

    [Fact]
    public void Every_named_test_exists()
    {
        var tests = (from type in TierTests.Types
                     from method in type.GetMethods()
                     where method.IsDefined(typeof(FactAttribute), inherit: true)
                     select $"{type.Name}.{method.Name}").ToList();
        var named = Comment().Matches(Text).SelectMany(comment => comment.Groups[1].Captures).Select(name => name.Value).ToList();

        Assert.NotEmpty(named);
        Repository.None(
            from name in named
            where tests.Count(test => test.StartsWith(name, StringComparison.Ordinal)) != 1
            select $"{Page}: {name} does not name exactly one test: correct it");
    }

    [Fact]
    public void A_claim_without_a_test_is_found() => Assert.Equal(
        ["text", "- item", "| row |"],
        UntestedIn("# Title\n## Keys\n\ntext\n\n- tested <!-- test: A.B -->\n- item\n\n| head |\n| --- |\n| row |\n"));

    [Theory]
    [InlineData("infra/Packaging/Debian/mysqlha.service")]
    [InlineData("tests/Infra/Stacks/Approved/mysqlha.service")]
    public void The_unit_restricts_the_agent(string unit)
    {
        string[] limits = ["User=mysqlha", "NoNewPrivileges=yes", "ProtectSystem=full", "ProtectHome=yes", "UMask=0077", "LimitCORE=0"];
        Assert.Empty(limits.Except(Repository.Lines(unit)));
    }

    private static IEnumerable<string> UntestedIn(string page) =>
        from section in page.Split("\n## ").Skip(1)
        let headingAndBody = section.Split('\n', 2)
        where !WithoutClaims.Contains(headingAndBody[0])
        from claim in ClaimStart().Split(TableHead().Replace(headingAndBody[1], ""))
        where !string.IsNullOrWhiteSpace(claim) && !Comment().IsMatch(claim)
        select claim.Trim();

    [GeneratedRegex(@"<!-- test:(?: (\w+\.\w+))+ -->")]
    private static partial Regex Comment();

    [GeneratedRegex(@"\n(?=\n|- |\| )")]
    private static partial Regex ClaimStart();

    [GeneratedRegex(@".*\n\| --- .*")]
    private static partial Regex TableHead();
}
