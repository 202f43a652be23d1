using System.Diagnostics;
using MySqlHa.Administration;
using MySqlHa.Configuration;
using MySqlHa.Connections;
using MySqlHa.Core;
using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Runtime;

/// <summary>Measures this node's load and space for its reports, and adds the reports of all members to the history.</summary>
internal sealed class UsageJob(AgentOptions options, MysqldSetup setup, MysqldHost host, LoopPort loop, TrendHistory history)
{
    /// <summary>A server may have a million files. After listing them, the watch waits this many times as long.</summary>
    private const int ListingPause = 2000;
    private static readonly TimeSpan LongestListingPause = TimeSpan.FromMinutes(30);
    private static readonly TimeSpan GrowthEvery = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan QueryTimeout = TimeSpan.FromSeconds(3);
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private (TimeSpan At, int? Pid, ProcessUsage? Process) _before;
    private (TimeSpan Due, long Bytes) _data;
    private (TimeSpan Due, long? PerDay) _growth;
    private ClientCounter? _clients;
    private bool _loaded;

    /// <summary>An agent that adopts a leader has less than a lease for that, and none of this is urgent.</summary>
    public BackgroundJob Define() =>
        new("usage", "measure the load and keep its history", () => TrendHistory.Every, MeasureAsync)
        {
            FirstDelay = options.Timing.Lease,
            Stop = () => _clients?.DisposeAsync().AsTask() ?? Task.CompletedTask,
        };

    private ClientCounter Clients() => _clients ??= new ClientCounter(setup.Agent);

    private async Task MeasureAsync(CancellationToken cancellation)
    {
        if (!_loaded)
        {
            _loaded = true; // an unreadable file must not stop the measurements
            history.Load();
        }

        var (space, used) = MeasureSpace();
        var clients = loop.KnownView.Member(loop.KnownView.Self) is { Mysqld: MysqldState.Running }
            ? await Clients().CountAsync(ServerCalls.Within(QueryTimeout, cancellation))
            : null;
        var now = _clock.Elapsed;
        var pid = host.Running?.Pid;
        var view = loop.KnownView;
        var process = pid is { } running ? ProcessUsage.Of(running) : null;
        var elapsed = now - _before.At;
        var earlier = pid == _before.Pid ? _before.Process : null;
        _before = (now, pid, process);
        double? Rate(double? increase) => earlier is null ? null : TrendHistory.Round(increase / elapsed.TotalSeconds);
        loop.PostOrWait(new UsageMeasured(MachineRoom.AddTo(space) with
        {
            Clients = clients?.Sessions,
            Reads = Rate(clients?.Rows),
            Cpu = Rate((process?.CpuSeconds - earlier?.CpuSeconds) / Environment.ProcessorCount),
            Memory = process?.Memory,
            IoRead = (long?)Rate(process?.Read - earlier?.Read),
            IoWritten = (long?)Rate(process?.Written - earlier?.Written),
        }));
        history.Note(view, DateTimeOffset.UtcNow, elapsed, used);
        history.Save();
    }

    private (NodeUsage Space, long UsedWithoutLogs) MeasureSpace()
    {
        var now = _clock.Elapsed;
        if (now >= _data.Due)
        {
            var bytes = DataSizeJob.Measure(options.MysqldDirectory).Data;
            var pause = (_clock.Elapsed - now) * ListingPause;
            _data = (now + (pause < LongestListingPause ? pause : LongestListingPause), bytes);
        }

        var directory = new DirectoryInfo(options.MysqldDirectory);
        var logs = directory.Exists ? directory.EnumerateFiles("binlog.*").Sum(file => file.Exists ? file.Length : 0) : 0;
        var (free, size) = DataDisk.Measure(options.Data);
        if (now >= _growth.Due)
        {
            _growth = (now + GrowthEvery, DiskGrowth.PerDay(history.Last(TrendHistory.Week, DateTimeOffset.UtcNow), free));
        }

        var space = new NodeUsage { DiskFree = free, DataBytes = _data.Bytes, BinlogBytes = logs, GrowthPerDay = _growth.PerDay };
        return (space, size - free - logs);
    }
}
