using System.Collections.Concurrent;
using MySqlHa.Tests.Unit.House;
using Xunit;

namespace MySqlHa.Tests.Simulation;

/// <summary>
/// Each seed must produce its approved run hash; changes of wording or structure do not affect it. After an intended change of
/// behaviour, approve the new hashes in a separate commit: <c>SIM_APPROVE=yes ./test SeedCourseTests</c>.
/// </summary>
public sealed class SeedCourseTests
{
    private const int All = 2000;
    private const int Few = 200;
    private static readonly string File = Path.Combine(Repository.Root, "tests/Simulation/courses.txt");

    [Fact]
    public void The_first_200_seeds_take_the_approved_courses() => Compare(Few);

    [Fact]
    [Trait("Length", "long")]
    public void All_2000_seeds_take_the_approved_courses()
    {
        if (Environment.GetEnvironmentVariable("SIM_APPROVE") == "yes")
        {
            System.IO.File.WriteAllLines(File, Run(All));
        }

        Compare(All);
    }

    private static void Compare(int seeds)
    {
        var approved = System.IO.File.ReadAllLines(File);
        Assert.Equal(All, approved.Length);
        Repository.None(Run(seeds).Zip(approved)
            .Where(pair => pair.First != pair.Second)
            .Select(pair => $"seed {pair.First.Split(' ')[0]} has a new hash; if intended, run SIM_APPROVE=yes ./test SeedCourseTests"));
    }

    private static IEnumerable<string> Run(int seeds)
    {
        var courses = new ConcurrentDictionary<int, string>();
        var cores = new ParallelOptions { MaxDegreeOfParallelism = Environment.ProcessorCount };
        _ = Parallel.ForEach(Partitioner.Create(Enumerable.Range(1, seeds), EnumerablePartitionerOptions.NoBuffering), cores, seed =>
            courses[seed] = Simulation.Run(seed).Course.Hash);
        return courses.OrderBy(c => c.Key).Select(c => $"{c.Key} {c.Value}");
    }
}
