using System.Runtime.CompilerServices;
using System.Text;
using MySqlHa.Model;
using MySqlHa.Packets;

namespace MySqlHa.Sessions;

/// <summary>
/// The schema, roles and system variables of a session, and how well they are known. They are
/// <list type="bullet">
/// <item>assumed after a login or reset that took them from an equal session,</item>
/// <item>confirmed once they were read from the server, and while its reports tell every change, or</item>
/// <item>unconfirmed after a change that it reports wrongly or not at all. Losing the server then closes the session.</item>
/// </list>
/// They are not read after each command, because a query of the proxy's own would replace the warnings and the row count.
/// </summary>
internal sealed class SessionContext
{
    /// <summary>The present command has set character_set_connection. The report lacks its collation.</summary>
    private bool _characterSetChanged;

    /// <summary>It has set character_set_results, which a client can do alone. See <see cref="ResultsCollation"/>.</summary>
    private bool _resultsChanged;

    private StrongBox<SessionSettings?>? _awaited;

    public string Schema { get; set; } = "";

    /// <summary>Another client has dropped the schema, so the session could not select it on its present server.</summary>
    public bool LacksSchema { get; set; }

    /// <summary>As CURRENT_ROLE() prints them.</summary>
    public string Roles { get; set; } = "NONE";

    public SessionSettings Settings { get; set; } = SessionSettings.Unread;

    /// <summary>The settings after the login or the last reset.</summary>
    public SessionSettings Inherited { get; private set; } = SessionSettings.Unread;

    /// <summary>
    /// The collation that the descriptions of result columns name. No variable shows it. A character set stands for its default
    /// collation; null: that of the login.
    /// </summary>
    public string? ResultsCollation { get; private set; }

    /// <summary>Since when the inherited settings are only those of an equal session; null: they were read from this one.</summary>
    public Instant? AssumedSince { get; private set; }

    /// <summary>Something may have changed without a true report.</summary>
    public bool IsUnconfirmed { get; set; }

    public Instant ReadAt { get; private set; } = Clock.Now;

    /// <summary>One of <see cref="SystemVariables.Temporary"/> applies.</summary>
    public bool HasTemporaryValue { get; set; }

    public bool HasImmovableValue { get; private set; }

    /// <summary>A reset sets other values than a login, such as the server's character set.</summary>
    public bool WasReset { get; private init; }

    /// <summary>The client has changed the trackers, and they are not switched on again yet.</summary>
    public bool TrackersChanged { get; set; }

    /// <summary>COM_RESET_CONNECTION keeps schema and roles.</summary>
    public SessionContext AfterReset() => new()
    {
        Schema = Schema,
        LacksSchema = LacksSchema,
        Roles = Roles,
        ReadAt = ReadAt,
        IsUnconfirmed = IsUnconfirmed,
        WasReset = true,
    };

    public void Inherit(SessionSettings settings, bool isAssumed)
    {
        // A reset sets the server's collation_database, whatever the schema is.
        Inherited = settings.With(SystemVariables.SchemaCollation, "");
        Settings = WasReset ? settings : Inherited;
        AssumedSince = isAssumed ? Clock.Now : null;
    }

    /// <summary>The present settings. If they are unconfirmed, the box is filled if they are read before they change.</summary>
    public StrongBox<SessionSettings?> Snapshot()
    {
        if (!IsUnconfirmed)
        {
            return new(Settings);
        }

        _awaited ??= new();
        return _awaited;
    }

    public void Confirm(SessionSettings settings, string schema, string roles)
    {
        _awaited?.Value = settings;
        _awaited = null;
        Settings = settings;
        if (!LacksSchema)
        {
            Schema = schema;
        }

        Roles = roles;
        AssumedSince = null;
        IsUnconfirmed = false;
        ReadAt = Clock.Now;
    }

    /// <param name="isInRoutine">The report came with a result set, after which a procedure may continue.</param>
    public void VariableReported(string name, string value, bool isInRoutine)
    {
        IsUnconfirmed |= isInRoutine;
        if (SystemVariables.OfParsing.Contains(name))
        {
            _awaited = null;
        }

        switch (name)
        {
            case var _ when isInRoutine && SystemVariables.OfRoutines.Contains(name):
                break;
            case var _ when SystemVariables.IsTracker(name):
                TrackersChanged = true;
                break;
            case var _ when SystemVariables.Immovable.Contains(name):
                HasImmovableValue = true;
                break;
            case var _ when SystemVariables.Temporary.Contains(name):
                IsUnconfirmed = true;
                HasTemporaryValue = true;
                break;
            case "character_set_connection":
                _characterSetChanged = true;
                var collation = value == "utf8mb4"
                    ? Settings.Values["default_collation_for_utf8mb4"]
                    : value;
                Settings = Settings.With(SystemVariables.Collation, collation);
                break;
            case SystemVariables.Results:
                _resultsChanged = true;
                ResultsCollation = value;
                Settings = Settings.With(name, value);
                break;
            case "character_set_server" or "character_set_database":
                IsUnconfirmed = true; // it stands for a collation
                break;
            default:
                IsUnconfirmed |= name == "max_join_size"; // it changes sql_big_selects
                Settings = Settings.With(name, value);
                break;
        }
    }

    public void SchemaReported(string schema, bool isInRoutine)
    {
        Settings = Settings.With(SystemVariables.SchemaCollation, "");
        if (isInRoutine || (LacksSchema && schema.Length == 0))
        {
            return;
        }

        Schema = schema;
        LacksSchema = false;
    }

    /// <param name="names">See <see cref="SqlFacts.Collation"/>. Null also if the command has failed.</param>
    public void CommandEnded(string? names)
    {
        IsUnconfirmed |= _characterSetChanged && names is null;
        _characterSetChanged = false;
        if (names is { Length: > 0 })
        {
            Settings = Settings.With(SystemVariables.Collation, names);
        }

        if (_resultsChanged && names is not null)
        {
            ResultsCollation = Settings.Values[SystemVariables.Collation];
        }

        _resultsChanged = false;
    }

    /// <summary>Adds COM_INIT_DB, whose argument is in the client's character set.</summary>
    public static BackendConnection AddSchema(BackendConnection link, string schema, SessionSettings settings)
    {
        var name = Encoding.UTF8.GetBytes(schema);
        if (Ascii.IsValid(name))
        {
            return link.Add(CommandCode.InitDb, name);
        }

        link.Add("SET character_set_client = utf8mb4");
        link.Add(CommandCode.InitDb, name);
        var characterSet = SessionSettings.Literal(settings.Dialect.CharacterSet);
        return link.Add($"SET character_set_client = {characterSet}");
    }
}
