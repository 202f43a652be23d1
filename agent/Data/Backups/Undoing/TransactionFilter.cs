using System.Collections.Immutable;
using MySqlHa.Administration;
using MySqlHa.Model;
using MySqlHa.SqlText;

namespace MySqlHa.Backups;

/// <summary>The tables and columns that 'backup find' and 'undo' are about. Names are compared without their case.</summary>
/// <param name="Tables">Each is TABLE or SCHEMA.TABLE; empty: all tables of users.</param>
/// <param name="Columns">Only updates of these columns; empty: all changes.</param>
public sealed record TransactionFilter(ImmutableArray<string> Tables, ImmutableArray<string> Columns)
{
    public static TransactionFilter None { get; } = new([], []);

    public bool Includes(TableName table) => Tables.IsEmpty
        ? UserSchemas.Include(table.Schema)
        : IsAmong(table.Name, Tables) || IsAmong($"{table.Schema}.{table.Name}", Tables);

    public bool Includes(LoggedStatement statement) => Columns.IsEmpty
        && (Includes(statement.Target) || Tables.Any(table => statement.Alters(Meant(Bare(table), statement.Target))));

    public bool IncludesColumn(string name) => Columns.IsEmpty || IsAmong(name, Columns);

    private static bool IsAmong(string name, ImmutableArray<string> typed) => typed.Any(one =>
        name.Equals(one, StringComparison.OrdinalIgnoreCase) || name.Equals(Bare(one), StringComparison.OrdinalIgnoreCase));

    private static string Bare(string typed) => typed.Replace("`", "", StringComparison.Ordinal);

    private static TableName Meant(string typed, TableName target) =>
        typed.Split('.', 2) is [var schema, var name] ? new TableName(schema, name) : target with { Name = typed };
}
