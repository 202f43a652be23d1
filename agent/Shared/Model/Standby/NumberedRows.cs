namespace MySqlHa.Model;

/// <summary>
/// An ALTER TABLE that numbered the rows of a table without a key. Each server numbers them in its own order, so one that replays the
/// statement may get other rows. Only a base copy from afterwards has the leader's numbers.
/// </summary>
public sealed record NumberedRows(string Table, GtidSet Transaction);
