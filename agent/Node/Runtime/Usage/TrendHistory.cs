using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Runtime;

/// <summary>The cluster's load as this node saw it: every ten seconds for an hour, and means of five minutes for a week.</summary>
internal sealed class TrendHistory(string directory)
{
    public static readonly TimeSpan Every = TimeSpan.FromSeconds(10);
    public static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    public static readonly TimeSpan Week = TimeSpan.FromDays(7);
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(5);
    private readonly SeriesFile<Trend> _hour = FileOf(Path.Combine(directory, "trends-hour.jsonl"), (int)(Hour / Every));
    private readonly SeriesFile<Trend> _week = FileOf(Path.Combine(directory, "trends-week.jsonl"), (int)(Week / Period));
    private long? _transactions;

    public void Load()
    {
        _week.Load();
        _hour.Load();
    }

    public void Save()
    {
        _week.Save();
        _hour.Save();
    }

    /// <summary>Oldest first. Beyond an hour, the last point is the mean of the unfinished period.</summary>
    public ImmutableArray<Trend> Last(TimeSpan range, DateTimeOffset now)
    {
        var points = range <= Hour ? _hour.Items : _hour.Items.IsEmpty ? _week.Items : _week.Items.Add(LastPeriod());
        return [.. points.Where(p => p.At > now - range && p.At <= now).OrderBy(p => p.At)];
    }

    /// <param name="elapsed">The time since the last call, by a clock that does not jump.</param>
    /// <param name="ownDiskBytes">See <see cref="Trend.OwnDiskBytes"/>.</param>
    public void Note(ClusterView view, DateTimeOffset at, TimeSpan elapsed, long ownDiskBytes)
    {
        if (_hour.Items is [.., var last] && PeriodOf(last.At) != PeriodOf(at))
        {
            _week.Add(LastPeriod());
        }

        var cluster = view.Members.Where(m => m.Standing != MemberStanding.Stranger).ToList();
        var followers = cluster.FindAll(m => m.Role == MemberRole.Follower);
        var leader = cluster.Find(m => m.Role == MemberRole.Leader);
        var before = _transactions;
        _transactions = leader?.Executed.Count is > 0 and var count ? count : null;
        double? Sum(Func<MemberView, double?> value) => cluster.Exists(m => value(m) is not null) ? Round(cluster.Sum(value)) : null;
        _hour.Add(new Trend(
            DateTimeOffset.FromUnixTimeSeconds(at.ToUnixTimeSeconds()),
            _transactions >= before ? Round((_transactions - before) / elapsed.TotalSeconds) : null,
            followers.Max(m => m.LagSeconds),
            (int?)Sum(m => m.Connections),
            Round(cluster.Where(m => m.DiskSize > 0).Max(m => 1 - ((double?)m.DiskFree / m.DiskSize))))
        {
            Clients = Sum(m => m.Usage?.Clients),
            Reads = Sum(m => m.Usage?.Reads),
            FollowerCpu = followers.Max(m => m.Usage?.Cpu),
            Cpu = leader?.Usage?.Cpu,
            Memory = leader?.Usage?.Memory,
            IoRead = leader?.Usage?.IoRead,
            IoWritten = leader?.Usage?.IoWritten,
            DataBytes = leader?.Usage?.DataBytes,
            BinlogBytes = leader?.Usage?.BinlogBytes,
            OwnDiskBytes = ownDiskBytes,
        });
    }

    /// <summary>Keeps reports and files short.</summary>
    public static double? Round(double? value) => value is { } known ? Math.Round(known, 3) : null;

    /// <summary>Damage can turn a digit into an exponent, and an infinite number could not be written again.</summary>
    internal static SeriesFile<Trend> FileOf(string path, int capacity) => new(
        path, capacity, ViewJson.Default.Trend,
        p => new[] { p.Writes, p.LagSeconds, p.DiskUsed, p.Clients, p.Reads, p.Cpu, p.FollowerCpu }.All(v => double.IsFinite(v ?? 0)));

    private static long PeriodOf(DateTimeOffset at) => at.UtcTicks / Period.Ticks;

    /// <summary>The means of the newest period, with its greatest lag and its last sizes.</summary>
    private Trend LastPeriod()
    {
        var hour = _hour.Items;
        var points = hour.Where(p => PeriodOf(p.At) == PeriodOf(hour[^1].At)).ToList();
        double? Mean(Func<Trend, double?> value) => Round(points.Average(value));
        return hour[^1] with
        {
            Writes = Mean(p => p.Writes),
            LagSeconds = points.Max(p => p.LagSeconds),
            Connections = (int?)Mean(p => p.Connections),
            Clients = Mean(p => p.Clients),
            Reads = Mean(p => p.Reads),
            FollowerCpu = Mean(p => p.FollowerCpu),
            Cpu = Mean(p => p.Cpu),
            Memory = (long?)Mean(p => p.Memory),
            IoRead = (long?)Mean(p => p.IoRead),
            IoWritten = (long?)Mean(p => p.IoWritten),
        };
    }
}
