using MySqlHa.Model;

namespace MySqlHa.Cloud;

/// <summary>One run of a machine's timer. A part that fails does not stop the others.</summary>
public sealed class AwsWatch(WatchSettings settings, AwsApi aws, IDisks disks, Action<string> say)
{
    private readonly List<string> _failures = [];

    /// <summary>The report goes first, since a file system may grow for minutes. It tells whether the run before did its work.</summary>
    private string FailureMark => Path.Combine(settings.State, "failed");

    /// <summary>Returns what has failed.</summary>
    /// <param name="ask">Gets the view of this machine's agent, or throws <see cref="WatchException"/>.</param>
    public async Task<IReadOnlyList<string>> RunAsync(Func<Task<ClusterView>> ask, CancellationToken cancellation)
    {
        ClusterView? view = null;
        if (settings.Cluster is not null || settings.Login is not null)
        {
            await TryAsync(async () => view = await ask());
        }

        if (settings.Cluster is { } cluster)
        {
            await TryAsync(() => ReportAsync(cluster, view, cancellation));
        }

        // The mark stays if this run is killed.
        await TryAsync(() => File.WriteAllTextAsync(FailureMark, "", cancellation));
        var before = _failures.Count;
        if (settings.Login is { } login && view is not null)
        {
            await TryAsync(() => new LoginSecret(login, aws, say).KeepAsync(view, Path.Combine(settings.Data, "client.cnf"), cancellation));
        }

        if (settings.Growth is { } growth)
        {
            await TryAsync(() => new VolumeGrowth(settings, aws, disks, say).RunAsync(growth, cancellation));
        }

        if (_failures.Count == before && File.Exists(FailureMark))
        {
            File.Delete(FailureMark);
        }

        return _failures;
    }

    private async Task ReportAsync(string cluster, ClusterView? view, CancellationToken cancellation)
    {
        var metrics = CloudMetrics.Of(view);
        await TryAsync(() => Task.Run(() => metrics[CloudMetrics.DiskPercent] = disks.Percent(settings.Data), cancellation));
        metrics[CloudMetrics.Reporting] = _failures.Count == 0 && !File.Exists(FailureMark) ? 1 : 0;
        foreach (var alarm in view?.Verdict.Alarms ?? [])
        {
            say($"alarm {alarm.Code}: {alarm.Text}");
        }

        await CloudMetrics.SendAsync(aws, cluster, settings.Node, metrics, cancellation);
    }

    private async Task TryAsync(Func<Task> part)
    {
        try
        {
            await part();
        }
        catch (WatchException e)
        {
            _failures.Add(e.Message);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            _failures.Add($"{e.Message} Check that path, and run this as root");
        }
    }
}
