using System.Globalization;
using MySqlHa.Tests.Infra.DayTwo.Model;
using MySqlHa.Tests.Infra.Stacks;
using Xunit;

namespace MySqlHa.Tests.Infra.DayTwo;

/// <summary>
/// Random sequences of changes, faults and reverts. <c>DAYTWO_SEEDS=1000 ./test DayTwo.Sequence</c> runs more seeds; <c>DAYTWO_SEED=17</c>
/// replays one.
/// </summary>
[Collection(PulumiCollection.Name)]
public sealed class SequenceTests
{
    // Changes that can be combined with any other on the default cluster.
    private static readonly Row[] Combinable = [.. Rows.All.Where(row => row.Before.Count == 0 && !row.OneWay)];

    [Fact]
    public async Task No_sequence_of_changes_and_faults_harms_the_cluster()
    {
        foreach (var seed in Number("DAYTWO_SEED") is { } one ? [one] : Enumerable.Range(1, Number("DAYTWO_SEEDS") ?? 4))
        {
            try
            {
                await PlayAsync(new Random(seed));
            }
            catch (Exception e)
            {
                Assert.Fail($"DAYTWO_SEED={seed}: {e.Message}");
            }
        }
    }

    private static async Task PlayAsync(Random random)
    {
        var stack = await LivingStack.CreateAsync();
        for (var steps = random.Next(2, 6); steps > 0; steps--)
        {
            var row = Combinable[random.Next(Combinable.Length)];
            stack.Cloud.RefusesLate = random.Next(2) == 0;
            var fault = random.Next(2) == 0 ? null : Fault.Nth(random.Next(1, 30), done: random.Next(2) == 0, kills: random.Next(3) == 0);
            if (random.Next(5) == 0 && Rules.Down(stack.Cloud.State).Count == 0)
            {
                var machine = stack.Cloud.State.Hosts.Keys.Order(StringComparer.Ordinal).ElementAt(random.Next(3));
                stack.Cloud.ChangeExternally($"AWS stops {machine}", now => Effects.Stopped(now, machine));
            }

            _ = await stack.CheckedUpAsync(random.Next(3) == 0 ? null : row.Changes, fault);
        }

        await stack.RevertAsync(Combinable[0]);
    }

    private static int? Number(string variable) =>
        int.TryParse(Environment.GetEnvironmentVariable(variable), CultureInfo.InvariantCulture, out var number) ? number : null;
}
