using System.Collections.Immutable;

namespace MySqlHa.Replication;

/// <summary>Settings that decide what a statement stores or a full-text search finds, and that the binary log does not record.</summary>
public static class DataSettings
{
    private const string Global = "@@global.";

    private static readonly Dictionary<string, string> Defaults = new()
    {
        ["ngram_token_size"] = "2",
        ["innodb_ft_min_token_size"] = "3",
        ["innodb_ft_max_token_size"] = "84",
        ["innodb_ft_enable_stopword"] = "1",
        ["innodb_ft_server_stopword_table"] = "",
        ["innodb_ft_user_stopword_table"] = "",
        ["innodb_default_row_format"] = "dynamic",
        ["innodb_file_per_table"] = "1",
        ["div_precision_increment"] = "4",
        ["default_week_format"] = "0",
        ["block_encryption_mode"] = "aes-128-ecb",
        ["automatic_sp_privileges"] = "1",
    };

    /// <summary>The columns of a query for <see cref="Of"/>.</summary>
    internal static string Columns { get; } = string.Join(", ", Defaults.Keys.Select(name => $"CONCAT({Global}{name}) AS {name}"));

    public static bool Has(string name) => Defaults.ContainsKey(name);

    /// <summary>Returns those that differ from MySQL's defaults.</summary>
    internal static ImmutableSortedDictionary<string, string> Of(Row row) =>
        Defaults.Keys.Where(name => (row[name] ?? "") != Defaults[name])
        .ToImmutableSortedDictionary(name => name, row.Text, StringComparer.Ordinal);
}
