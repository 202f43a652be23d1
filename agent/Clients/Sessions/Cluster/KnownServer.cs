using MySqlHa.Model;

namespace MySqlHa.Sessions;

/// <summary>What all sessions share about the server with one server_uuid. Thread-safe.</summary>
internal sealed class KnownServer(string uuid)
{
    private long _newest;
    private volatile Listing? _hidden;

    public string Uuid => uuid;

    /// <summary>R19: the mark for the next command.</summary>
    public long Newest => Volatile.Read(ref _newest);

    /// <summary>The settings of its last new session, with only the variables that it has; null: none so far.</summary>
    public SessionSettings? LastSettings { get; set; }

    public void Committed(long number)
    {
        for (var known = Newest; number > known; known = Newest)
        {
            _ = Interlocked.CompareExchange(ref _newest, number, known);
        }
    }

    public void Listed(HiddenState state, Instant asked)
    {
        var hasNewerList = _hidden?.Asked > asked;
        if (!hasNewerList)
        {
            _hidden = new Listing(state, asked);
        }
    }

    /// <summary>The agent's last list; null: it may be older than this.</summary>
    public HiddenState? HiddenSince(Instant since) =>
        _hidden is { } listing && listing.Asked > since ? listing.State : null;

    private sealed record Listing(HiddenState State, Instant Asked);
}
