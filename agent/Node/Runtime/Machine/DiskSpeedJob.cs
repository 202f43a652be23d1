using System.Diagnostics;
using Microsoft.Extensions.Logging;
using MySqlHa.Core;
using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Runtime;

/// <summary>
/// Measures how long a sync of the data's disk takes, with a small file of its own, so that idle nodes can be compared too. It also
/// notices a disk that stands still.
/// </summary>
internal sealed class DiskSpeedJob(string path, Timing timing, ILogger logger) : IDisposable
{
    /// <summary>The median of so many syncs is reported, so a short stall does not count.</summary>
    private const int Samples = 11;

    private static readonly TimeSpan Every = TimeSpan.FromSeconds(2);
    private readonly ManualResetEventSlim _works = new(initialState: true);
    private readonly BlockDevice? _device = BlockDevice.Of(path);
    private readonly Queue<int> _times = new();
    private int _reported;

    /// <summary>Reports each change of the median.</summary>
    public BackgroundJob Define(Action<SyncMeasured> report) =>
        new("disk-speed", "measure the speed of the disk", () => Every, _ => MeasureAsync(report));

    public void WaitWhileStalled(CancellationToken cancellation) => _works.Wait(cancellation);

    public void Dispose() => _works.Dispose();

    private async Task MeasureAsync(Action<SyncMeasured> report)
    {
        var sync = Task.Run(Sync);
        await WatchForStallAsync(sync);
        _times.Enqueue(await sync);
        if (_times.Count < Samples)
        {
            return;
        }

        var median = _times.Order().ElementAt(Samples / 2);
        _ = _times.Dequeue();
        if (median != _reported)
        {
            _reported = median;
            report(new SyncMeasured(median));
        }
    }

    /// <summary>Returns the milliseconds that it took.</summary>
    private int Sync()
    {
        using var file = File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.Write);
        var begun = Stopwatch.GetTimestamp();
        RandomAccess.Write(file, BitConverter.GetBytes(begun), 0);
        RandomAccess.FlushToDisk(file);
        return (int)Math.Ceiling(Stopwatch.GetElapsedTime(begun).TotalMilliseconds);
    }

    private async Task WatchForStallAsync(Task sync)
    {
        var stall = new DiskStall(timing);
        try
        {
            await sync.WaitAsync(DiskStall.LookEvery).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            while (!sync.IsCompleted)
            {
                SetStalled(stall.StandsStill(_device?.Progress()));
                await sync.WaitAsync(DiskStall.LookEvery).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
        finally
        {
            SetStalled(false);
        }
    }

    private void SetStalled(bool isStalled)
    {
        if (isStalled && _works.IsSet)
        {
            _works.Reset();
            NodeLog.DiskStandsStill(logger, path);
        }
        else if (!isStalled && !_works.IsSet)
        {
            _works.Set();
            NodeLog.DiskWorksAgain(logger, path);
        }
    }
}
