using MySqlHa.Infra.Plan;
using MySqlHa.Transport;
using Xunit;

namespace MySqlHa.Tests.Contracts.StackAndAgent;

/// <summary>The caCertificate output equals what the agent's command prints, and leaks no other part of the key.</summary>
public sealed class RingAuthorityTests
{
    [Fact]
    public void The_output_has_the_certificate_of_each_key_that_the_ring_accepts()
    {
        var keys = RingKeys.Of(RingKey.Create("new"), RingKey.Create("old"));
        Assert.Equal(keys.AuthorityPem, RingAuthority.Of(keys.ToFileText()).ReplaceLineEndings("\n"));
    }

    [Fact]
    public void An_incomplete_key_gives_an_empty_output()
    {
        var lines = RingKey.Create("a").ToFileText().Split('\n', StringSplitOptions.RemoveEmptyEntries);
        string[] texts = ["", "x", string.Join('\n', lines[..4]), string.Join('\n', [.. lines[..4], lines[3], lines[5]])];
        Assert.All(texts, text => Assert.Equal("", RingAuthority.Of(text)));
    }
}
