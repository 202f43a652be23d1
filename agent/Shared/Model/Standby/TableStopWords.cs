namespace MySqlHa.Model;

/// <summary>Which words the full-text indexes of a table leave out.</summary>
/// <param name="Words">Names the choice. Equal choices have the same text on all servers.</param>
public sealed record TableStopWords(TableName Table, string Words);
