using MySqlHa.Administration;
using MySqlHa.Tables;

namespace MySqlHa.Backups;

/// <summary>Gives restored code a <see cref="CodeDefiner"/>. Its former definer has no rights in the new schema.</summary>
/// <param name="isPossible">False: the loading account cannot create one, and becomes the definer itself.</param>
internal sealed class RestoredDefiners(TableReader leader, bool isPossible, List<string> notes)
{
    private readonly HashSet<string> _created = [];

    public CodeDefiner? For(Definition code) => isPossible ? new CodeDefiner(code.ToTokens(), code.What.Kind, code.What.Schema) : null;

    /// <summary>Creates the accounts. Schemas and tables stay as they are.</summary>
    public async Task<List<Definition>> NameAsync(IEnumerable<Definition> all)
    {
        var named = new List<Definition>();
        foreach (var one in all)
        {
            named.Add(one.What.Kind is "schema" or "table" ? one : one.WithDefiner(await CreateAsync(one)));
        }

        return named;
    }

    private async Task<string?> CreateAsync(Definition code)
    {
        var definer = For(code);
        if (definer is not null && _created.Add(definer.Account))
        {
            foreach (var statement in definer.Statements)
            {
                _ = await leader.TryAsync(statement, CodeDefiner.IsInUse);
            }
        }

        notes.AddRange(definer?.Warning($"{code.What}") is { } warning ? [$"warning: {warning}"] : []);
        return definer?.Account;
    }
}
