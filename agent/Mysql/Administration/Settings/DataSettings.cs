using System.Collections.Immutable;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Administration;

/// <summary>Settings that decide what a statement stores or a full-text search finds, and that the binary log does not record.</summary>
public static class DataSettings
{
    private static readonly Dictionary<string, (string Variable, string Value)> Defaults = new Dictionary<string, string>
    {
        ["@@global.ngram_token_size"] = "2",
        ["@@global.innodb_ft_min_token_size"] = "3",
        ["@@global.innodb_ft_max_token_size"] = "84",
        ["@@global.innodb_ft_enable_stopword"] = "1",
        ["@@global.innodb_ft_server_stopword_table"] = "",
        ["@@global.innodb_ft_user_stopword_table"] = "",
        ["@@global.innodb_default_row_format"] = "dynamic",
        ["@@global.innodb_file_per_table"] = "1",
        ["@@global.div_precision_increment"] = "4",
        ["@@global.default_week_format"] = "0",
        ["@@global.block_encryption_mode"] = "aes-128-ecb",
        ["@@global.automatic_sp_privileges"] = "1",
    }.ToDictionary(s => s.Key.Split('.')[1], s => (s.Key, s.Value));

    /// <summary>The columns of a query for <see cref="Of"/>.</summary>
    public static string Columns { get; } =
        string.Join(", ", Defaults.Select(s => $"CONCAT({s.Value.Variable}) AS {s.Key}"));

    /// <summary>The log says SYSTEM, so the zone is one of them. No variable shows it: see <see cref="ZoneOffsets"/>.</summary>
    public static bool Has(string name) => Defaults.ContainsKey(name) || name == SettingsRecord.ZoneKey;

    /// <summary>Returns those that differ from MySQL's defaults.</summary>
    public static ImmutableSortedDictionary<string, string> Of(Row row)
    {
        var changed = Defaults.Keys.Where(name => row.Text(name) != Defaults[name].Value);
        return changed.ToImmutableSortedDictionary(name => name, row.Text, StringComparer.Ordinal);
    }
}
