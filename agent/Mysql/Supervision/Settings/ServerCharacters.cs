using static MySqlHa.Model.SettingsRecord;

namespace MySqlHa.Supervision;

/// <summary>
/// The server's character set and collation. Setting one changes the other, and their DEFAULT is the value with which mysqld was started.
/// </summary>
public static class ServerCharacters
{
    public static bool Include(string setting) => MysqldSettings.Plain(setting) is CharacterSetKey or CollationKey;

    /// <summary>
    /// The assignments, in their order, that give a running server what it would have after a start with these options. Throws
    /// <see cref="SupervisionException"/> if the program cannot be run.
    /// </summary>
    public static async Task<List<KeyValuePair<string, string>>> AssignmentsAsync(MysqldOptions options, CancellationToken cancellation)
    {
        var configured = options.Settings.Where(setting => Include(setting.Key))
            .Select(setting => KeyValuePair.Create(MysqldSettings.Plain(setting.Key), setting.Value))
            .DistinctBy(setting => setting.Key)
            .OrderBy(setting => setting.Key == CollationKey)
            .ToList();
        if (configured.Count > 0)
        {
            return configured;
        }

        var collation = options.Defaults.GetValueOrDefault(CollationKey)
            ?? await MysqldBinary.CollationAsync(options.Command, cancellation);
        return [KeyValuePair.Create(CollationKey, collation)];
    }
}
