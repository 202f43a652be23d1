using System.Globalization;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Stories;

/// <summary>The commands of the runbooks on a real cluster, one after the other.</summary>
[Trait(Tier.Name, Tier.Nightly)]
[Collection(ClusterCollection.Name)]
public sealed class RunbookTests(SandboxCluster cluster)
{
    [Fact]
    public async Task Each_command_behaves_as_documented()
    {
        try
        {
            foreach (var (typed, said) in RunbookSteps.All)
            {
                var leader = (await cluster.ReadyAsync(within: 60)).LeaderNumber;
                var words = typed.Split(' ').Skip(1).Select(w => w switch
                {
                    "F" => Text(SandboxCluster.Numbers.First(n => n != leader)),
                    "L" => Text(leader),
                    "A" => SandboxCluster.AddressOf(leader),
                    _ => w,
                }).ToArray();
                var (exit, output, errors) =
                    typed[0] == '.' ? await SandboxProgram.TryAsync(words) : await MysqlhaProgram.RunAsync(words);
                var (wanted, answer) = said.StartsWith("4 ", StringComparison.Ordinal) ? (4, said[2..]) : (0, said);
                Assert.True(
                    exit == wanted && (output + errors).Contains(answer, StringComparison.OrdinalIgnoreCase),
                    $"{typed}: ended with {exit}: {output}{errors}");
            }
        }
        finally
        {
            _ = await MysqlhaProgram.RunAsync("resume");
            _ = await MysqlhaProgram.RunAsync("user", "remove", "dumps", "--yes");
        }
    }

    private static string Text(int node) => node.ToString(CultureInfo.InvariantCulture);
}
