using System.Globalization;
using MySqlHa.Configuration;
using MySqlHa.Infra.Plan;
using MySqlHa.Supervision;
using MySqlHa.Tests.Contracts.Documents;
using MySqlHa.Tests.Infra.Stacks;
using Xunit;

namespace MySqlHa.Tests.Contracts.StackAndAgent;

/// <summary>The defaults of the stack and of the agent together. All sizes are in MiB.</summary>
public sealed class MemoryBudgetTests
{
    private const string Pool = "innodb_buffer_pool_size";

    // Measured on a virtual machine of 4 GiB: what the kernel leaves of a GiB, and what an idle follower needs beside its pool.
    private const int UsableOfGib = 955;
    private const int BesidePool = 935 + 144;
    private const int Chunk = 128;
    private const int BaseCopy = 384;

    [Theory]
    [InlineData("t4g.small", 2)]
    [InlineData("c7g.medium", 2)]
    [InlineData("t4g.medium", 4)]
    [InlineData("c7g.large", 4)]
    [InlineData("m7g.large", 8)]
    [InlineData("r7g.large", 16)]
    public void A_full_buffer_pool_leaves_room_for_a_base_copy(string type, long gib)
    {
        var plan = Good.Plan(("instanceType", type));
        var options = AgentOptionsFile.Read(AgentYaml.Render(plan, plan.Nodes[0]), "agent.yaml", AgentContractTests.NoFlags);
        var usable = gib * UsableOfGib;
        if (!options.Settings.TryGetValue(Pool, out var size))
        {
            Assert.Equal(MysqldMemory.Auto, options.Memory);
            size = ServerDefaults.For(ServerDefaults.ShareOf(usable << 20), disk: 100L << 30)[Pool];
        }

        var pool = Math.Ceiling(double.Parse(size.TrimEnd('M'), CultureInfo.InvariantCulture) / Chunk) * Chunk;
        Assert.InRange(usable - BesidePool - pool, BaseCopy, usable / 2.0);
    }

    [Fact]
    public void The_manual_has_the_buffer_pools_of_the_stack()
    {
        var rows = Reference.Of("docs/operation/mysqld-settings.md").Rows("Defaults by memory").Select(Reference.Cells).ToList();

        Assert.NotEmpty(rows);
        Assert.All(rows, row =>
        {
            var (type, documented) = (row[^2].Trim('`'), row[^1]);
            var plan = Good.Plan(("instanceType", type));
            var options = AgentOptionsFile.Read(AgentYaml.Render(plan, plan.Nodes[0]), "agent.yaml", AgentContractTests.NoFlags);
            Assert.Equal(options.Settings.TryGetValue(Pool, out var size) ? $"{size.TrimEnd('M')} MiB" : "the agent's", documented);
        });
    }
}
