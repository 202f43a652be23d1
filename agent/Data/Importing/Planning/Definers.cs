using System.Text;
using MySqlHa.Administration;
using MySqlHa.Model;
using MySqlHa.SqlText;

namespace MySqlHa.Importing;

/// <summary>Gives a dump's stored code a <see cref="CodeDefiner"/>. Without one, MySQL would let it run as the importing account.</summary>
internal sealed class Definers(Plan plan)
{
    private readonly HashSet<string> _created = [];

    /// <summary>Where a statement has its definer, or would have it.</summary>
    public static int PlaceIn(Tokens t)
    {
        var at = t.Skip(1, "OR", "REPLACE", "UNIQUE", "FULLTEXT", "SPATIAL");
        return at + (t[at] == "ALGORITHM" ? 3 : 0); // ALGORITHM = MERGE
    }

    /// <summary>For CREATE and ALTER, after the dump's definer was removed. Returns the statements that have to run first.</summary>
    /// <param name="current">The session's schema.</param>
    public List<string> Name(Tokens t, string kind, TableName name, string? current)
    {
        var inventory = plan.Inventory;
        if (!inventory.MakesDefiners)
        {
            plan.Adapted.Add(t.Place, "stored code runs as the importing account, which may not create a definer for it");
            return [];
        }

        var said = EventStatement.Read(name.Schema, t);
        var definer = new CodeDefiner(t, kind, name.Schema, kind == "VIEW" ? current ?? name.Schema : name.Schema);

        // ALTER EVENT changes the definer, also if it keeps the body.
        var kept = said?.BodyAt == t.Count ? inventory.EventDefiners.GetValueOrDefault(Inventory.KeyOfEvent(name)) : null;
        var account = kept ?? definer.Account;
        if (said is not null)
        {
            inventory.EventDefiners[Inventory.KeyOfEvent(said.NewName ?? name)] = account;
        }

        if (kept is null)
        {
            plan.Adapted.Add(t.Place, definer.Summary);
        }

        if (definer.Warning($"the {kind.ToLowerInvariant()} {Quoted.Of($"{name}")}") is { } warning)
        {
            plan.Warnings.Add(t.Place, warning);
        }

        // A trial creates no account, and the server refuses a definer that does not exist.
        if (plan.IsTrial)
        {
            return [];
        }

        var at = PlaceIn(t);
        t.Replace(at, $" DEFINER = {Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(account))} {t.Current(at)}");
        return kept is null && _created.Add(account) ? [.. definer.Statements] : [];
    }
}
