using System.Text.RegularExpressions;
using MySqlHa.Administration;
using MySqlHa.Connections;

namespace MySqlHa.Backups;

/// <summary>
/// How the XA transactions end that are prepared at the restored moment. Only their coordinator knows whether it has committed the other
/// branches, and a new cluster cannot adopt data in which they stay prepared.
/// </summary>
public sealed partial class XaDecisions
{
    public const string Allowed = "commit or rollback, or a list like commit:6F31,rollback:6F32 with global ids in hex";

    public static readonly XaDecisions None = new();

    /// <summary>For data that nobody will use.</summary>
    public static readonly XaDecisions RollBack = Parse("rollback")!;

    /// <summary>COMMIT or ROLLBACK by global id, which all branches of a transaction share.</summary>
    private readonly Dictionary<string, string> _named = [];

    private string? _others;

    private XaDecisions()
    {
    }

    /// <summary>Null: the text is not <see cref="Allowed"/>, or decides something twice.</summary>
    public static XaDecisions? Parse(string text)
    {
        var decisions = new XaDecisions();
        foreach (var item in text.Split(','))
        {
            if (!Item().IsMatch(item))
            {
                return null;
            }

            switch (item.ToUpperInvariant().Split(':'))
            {
                case [var verb] when decisions._others is null:
                    decisions._others = verb;
                    break;
                case [var verb, var id] when decisions._named.TryAdd(id, verb):
                    break;
                default:
                    return null;
            }
        }

        return decisions;
    }

    /// <summary>Ends the server's prepared transactions, and returns a note for each. Throws like <see cref="Statements"/>.</summary>
    internal async Task<List<string>> CarryOutAsync(ServerAccess restored, CancellationToken cancellation)
    {
        await using var session = new MysqlSession(restored);
        var listed = await Outcomes.RunAsync(session, server => server.QueryAsync(PreparedBranches.List), cancellation);
        var statements = Statements([.. RestoreFailedException.Of(listed).Select(RestoredData.Branch).Order(StringComparer.Ordinal)]);
        foreach (var statement in statements)
        {
            _ = RestoreFailedException.Of(await Outcomes.RunAsync(session, server => server.QueryAllAsync(statement), cancellation));
        }

        return statements.ConvertAll(statement => $"a prepared transaction was ended with {statement}");
    }

    /// <summary>Throws <see cref="RestoreRefusedException"/> if a branch has no decision, or a decision no branch.</summary>
    /// <param name="branches">As <see cref="RestoredData.Branch"/> names them.</param>
    internal List<string> Statements(List<string> branches)
    {
        // After a mistyped id, its transaction would get the decision for the others.
        if (_named.Keys.Except(branches.Select(GlobalId)).FirstOrDefault() is { } unknown)
        {
            var prepared = branches.Count == 0 ? "none" : string.Join(" and ", branches);
            throw Refusal($"no XA transaction with the global id {unknown} is prepared at that moment (prepared: {prepared}); correct it");
        }

        if (branches.FindAll(branch => VerbFor(branch) is null) is [var first, ..] open)
        {
            throw Refusal(
                $"these XA transactions are prepared at that moment: {string.Join(" and ", open)}. Find out what their coordinator decided,"
                + $" and add --prepared-xa (on AWS: restorePreparedXa) with commit or rollback, or a list like commit:{GlobalId(first)}"
                + ",rollback");
        }

        return branches.ConvertAll(branch => $"XA {VerbFor(branch)} {branch}");
    }

    private static string GlobalId(string branch) => branch.Split('\'')[1].ToUpperInvariant();

    private static RestoreRefusedException Refusal(string sentence) => new(sentence) { AwaitsDecision = true };

    [GeneratedRegex(@"\A(commit|rollback)(:([0-9a-fA-F]{2})*)?\z")]
    private static partial Regex Item();

    private string? VerbFor(string branch) => _named.GetValueOrDefault(GlobalId(branch)) ?? _others;
}
