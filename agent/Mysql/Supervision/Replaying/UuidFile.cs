using MySqlHa.Linux;

namespace MySqlHa.Supervision;

/// <summary>
/// MySQL's auto.cnf. It has the server_uuid, and can block the data: mysqld refuses to start with an invalid uuid, before it reads the
/// binary log. Only a server that is started with <see cref="PassingVariable"/> finds a valid one.
/// </summary>
internal static class UuidFile
{
    public const string PassingVariable = "MYSQL_GROUP_SUFFIX=_replay";

    private const string Key = "server-uuid=";
    private const string KeptKey = "# kept-uuid=";
    private const string Invalid = "server_uuid=start-the-mysqlha-agent-first";

    // The keys have an underscore, so that released agents find no uuid here, and neither promise nor rewind.
    private const string Blocking =
        $"""
        # InnoDB may lack the last commits of the binary log. The mysqlha agent replays them, and restores this file.
        # Do not change or delete it: a start of mysqld without the replay loses these commits silently.
        [auto]
        {Invalid}
        [auto_replay]
        server_uuid=00000000-0000-4000-8000-000000000001

        """;

    /// <summary>A block must not bring back a uuid that a rewind has just removed.</summary>
    private static readonly Lock Changing = new();

    public static bool IsBlocked(string directory) => Lines(directory).Contains(Invalid);

    /// <summary>Null: mysqld will create one.</summary>
    public static string? Read(string directory)
    {
        var lines = Lines(directory);
        var key = lines.Contains(Invalid) ? KeptKey : Key;
        return Array.Find(lines, line => line.StartsWith(key, StringComparison.Ordinal))?[key.Length..].Trim();
    }

    public static void SetBlocked(string directory, bool blocked)
    {
        lock (Changing)
        {
            if (IsBlocked(directory) != blocked)
            {
                Write(directory, Read(directory), blocked);
            }
        }
    }

    /// <summary>Removes the uuid. A block stays.</summary>
    public static void Forget(string directory)
    {
        lock (Changing)
        {
            Write(directory, null, IsBlocked(directory));
        }
    }

    private static void Write(string directory, string? uuid, bool blocked)
    {
        if (blocked)
        {
            SecretFile.Replace(PathIn(directory), uuid is null ? Blocking : $"{Blocking}{KeptKey}{uuid}\n");
        }
        else if (uuid is not null)
        {
            SecretFile.Replace(PathIn(directory), $"[auto]\n{Key}{uuid}\n");
        }
        else
        {
            File.Delete(PathIn(directory));
        }

        DurableDirectory.Sync(directory);
    }

    private static string[] Lines(string directory) => File.Exists(PathIn(directory)) ? File.ReadAllLines(PathIn(directory)) : [];

    public static string PathIn(string directory) => Path.Combine(directory, "auto.cnf");
}
