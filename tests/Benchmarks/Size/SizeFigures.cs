using System.Diagnostics;
using MySqlHa.Connections;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Fixtures.Standbys;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Benchmarks.Size;

/// <summary>Writes each figure as soon as it is known, so that a run that fails after hours keeps them.</summary>
internal sealed class SizeFigures
{
    private readonly string _path;

    public SizeFigures(SizedData data)
    {
        var folder = Directory.CreateDirectory(Path.Combine(Repository.Root, "TestResults", "size"));
        _path = Path.Combine(folder.FullName, $"{data.Rows}-{data.Tables}.tsv");
        File.Delete(_path);
    }

    public void Add(string what, double value, string unit) =>
        File.AppendAllLines(_path, [FormattableString.Invariant($"{what}\t{value:0.0}\t{unit}")]);

    /// <param name="cluster">The highest resident memory of any of its agents is recorded too; null: no agent does the job.</param>
    public async Task TimeAsync(string job, Region? cluster, Func<Task> work)
    {
        var clock = Stopwatch.StartNew();
        var working = work();
        var memory = 0.0;
        while (!await working.EndsWithinAsync(TimeSpan.FromMilliseconds(500)))
        {
            memory = Math.Max(memory, cluster is null ? 0 : MemoryOf(cluster));
        }

        await working;
        Add(job, clock.Elapsed.TotalSeconds, "s");
        if (cluster is not null)
        {
            Add($"{job}: agent", memory, "MiB");
        }
    }

    private static double MemoryOf(Region cluster)
    {
        try
        {
            var agents = NodeProcesses.Of(cluster.Place.Nodes).Values.SelectMany(node => node.Agents);
            return agents.Select(agent => ProcessCost.Of(agent).Mebibytes).DefaultIfEmpty(0).Max();
        }
        catch (IOException)
        {
            return 0; // an agent has ended since it was listed
        }
    }
}
