using System.Diagnostics;
using Microsoft.Extensions.Logging;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Supervision;

namespace MySqlHa.Runtime;

/// <summary>On a leader: loads named time zones, and again when their files have changed.</summary>
/// <param name="mysqld">The path of mysqld, in whose folder MySQL's other tools may be.</param>
internal sealed partial class TimeZoneJob(string mysqld, ILogger logger)
{
    private static readonly TimeSpan AfterFailure = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan FilesEvery = TimeSpan.FromMinutes(1);
    private (LocalServer? Server, ZoneFiles? Files) _done;
    private long _looked;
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

        if (server == _done.Server && Stopwatch.GetElapsedTime(_looked) < FilesEvery)
        {
            return "";
        }

        _looked = Stopwatch.GetTimestamp();
        var files = NamedTimeZones.Identify();
        if (_done == (server, files))
        {
            return "";
        }

        var outcome = await server.LoadTimeZonesAsync(files, () => Task.Run(() => Read(files)), life);
        LoadedNothing = outcome is Outcome<ZonesLoaded>.Done { Value.Added: 0 } or Outcome<ZonesLoaded>.Failed;
        if (outcome is not Outcome<ZonesLoaded>.Done { Value: var loaded })
        {
            await Task.Delay(AfterFailure, life);
            return outcome is Outcome<ZonesLoaded>.Failed ? ServerCalls.Sentence(outcome) : "";
        }

        _done = (server, files);
        if (loaded.Replaced > 0)
        {
            Replaced(logger, loaded.Replaced, files.Release);
        }

        if (!loaded.Kept.IsEmpty)
        {
            Kept(logger, string.Join(", ", loaded.Kept));
        }

        return "";
    }

    private string Read(ZoneFiles files)
    {
        _leftGarbage = true;
        return NamedTimeZones.ReadAll(mysqld, files);
    }

    [LoggerMessage(4172, LogLevel.Information, "{Count} time zones changed with tzdata {Release}; each mysqld needs a restart for that")]
    private static partial void Replaced(ILogger logger, int count, string release);

    [LoggerMessage(4173, LogLevel.Warning,
        "These time zones differ from their files, and stay because they may be yours: {Names}. To load one from its file, delete it from"
        + " mysql.time_zone_name and restart the leader's agent")]
    private static partial void Kept(ILogger logger, string names);
}
