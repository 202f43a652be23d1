namespace MySqlHa.Model;

/// <summary>What operators are told about tables without a key.</summary>
public static class KeyAdvice
{
    public static string For(string tables) =>
        $"these tables have no primary key, so followers apply their changes slowly, and may stop at them or differ: {tables}. Remedy: ADD"
        + " PRIMARY KEY on existing columns, or fill a new table that has an AUTO_INCREMENT key with INSERT … SELECT and rename it";
}
