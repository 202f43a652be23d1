using System.Text.RegularExpressions;

namespace MySqlHa.Model;

/// <summary>How a client ended an XA transaction, as recorded in a binary log.</summary>
/// <param name="Source">With <paramref name="Number"/> the identifier of the statement's own transaction.</param>
/// <param name="Branch">The XA transaction, in MySQL's notation: <c>X'78',X'',1</c>.</param>
public sealed partial record XaEnd(string Source, long Number, bool Commit, string Branch)
{
    /// <summary>
    /// The statement that ended it. Throws <see cref="FormatException"/> if the transaction's name is not valid, because it may come from
    /// another node.
    /// </summary>
    public string ToStatement() => Written().IsMatch($"XA COMMIT {Branch}")
        ? $"XA {(Commit ? "COMMIT" : "ROLLBACK")} {Branch}"
        : throw new FormatException("the XA transaction id is invalid");

    public static GtidSet Gtids(IEnumerable<XaEnd> ends) =>
        ends.Aggregate(GtidSet.Empty, (set, end) => set.Union(GtidSet.Of(end.Source, end.Number)));

    /// <summary>Null: the text is another statement.</summary>
    public static XaEnd? Read(string source, long number, string text) => Written().Match(text) is { Success: true } match
        ? new XaEnd(source, number, match.Groups["end"].Value == "COMMIT", match.Groups["branch"].Value)
        : null;

    [GeneratedRegex(@"\AXA (?<end>COMMIT|ROLLBACK) (?<branch>X'[0-9a-f]{0,128}',X'[0-9a-f]{0,128}',[0-9]{1,20})\z")]
    private static partial Regex Written();
}
