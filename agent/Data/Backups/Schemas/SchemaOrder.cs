using System.Collections.Immutable;

namespace MySqlHa.Backups;

/// <summary>What to restore from a backup, and under which name.</summary>
/// <param name="Schema">The schema's name in the backup.</param>
/// <param name="Tables">The tables to restore; empty: the whole schema, with its views, routines and triggers.</param>
/// <param name="As">The schema's name in the cluster.</param>
public sealed record SchemaOrder(string Schema, ImmutableArray<string> Tables, string As)
{
    /// <summary>Foreign keys to other schemas are restored too, although they tie live rows to restored ones.</summary>
    public bool KeepsForeignKeys { get; init; }

    internal bool Wants(string table) => Tables.IsEmpty || Tables.Contains(table);
}
