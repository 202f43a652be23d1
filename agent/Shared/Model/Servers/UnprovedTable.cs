using System.Text.Json.Serialization;

namespace MySqlHa.Model;

/// <summary>R29: a table whose rows a server has numbered by itself, so that its ids may not be those that clients were told.</summary>
/// <param name="Transaction">The statement that numbered them; null: the server got the table with a copy of the data.</param>
public sealed record UnprovedTable(TableName Table, GtidSet? Transaction = null)
{
    /// <summary>Marks the name of a table that is set aside. The name replicates, so every server and backup knows.</summary>
    public const string Mark = "#unproved";

    private const int LongestName = 64;

    [JsonIgnore]
    public bool IsAside => IsAsideName(Table);

    public static bool IsAsideName(TableName table) => table.Name.Contains(Mark, StringComparison.Ordinal);

    /// <summary>The names for a table that is set aside, in the order in which they are tried.</summary>
    public static IEnumerable<TableName> AsideNames(TableName table) =>
        from number in Enumerable.Range(1, 99)
        let end = number == 1 ? Mark : FormattableString.Invariant($"{Mark}{number}")
        select table with { Name = table.Name[..Math.Min(table.Name.Length, LongestName - end.Length)] + end };
}

/// <summary>A table that a leader has set aside, and whose ids are right on this server.</summary>
/// <param name="Former">The name that applications know.</param>
public sealed record HeldTable(TableName Table, TableName Former);
