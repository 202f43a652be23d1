using MySqlHa.Sandbox;
using Xunit;

namespace MySqlHa.Tests.Units.Sandbox;

public sealed class MachineLoadTests
{
    [Theory]
    [InlineData("0.40 0.50 0.60 1/200 1", 1)]
    [InlineData("6.00 0.50 0.60 1/200 1", 3)]
    [InlineData("60.5 0.50 0.60 1/200 1", 5)]
    [InlineData("", 1)]
    public void Slowness_is_the_number_of_tasks_per_processor(string text, double slowness) =>
        Assert.Equal(slowness, MachineLoad.Of(text, 2));
}
