using MySqlHa.Replication;
using MySqlHa.Supervision;

namespace MySqlHa.Runtime;

/// <summary>On a leader: keeps scheduled events enabled or disabled as users left them, and loads named time zones.</summary>
/// <param name="mysqld">The path of mysqld, in whose folder MySQL's other tools may be.</param>
internal sealed class EventUpkeep(string mysqld)
{
    private LocalServer? _zoned;
    private bool _leftGarbage;

    /// <summary>Errors are reported when the next leader enables events, and tried again here.</summary>
    public async Task<string> CheckAsync(LocalServer server, CancellationToken life)
    {
        if (_leftGarbage)
        {
            // Not right after the load, because its callers on the stack still refer to the text of the zones then.
            _leftGarbage = false;
            Heap.Trim();
        }

        if (await server.SettleEventsAsync(life) is Outcome<int>.Done && server != _zoned)
        {
            var loaded = await server.LoadTimeZonesAsync(() => Task.Run(() => NamedTimeZones.ReadAll(mysqld)), life);
            _zoned = loaded is Outcome<int>.Done ? server : null;
            _leftGarbage = loaded is Outcome<int>.Done { Value: > 0 };
        }

        return "";
    }
}
