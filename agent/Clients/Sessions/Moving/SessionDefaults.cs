using MySqlHa.Packets;

namespace MySqlHa.Sessions;

/// <summary>
/// Finds the settings of sessions after their login or reset. Reading them takes longer than a reset. So at high rates a session assumes
/// those that an equal one has just read, and reads its own later. Thread-safe.
/// </summary>
internal sealed class SessionDefaults
{
    /// <summary>Up to this rate each session reads its own, because a crash can close one that has only assumed them.</summary>
    private const int ReadsPerBeat = 100;

    /// <summary>A change of the defaults is missed for at most this time.</summary>
    private static readonly TimeSpan SharedFor = TimeSpan.FromSeconds(0.1);

    private readonly ShortCache<string, SessionSettings> _recent = new(SharedFor);
    private int _sessions;

    /// <summary>Settings with the inherited variables that this server has. A link's source may be older than MySQL 8.4.</summary>
    public static async Task<SessionSettings> VariablesOfAsync(BackendConnection link)
    {
        if (link.Server.LastSettings is null && link.Target.IsSource())
        {
            // The second statement leaves FOUND_ROWS() as after a login.
            link.Add("SHOW SESSION VARIABLES");
            link.Add("SELECT 0 LIMIT 0");
            var results = await link.RunAllAsync();
            var shown = results[0];
            var names = Enumerable.Range(0, shown.Rows.Count).Select(row => shown.Text(0, row));
            var lacked = SystemVariables.Inherited.Except(names);
            link.Server.LastSettings = SessionSettings.Unread.Without(lacked);
        }

        return link.Server.LastSettings ?? SessionSettings.Unread;
    }

    public void Beat()
    {
        Volatile.Write(ref _sessions, 0);
        _recent.RemoveExpired();
    }

    public async Task InheritAsync(BackendConnection link, SessionState state, LoginRequest request)
    {
        var context = state.Context;
        var kind = request.Capabilities & Capabilities.ChangeDefaults;
        var key = $"{link.Term} {(uint)kind} {request.Collation} {context.WasReset} {request.UserName}";
        var isBusy = Interlocked.Increment(ref _sessions) > ReadsPerBeat;
        if (isBusy && _recent.Find(key) is { } shared)
        {
            context.Inherit(shared, isAssumed: true);
            return;
        }

        var ofServer = await VariablesOfAsync(link);
        context.Inherit(ofServer, isAssumed: true); // equal values share their memory
        var isConfirmed = await StateReader.ConfirmAsync(link, state);
        if (isConfirmed)
        {
            context.Inherit(context.Settings, isAssumed: false);
            link.Server.LastSettings = context.Settings;
            _recent.Keep(key, context.Settings);
        }
    }
}
