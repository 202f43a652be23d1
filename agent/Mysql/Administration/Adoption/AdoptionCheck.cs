using System.Collections.Immutable;
using System.Data.Common;
using MySqlHa.Connections;

namespace MySqlHa.Administration;

/// <summary>What an adoption would find, read from the owner's server while it still runs and can be corrected.</summary>
/// <param name="Problems">Why the data would be refused.</param>
/// <param name="Notes">What would not work as before, each with a remedy.</param>
public sealed record AdoptionCheck(ImmutableArray<string> Problems, ImmutableArray<string> Notes)
{
    private const string Changed =
        """
        SELECT i.VARIABLE_NAME AS name, i.VARIABLE_SOURCE = 'DYNAMIC' AS later
          FROM performance_schema.variables_info i JOIN performance_schema.global_variables g USING (VARIABLE_NAME)
          WHERE i.VARIABLE_SOURCE <> 'COMPILED' ORDER BY 1
        """;

    private static readonly Version Oldest = new(8, 4);

    /// <summary>Only reads.</summary>
    /// <param name="isOwned">Whether only the agent may set a setting.</param>
    public static async Task<Outcome<AdoptionCheck>> RunAsync(ServerAccess access, string clientUser, Func<string, bool> isOwned)
    {
        // Not a MysqlSession: MySQL forgets where a setting came from as soon as any session sets it.
        await using var connection = MysqlDriver.Local(access.Socket, access.User, access.Password);
        try
        {
            await MysqlDriver.OpenAsync(connection);
            if (!await UserSchemas.SeesAllAsync(connection))
            {
                return new Outcome<AdoptionCheck>.Failed(
                    0, "the account does not see all tables and events; use an administrator's account");
            }

            return new Outcome<AdoptionCheck>.Done(await ReadAsync(connection, clientUser, isOwned));
        }
        catch (Exception e) when (MysqlDriver.IsFailure(e))
        {
            var number = e is DbException error ? MysqlDriver.ErrorNumber(error) : 0;
            return new Outcome<AdoptionCheck>.Failed(number, e.Message);
        }
    }

    private static async Task<AdoptionCheck> ReadAsync(DbConnection connection, string clientUser, Func<string, bool> isOwned)
    {
        var version = (await connection.RowAsync("SELECT @@version AS version")).Text("version");
        if (!IsSupported(version))
        {
            return new([$"its version is {version}; upgrade it to MySQL {Oldest} first, or load a dump instead"], []);
        }

        var problems = await Adopting.ProblemsAsync(connection, clientUser, int.MaxValue);
        var notes = await AdoptionNotes.CollectAsync(connection, clientUser, ownOptions: true);
        var settings = await SettingsAsync(connection, isOwned);
        return new([.. problems], [.. notes, .. settings]);
    }

    private static bool IsSupported(string version) =>
        !version.Contains("MariaDB", StringComparison.Ordinal)
        && Version.TryParse(version.Split('-')[0], out var number)
        && number >= Oldest;

    private static (string Fate, string Remedy) FateOf(Row setting, Func<string, bool> isOwned)
    {
        if (isOwned(setting.Text("name")))
        {
            return ("get the agent's values", "none, because the cluster depends on them");
        }

        return setting.Flag("later")
            ? ("were set while the server ran, perhaps only for a session", "compare their global values afterwards")
            : ("are not taken over", "give those that you need under 'settings' on every node");
    }

    /// <summary>Names only, because values may be secrets.</summary>
    private static async Task<List<string>> SettingsAsync(DbConnection connection, Func<string, bool> isOwned)
    {
        var changed = await connection.QueryAsync(Changed);
        var notes = new List<string>();
        foreach (var names in changed.GroupBy(r => FateOf(r, isOwned), r => r.Text("name")))
        {
            var (fate, remedy) = names.Key;
            notes.Add($"these settings {fate}: {string.Join(", ", names)}. Remedy: {remedy}");
        }

        var server = await connection.RowAsync("SELECT @@global.require_secure_transport AS tls");
        if (!server.Flag("tls"))
        {
            notes.Add("clients without TLS cannot log in. Remedy: let them encrypt, or turn require_secure_transport off under 'settings'");
        }

        return notes;
    }
}
