using MySqlHa.Replication;
using MySqlHa.Supervision;

namespace MySqlHa.Runtime;

/// <summary>On a leader: loads named time zones.</summary>
/// <param name="mysqld">The path of mysqld, in whose folder MySQL's other tools may be.</param>
internal sealed class TimeZoneUpkeep(string mysqld)
{
    private static readonly TimeSpan AfterFailure = TimeSpan.FromSeconds(5);
    private LocalServer? _zoned;
    private bool _leftGarbage;

    /// <summary>The last attempt loaded nothing, so zones that are missing will not come soon.</summary>
    public bool LoadedNothing { get; private set; }

    public async Task<string> CheckAsync(LocalServer server, CancellationToken life)
    {
        if (_leftGarbage)
        {
            // Not right after the load, because its callers on the stack still refer to the text of the zones then.
            _leftGarbage = false;
            Heap.Trim();
        }

        if (server == _zoned)
        {
            return "";
        }

        var loaded = await server.LoadTimeZonesAsync(() => Task.Run(() => NamedTimeZones.ReadAll(mysqld)), life);
        _zoned = loaded is Outcome<int>.Done ? server : null;
        _leftGarbage = loaded is Outcome<int>.Done { Value: > 0 };
        LoadedNothing = loaded is Outcome<int>.Done { Value: 0 } or Outcome<int>.Failed;
        await Task.Delay(_zoned is null ? AfterFailure : TimeSpan.Zero, life);
        return loaded is Outcome<int>.Failed ? ServerCalls.Sentence(loaded) : "";
    }
}
