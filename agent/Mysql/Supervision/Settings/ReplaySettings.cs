namespace MySqlHa.Supervision;

/// <summary>Settings of the server that replays an archived log.</summary>
/// <param name="RelayLog">The path that the names of its relay logs begin with.</param>
/// <param name="BufferPool">In bytes.</param>
/// <param name="Workers">Threads that apply transactions.</param>
public sealed record ReplaySettings(string RelayLog, long BufferPool, int Workers)
{
    /// <summary>The server runs at the lowest priority, and is killed first if memory runs out.</summary>
    public bool LowPriority { get; init; }
}
