using MySqlHa.Gossip;
using Xunit;

namespace MySqlHa.Tests.Decisions.Gossip;

public sealed class LocalHealthTests
{
    [Theory]
    [InlineData("", 0)]
    [InlineData("-", 0)] // not better than well
    [InlineData("+", 1)]
    [InlineData("+++-", 2)]
    [InlineData("++++++++++++", 8)] // not worse than the worst
    [InlineData("++++++++++++-", 7)]
    public void The_score_stays_between_zero_and_its_maximum(string signs, int score)
    {
        var health = new LocalHealth(8);
        foreach (var sign in signs)
        {
            if (sign == '+')
            {
                health.Degrade(1);
            }
            else
            {
                health.Improve();
            }
        }

        Assert.Equal(score, health.Score);
        Assert.Equal(TimeSpan.FromSeconds(score + 1), health.Scaled(TimeSpan.FromSeconds(1)));
    }
}
