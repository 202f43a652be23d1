using MySqlHa.Packets;

namespace MySqlHa.Sessions;

/// <summary>
/// Finds the settings of sessions after their login or reset. Reading them takes longer than a reset. So at high rates a session assumes
/// those that an equal one has just read, and reads its own later. Thread-safe.
/// </summary>
internal sealed class SessionDefaults
{
    private const int ReadsPerBeat = 100;
    private readonly Recent<string, SessionSettings> _recent = new(TimeSpan.FromSeconds(0.1));
    private volatile SessionSettings _last = SessionSettings.Unread;
    private int _sessions;

    public void Beat()
    {
        Volatile.Write(ref _sessions, 0);
        _recent.RemoveExpired();
    }

    public async Task InheritAsync(ServerLink link, SessionState state, LoginRequest request)
    {
        var context = state.Context;
        var kind = request.Capabilities & Capabilities.ChangeDefaults;
        var key = $"{link.Epoch} {(uint)kind} {request.Collation} {context.WasReset} {request.UserName}";
        var isBusy = Interlocked.Increment(ref _sessions) > ReadsPerBeat;
        if (isBusy && _recent.Find(key) is { } shared)
        {
            context.Inherit(shared, isAssumed: true);
            return;
        }

        context.Inherit(_last, isAssumed: true); // equal values share their memory
        if (await StateReader.ConfirmAsync(link, state))
        {
            context.Inherit(context.Settings, isAssumed: false);
            _last = context.Settings;
            _recent.Keep(key, context.Settings);
        }
    }
}
