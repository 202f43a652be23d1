using MySqlHa.Tests.Simulator;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Simulation;

/// <summary>
/// Each seed must produce its approved run hash; changes of wording or structure do not affect it. After an intended change of
/// behaviour, approve the new hashes in a separate commit: <c>SIM_APPROVE=yes ./test SeedCourseTests MutantTests is_caught</c>.
/// </summary>
public sealed class SeedCourseTests
{
    private static readonly string Approved = Path.Combine(Repository.Root, "tests/Simulation/courses.txt");

    [Fact]
    public void Seeds_1_to_100_keep_the_invariants_and_their_courses() => Play(1, 100);

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public void Seeds_101_to_200_keep_the_invariants_and_their_courses() => Play(101, 200);

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public void Later_seeds_keep_the_invariants_and_their_courses() => Play(201, Scale.IsSoak || ApprovedSeeds.IsApproving ? 2000 : 1000);

    private static void Play(int first, int last)
    {
        var courses = File.ReadAllLines(Approved);
        Assert.Equal(2000, courses.Length);
        var campaign = new Campaign(first, last - first + 1, TimeSpan.MaxValue, _ => { })
        {
            Played = (seed, world) => courses[seed - 1] = $"{seed} {world.Course.Hash}",
        };
        campaign.Run();
        campaign.AssertPassed();
        if (ApprovedSeeds.IsApproving)
        {
            File.WriteAllLines(Approved, courses);
        }

        Repository.None(courses.Except(File.ReadLines(Approved)).Select(line => $"seed {line.Split(' ')[0]} left its approved course"));
    }
}
