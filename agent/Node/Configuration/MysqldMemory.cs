namespace MySqlHa.Configuration;

/// <summary>How much memory mysqld may use. The defaults of its settings are derived from this.</summary>
/// <param name="Bytes">0: little, as for a laptop; null: a size that fits this machine.</param>
public readonly record struct MysqldMemory(long? Bytes)
{
    public static readonly MysqldMemory Auto = new(null);
    public static readonly MysqldMemory Small = new(0);
}
