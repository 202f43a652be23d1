using MySqlHa.Model;

namespace MySqlHa.SqlText;

/// <summary>A table that may have no key. InnoDB then keeps its rows in the order of writing, which differs by server.</summary>
/// <param name="IsFilled">Rows were written since it has no key.</param>
/// <param name="IsCertain">False: it had a key, and a statement has dropped an index or a column that may have been that key.</param>
public sealed record KeylessTable(TableName Table, bool IsFilled = false, bool IsCertain = true);
