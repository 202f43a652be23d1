using MySqlHa.Backups;
using Xunit;

namespace MySqlHa.Tests.Units.Backups.Restoring;

public sealed class XaDecisionsTests
{
    private static readonly List<string> Branches = ["X'6A',X'01',1", "X'6A',X'02',1", "X'6B',X'',1"];

    [Theory]
    [InlineData("commit", "COMMIT COMMIT COMMIT")]
    [InlineData("rollback,commit:6a", "COMMIT COMMIT ROLLBACK")]
    [InlineData("rollback:6A,commit:6B", "ROLLBACK ROLLBACK COMMIT")]
    public void All_branches_of_a_transaction_end_as_decided(string text, string verbs) => Assert.Equal(
        verbs.Split(' ').Zip(Branches, (verb, branch) => $"XA {verb} {branch}"), XaDecisions.Parse(text)!.Statements(Branches));

    [Theory]
    [InlineData("commit:6A", "moment: X'6B',X'',1.")]
    [InlineData("commit:6C,rollback", "global id 6C")]
    public void A_missing_decision_or_a_mistyped_id_is_refused(string text, string expected)
    {
        var refused = Assert.Throws<RestoreRefusedException>(() => XaDecisions.Parse(text)!.Statements(Branches));
        Assert.Contains(expected, refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("keep")]
    [InlineData("commit,rollback")]
    [InlineData("commit:6a,rollback:6A")]
    [InlineData("commit:6")]
    public void An_unclear_text_is_no_decision(string text) => Assert.Null(XaDecisions.Parse(text));
}
