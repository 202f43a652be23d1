using System.Security.Cryptography;
using System.Text;
using MySqlHa.Connections;
using MySqlHa.SqlText;

namespace MySqlHa.Tables;

/// <summary>The statement that creates an object exactly, and the session in which it has that meaning.</summary>
/// <param name="Create">Empty for a schema.</param>
/// <param name="Version">That of the server.</param>
public sealed record Definition(
    SchemaObject What, string Create, DefinitionSums Sums, string Version)
{
    public string SqlMode { get; init; } = TableReader.SqlMode;

    public string TimeZone { get; init; } = "+00:00";

    public string ClientCharacterSet { get; init; } = "utf8mb4";

    public string ConnectionCollation { get; init; } = "utf8mb4_0900_ai_ci";

    /// <summary>The schema's collation when the object was created; null: it does not matter.</summary>
    public string? SchemaCollation { get; init; }

    /// <summary>Those of a routine's parameters. <see cref="Sums"/> do not cover them.</summary>
    public string ParameterCollations { get; init; } = "";

    /// <summary>Those with which a table's full-text indexes are built; null: the server's. No comparison covers them.</summary>
    public string? StopWords { get; init; }

    public string Session =>
        $"SET SESSION sql_mode = {Sql.Quoted(SqlMode)}, time_zone = {Sql.Quoted(TimeZone)},"
        + $" collation_connection = {Sql.Quoted(ConnectionCollation)},"
        + $" character_set_client = {Sql.Quoted(ClientCharacterSet)}";

    public static bool AllMatch(IReadOnlyList<Definition> some, IReadOnlyList<Definition> others) =>
        some.Count == others.Count
        && some.Zip(others)
            .All(pair => pair.First.What == pair.Second.What && pair.First.Matches(pair.Second));

    public SqlTokens ToTokens() =>
        new(Create, new SqlDialect(CharacterSet: ClientCharacterSet).WithMode(SqlMode));

    public bool Matches(Definition? other) =>
        Sums.Facts == other?.Sums.Facts && ParameterCollations == other.ParameterCollations && HasTextOf(other);

    /// <summary>
    /// MySQL keeps one text of an expression and shows another. Each can vary between equal objects, so one equal text is enough.
    /// </summary>
    public bool HasTextOf(Definition other)
    {
        if (What.Kind == "table"
            && new ShownTable(Create).Columns() != new ShownTable(other.Create).Columns())
        {
            return false;
        }

        var isPrintedByOtherVersion = What.Kind is "table" or "view" && Version != other.Version;
        return isPrintedByOtherVersion
            || Sums.Texts == other.Sums.Texts
            || Fingerprint() == other.Fingerprint();
    }

    /// <summary>A hash of the statement, without what differs between an object and its exact copy.</summary>
    public string Fingerprint()
    {
        var t = WithDefiner(null).ToTokens();
        var start = What.Kind == "event" ? t.Find("DO") : 0;
        var words = What.Kind == "table" ? new ShownTable(Create).Words()
            : Enumerable.Range(start, t.Count - start).Select(t.Raw).Where(word => word != ";");
        return Convert.ToHexString(
            SHA256.HashData(Encoding.UTF8.GetBytes(string.Join(' ', words))));
    }

    /// <param name="account">Quoted, and in ASCII; null: the one that creates the object.</param>
    public Definition WithDefiner(string? account)
    {
        const int Length = 5; // DEFINER = user @ host
        var t = ToTokens();
        var at = t.Find("DEFINER");
        t.Remove(at, at + Length);
        t.Replace(at, account is null ? "" : $"DEFINER={account}");
        return this with { Create = t.ToString() };
    }

    /// <summary>An event gets the status that replication gives it.</summary>
    public Definition ForFollower()
    {
        if (What.Kind != "event")
        {
            return this;
        }

        var t = ToTokens();
        var status = t.Find("PRESERVE") + 1;
        t.Remove(status, t.Skip(status + 1, "ON", "SLAVE", "REPLICA"));
        t.Replace(status, "DISABLE ON REPLICA");
        return this with { Create = t.ToString() };
    }
}
