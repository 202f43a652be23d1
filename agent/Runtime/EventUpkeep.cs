using System.ComponentModel;
using System.Diagnostics;
using MySqlHa.Replication;

namespace MySqlHa.Runtime;

/// <summary>On a leader: keeps scheduled events enabled or disabled as people left them, and loads named time zones.</summary>
/// <param name="mysqld">The path of mysqld, in whose folder MySQL's other tools may be.</param>
internal sealed class EventUpkeep(string mysqld)
{
    private const string ZoneTool = "mysql_tzinfo_to_sql";
    private const string ZoneFiles = "/usr/share/zoneinfo";
    private LocalServer? _zoned;
    private bool _leftGarbage;

    /// <summary>Errors are reported when the next leader enables events, and tried again here.</summary>
    public async Task<string> LookAsync(LocalServer server, CancellationToken life)
    {
        if (_leftGarbage)
        {
            // Not right after the load, because its callers on the stack still refer to the text of the zones then.
            _leftGarbage = false;
            Heap.Trim();
        }

        if (await server.SettleEventsAsync(life) is Outcome<int>.Done && server != _zoned)
        {
            var loaded = await server.LoadTimeZonesAsync(ReadZonesAsync, life);
            _zoned = loaded is Outcome<int>.Done ? server : null;
            _leftGarbage = loaded is Outcome<int>.Done { Value: > 0 };
        }

        return "";
    }

    /// <summary>Empty: this machine has no such tool, or no time zones.</summary>
    private async Task<string> ReadZonesAsync()
    {
        var beside = Path.GetDirectoryName(mysqld) ?? "";
        string[] places = [Path.Combine(beside, ZoneTool), Path.Combine(beside, "..", "bin", ZoneTool), $"/usr/bin/{ZoneTool}"];
        var tool = Array.Find(places, File.Exists);
        if (tool is null || !Directory.Exists(ZoneFiles))
        {
            return "";
        }

        try
        {
            var start = new ProcessStartInfo(tool) { RedirectStandardOutput = true, RedirectStandardError = true };
            start.ArgumentList.Add(ZoneFiles);
            using var process = Process.Start(start)!;
            var warnings = process.StandardError.ReadToEndAsync(); // of files there that are no zones
            var statements = await process.StandardOutput.ReadToEndAsync();
            _ = await warnings;
            await process.WaitForExitAsync();
            return process.ExitCode == 0 ? statements : "";
        }
        catch (Win32Exception)
        {
            return "";
        }
    }
}
