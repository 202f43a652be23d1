using System.Collections.Immutable;

namespace MySqlHa.Replication;

/// <summary>The definition of a user table.</summary>
/// <param name="Schema">The schema; never one of the system or the cluster.</param>
/// <param name="Name">Within its schema.</param>
/// <param name="Columns">In their order.</param>
/// <param name="Key">The columns by which its rows can be read in parts, in order; empty: all rows have to be read at once.</param>
public sealed record TableShape(string Schema, string Name, ImmutableArray<TableColumn> Columns, ImmutableArray<string> Key)
{
    public override string ToString() => $"{Schema}.{Name}";
}

/// <param name="Name">The column's name.</param>
/// <param name="Kind">Like 'varchar'.</param>
/// <param name="Type">Like 'varchar(20) utf8mb4'.</param>
/// <param name="IsVirtual">The column is computed when it is read, and stored nowhere.</param>
public sealed record TableColumn(string Name, string Kind, string Type, bool IsVirtual);

/// <summary>The checksum of a part of a table's rows.</summary>
/// <param name="Rows">How many rows.</param>
/// <param name="Sum">Equal for equal rows, in hex.</param>
/// <param name="Last">The key of its last row, if it is an integer and so contains no users' text; otherwise null.</param>
/// <param name="IsLast">No row comes after it.</param>
public sealed record RowsSum(long Rows, string Sum, long? Last, bool IsLast);
