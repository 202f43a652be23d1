using MySqlHa.Administration;
using MySqlHa.Tables;

namespace MySqlHa.Linking;

/// <summary>A server's global variables, the session's global privileges, and the procedures that RDS offers in place of others.</summary>
internal sealed class ServerProfile(
    Dictionary<string, string> variables, List<Grant> grants, List<string> procedures)
{
    /// <summary>The way back uses CHANGE REPLICATION SOURCE.</summary>
    private static readonly Version FirstWithChangeSource = new(8, 0, 23);

    /// <summary>What SYSTEM means.</summary>
    public ZoneOffsets Zone { get; private init; } = new("0");

    /// <summary>The zone with which sessions begin.</summary>
    public ZoneOffsets SessionZone { get; private init; } = new("0");

    public IEnumerable<string> Variables => variables.Keys;

    public Version Version { get; } = Version.Parse(variables["version"].Split('-')[0]);

    public bool RunsEvents => this["event_scheduler"] == "ON";

    public bool ActivatesAllRoles => this["activate_all_roles_on_login"] == "ON";

    public bool CanKill => May("CONNECTION_ADMIN");

    public bool CanNameDefiners => May("SET_USER_ID") || May("SET_ANY_DEFINER");

    public bool CanReplicate =>
        May("REPLICATION_SLAVE_ADMIN")
        && May("SYSTEM_VARIABLES_ADMIN")
        && May("RELOAD")
        && Version >= FirstWithChangeSource;

    /// <summary>Empty: there is no such variable.</summary>
    public string this[string variable] => variables.GetValueOrDefault(variable, "");

    public static async Task<ServerProfile> ReadAsync(TableReader server)
    {
        var rows = await server.RunAsync("SHOW GLOBAL VARIABLES");
        var values = rows.ToDictionary(row => row.First, row => row.Text("Value"));
        var lines = await server.ColumnAsync("SHOW GRANTS");
        var global = lines.Select(Grant.Read).OfType<Grant>().Where(g => g.Schema is null).ToList();
        var routines = await server.ColumnAsync(
            "SELECT ROUTINE_NAME FROM information_schema.ROUTINES WHERE ROUTINE_SCHEMA = 'mysql'");
        var zone = ZoneOffsets.Of(await server.RowAsync(ZoneOffsets.OfSystem));
        return new ServerProfile(values, global, routines)
        {
            Zone = zone,
            SessionZone = values["time_zone"] == ZoneOffsets.Keyword
                ? zone
                : ZoneOffsets.Of(await server.RowAsync(ZoneOffsets.OfSessions)),
        };
    }

    /// <summary>The name of <see cref="Zone"/>. Refuses the step if this machine knows no such zone.</summary>
    public string ZoneName() => Zone.Name()
        ?? throw LinkSessions.Refused("the leader's machine does not know the source's time zone; install the package tzdata on all nodes");

    public bool May(string privilege) => grants.Exists(g => g.Privileges.Contains(privilege));

    public bool MayGrant(string privilege) =>
        grants.Exists(g => g.IsGrantable && g.Privileges.Contains(privilege));

    /// <summary>The name of a procedure, which has 'master' in place of 'source' before RDS 8.4; null: there is none.</summary>
    public string? Procedure(string name) =>
        procedures.Find(p => p == name)
        ?? procedures.Find(p => p == name.Replace("source", "master", StringComparison.Ordinal));
}
