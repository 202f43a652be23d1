using MySqlHa.Infra.Plan;
using MySqlHa.Tests.Infra.DayTwo.Model;
using MySqlHa.Tests.Infra.Stacks;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Infra.DayTwo;

/// <summary>Every configuration key is changed on a running cluster, reverted, and changed again with an injected fault.</summary>
[Collection(PulumiCollection.Name)]
public sealed class ChangedKeyTests
{
    public static TheoryData<string> Titles => [.. Rows.All.Select(row => row.ToString())];

    [Fact]
    public void Every_key_has_a_test_row() => Assert.Empty(StackKeys.Names.Except(Rows.All.Select(row => row.Key)));

    [Theory]
    [MemberData(nameof(Titles))]
    public async Task A_key_is_changed_and_reverted(string title)
    {
        var row = Rows.All.Single(r => r.ToString() == title);
        var stack = await LivingStack.CreateAsync(row.Before);
        _ = await stack.CheckedUpAsync(row.Changes);
        var operations = stack.Cloud.Operations;
        await stack.RevertAsync(row);

        // Repeat the change with a fault in the middle; each row gets a different fault.
        if (operations > 0)
        {
            var number = Rows.All.TakeWhile(r => r != row).Count();
            await ChangeWithFaultAsync(row, 1 + (number * 7 % operations), number);
        }
    }

    /// <summary>At each operation of each change, the operation fails or the run is killed, before or after it takes effect.</summary>
    [Theory]
    [Trait(Tier.Name, Tier.Nightly)]
    [MemberData(nameof(Titles))]
    public async Task A_key_is_changed_with_every_possible_fault(string title)
    {
        var row = Rows.All.Single(r => r.ToString() == title);
        var stack = await LivingStack.CreateAsync(row.Before);
        _ = await stack.CheckedUpAsync(row.Changes);
        for (var (operation, operations) = (1, stack.Cloud.Operations); operation <= operations; operation++)
        {
            for (var kind = 0; kind < 4; kind++)
            {
                await ChangeWithFaultAsync(row, operation, kind);
            }
        }
    }

    /// <param name="kind">Bit 0: the operation takes effect despite the fault. Bit 1: the whole run is killed there.</param>
    private static async Task ChangeWithFaultAsync(Row row, int operation, int kind)
    {
        var stack = await LivingStack.CreateAsync(row.Before);
        stack.Cloud.RefusesLate = operation % 2 == 0;
        _ = await stack.CheckedUpAsync(row.Changes, Fault.Nth(operation, done: (kind & 1) == 1, kills: (kind & 2) == 2));
        if (operation % 3 == 0)
        {
            _ = await stack.CheckedUpAsync(row.Changes); // retry before reverting
        }

        await stack.RevertAsync(row);
    }
}
