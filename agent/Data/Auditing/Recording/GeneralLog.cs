using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Linux;

namespace MySqlHa.Auditing;

/// <summary>The server after it has closed the files that it wrote so far.</summary>
/// <param name="Open">The file that it writes now.</param>
/// <param name="WasOff">The log did not go into the folder until now.</param>
/// <param name="HadWriteError">The server could not write all entries into the file that it has just closed.</param>
internal sealed record LogTurn(
    GeneralLogFile Open, bool WasOff, bool HadWriteError, SqlModes Modes, IReadOnlyDictionary<uint, ListedSession> Sessions);

/// <summary>The SQL that switches a server's general log. Only accounts with SYSTEM_VARIABLES_ADMIN can do that.</summary>
internal static class GeneralLog
{
    private const string Settings = "SELECT @@global.general_log_file AS file, @@global.sql_mode AS mode,"
        + " @@global.general_log AND @@global.log_output = 'FILE' AS is_on";

    private const string Sessions = "SELECT PROCESSLIST_ID AS id, PROCESSLIST_USER AS user, PROCESSLIST_HOST AS host,"
        + " PROCESSLIST_DB AS db, NAME LIKE 'thread/sql/replica%' AS replicates FROM performance_schema.threads WHERE PROCESSLIST_ID > 0";

    /// <summary>Lets the server go on in a new file, unless the present one has no entry. It loses no entry by that.</summary>
    public static async Task<LogTurn> TurnAsync(DbConnection server, GeneralLogFolder folder)
    {
        var settings = await server.RowAsync(Settings);
        var present = folder.Parse(settings.Text("file"));
        var wasOff = present is null || !settings.Flag("is_on") || !folder.Exists;
        var hadWriteError = false;
        if (wasOff)
        {
            // After a failure, the same server goes on with the same sessions.
            var next = present is not null && folder.Exists ? present with { Number = present.Number + 1 } : folder.Begin();
            await server.ExecuteAsync("SET GLOBAL log_output = 'FILE', GLOBAL log_raw = OFF");
            await server.ExecuteAsync($"{SwitchTo(next)}; SET GLOBAL general_log = ON");
            present = next;
        }
        else if (!IsEmpty(present!))
        {
            var errors = $"SELECT 1 FROM performance_schema.error_log WHERE LOCATE({Sql.Quoted(present!.Name)}, DATA) LIMIT 1";
            present = present with { Number = present.Number + 1 };
            await server.ExecuteAsync(SwitchTo(present));
            hadWriteError = await server.QueryAsync(errors) is [_];
        }

        var sessions = (await server.QueryAsync(Sessions)).ToDictionary(
            row => (uint)row.Number("id"), row => new ListedSession(row["user"], row.Text("host"), row["db"], row.Flag("replicates")));
        return new LogTurn(present!, wasOff, hadWriteError, ModeChanges.In(settings.Text("mode")), sessions);
    }

    /// <summary>Leaves a log alone that an operator has directed elsewhere.</summary>
    public static async Task<Nothing> EndAsync(DbConnection server, GeneralLogFolder folder)
    {
        if (folder.Parse((await server.RowAsync(Settings)).Text("file")) is not null)
        {
            await server.ExecuteAsync("SET GLOBAL general_log = OFF; SET GLOBAL general_log_file = DEFAULT");
        }

        return default;
    }

    private static string SwitchTo(GeneralLogFile file) => $"SET GLOBAL general_log_file = {Sql.Quoted(file.Path)}";

    /// <summary>
    /// Also syncs a file with entries. The server syncs it when it closes it, and all its sessions wait for that, so little is left then.
    /// </summary>
    private static bool IsEmpty(GeneralLogFile file)
    {
        if (!File.Exists(file.Path))
        {
            return false;
        }

        using var handle = File.OpenHandle(file.Path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        Span<byte> start = stackalloc byte[2048];
        start = start[..RandomAccess.Read(handle, start, 0)];
        if (start.Count((byte)'\n') == 3 && start.EndsWith("Id Command    Argument\n"u8) && start.Length == RandomAccess.GetLength(handle))
        {
            return true;
        }

        RandomAccess.FlushToDisk(handle);
        return false;
    }
}
