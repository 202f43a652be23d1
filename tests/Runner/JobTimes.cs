using System.Globalization;

namespace MySqlHa.Tests.Runner;

/// <summary>What a job took, in seconds.</summary>
/// <param name="Cpu">The processor time of all its processes; null: they were not all its descendants.</param>
internal sealed record JobTime(int Cases, double Wall, double? Cpu);

/// <summary>
/// The times of jobs. The repository has those of a cold run, and each run adds its own beside its results. A line has the tier, the
/// job, its number of cases, and its wall and CPU seconds.
/// </summary>
internal sealed class JobTimes
{
    /// <summary>For a job that was never measured: about what a cluster takes to start, and a case on it or on machines.</summary>
    private const double StartSeconds = 30, CaseSeconds = 30, MachineCaseSeconds = 120;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, JobTime> _times = [];
    private readonly string _tier;
    private readonly string _own;

    /// <param name="own">The file of this machine's runs, whose times replace the approved ones.</param>
    public JobTimes(string tier, string approved, string own)
    {
        _tier = tier;
        _own = own;
        foreach (var line in ((string[])[approved, own]).Where(File.Exists).SelectMany(File.ReadLines))
        {
            if (line.Split('\t') is [var ofTier, var job, var cases, var wall, var cpu] && ofTier == tier)
            {
                _times[job] = new JobTime((int)Number(cases), Number(wall), cpu == "-" ? null : Number(cpu));
            }
        }
    }

    public double ExpectedSeconds(Job job)
    {
        if (_times.TryGetValue(job.Name, out var time))
        {
            return time.Wall * job.Cases.Count / time.Cases;
        }

        return StartSeconds + job.Cases.Sum(test => Plan.IsStoryStep(test) ? MachineCaseSeconds : CaseSeconds);
    }

    /// <summary>The cores that the job keeps busy on average; one if that is not known.</summary>
    public double ExpectedCores(Job job) =>
        _times.GetValueOrDefault(job.Name) is { Cpu: { } cpu, Wall: > 0 and var wall } ? cpu / wall : 1;

    /// <summary>Counts from the next run on.</summary>
    public void Add(Job job, JobTime time)
    {
        var cpu = time.Cpu?.ToString("0", CultureInfo.InvariantCulture) ?? "-";
        lock (_gate)
        {
            File.AppendAllLines(_own, [FormattableString.Invariant($"{_tier}\t{job.Name}\t{time.Cases}\t{time.Wall:0}\t{cpu}")]);
        }
    }

    private static double Number(string text) => double.Parse(text, CultureInfo.InvariantCulture);
}
