using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Tables;

/// <summary>What is needed to read a table's rows.</summary>
/// <param name="Columns">The stored columns, in their order.</param>
/// <param name="Index">The unique index of <paramref name="Key"/>; empty: no index identifies the rows.</param>
/// <param name="Key">The columns by which the rows can be read in ranges; empty: all rows have to be read at once.</param>
public sealed record TableShape(
    TableName Name, ImmutableArray<TableColumn> Columns, string Index, ImmutableArray<KeyPart> Key);

public sealed record KeyPart(TableColumn Column, bool Descends);

/// <summary>Rows in the order of the key. A key is a list of SQL literals, which means the same on every server.</summary>
/// <param name="After">Null: from the first row.</param>
/// <param name="Last">Null: to the last row.</param>
public sealed record KeyRange(string? After, string? Last)
{
    public static readonly KeyRange All = new(null, null);
}

/// <param name="Cascades">A change of the parent's rows can change the child's.</param>
public sealed record ForeignKey(TableName Child, TableName Parent, bool Cascades);

/// <summary>The checksum of some rows.</summary>
public sealed record RowsSum(long Rows, string Sum);

/// <summary>The checksums of what information_schema says about an object.</summary>
/// <param name="Texts">Of expressions and statements, which another version of MySQL may print differently.</param>
public sealed record DefinitionSums(decimal Facts, decimal Texts);

/// <summary>A schema, or something in it that has a definition. Indexes and constraints belong to their table.</summary>
/// <param name="Kind">schema, table, view, procedure, function, trigger or event.</param>
/// <param name="Name">Empty for a schema.</param>
public sealed record SchemaObject(string Kind, string Schema, string Name)
{
    /// <summary>The same order on every server.</summary>
    public static IComparer<SchemaObject> Order { get; } = Comparer<SchemaObject>.Create(
        (a, b) => string.CompareOrdinal($"{a.Schema}\0{a.Name}\0{a.Kind}", $"{b.Schema}\0{b.Name}\0{b.Kind}"));

    public static SchemaObject Of(TableName table) => new("table", table.Schema, table.Name);

    /// <summary>Null: it is not a table.</summary>
    public TableName? AsTable() => Kind == "table" ? new TableName(Schema, Name) : null;

    public TableName FullName() => new(Schema, Name);

    public override string ToString() =>
        Name.Length == 0 ? $"{Kind} {Schema}" : $"{Kind} {new TableName(Schema, Name)}";
}
