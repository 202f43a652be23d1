using MySqlHa.Tests.Fixtures.Transport;
using MySqlHa.Transport;
using Xunit;

namespace MySqlHa.Tests.Units.Transport;

/// <summary>A node probes an address before it invites the agent there to join.</summary>
public sealed class RingProbeTests : IAsyncLifetime
{
    private static readonly RingKey Key = RingKey.Create("test");
    private readonly RingPeer _node = new(Key, "127.0.31.21");

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _node.DisposeAsync();

    [Fact]
    public async Task A_node_of_this_ring_is_found()
    {
        await using var member = new RingPeer(Key, "127.0.31.22");
        Assert.Null(await _node.Transport.ProbeAsync(member.Host, member.Port, default));
        await _node.ReachAsync(member);
    }

    [Fact]
    public async Task A_node_of_another_ring_is_reported()
    {
        await using var stranger = new RingPeer(RingKey.Create("other"), "127.0.31.23");
        Assert.Equal("other-key", (await _node.Transport.ProbeAsync(stranger.Host, stranger.Port, default))?.Code);
    }

    [Theory]
    [InlineData("127.0.31.24")]
    [InlineData("db9")]
    public async Task An_unreachable_host_is_reported_as_no_answer(string host) =>
        Assert.Equal("no-answer", (await _node.Transport.ProbeAsync(host, 9638, default))?.Code);

    [Fact]
    public async Task A_node_recognises_its_own_address() =>
        Assert.Equal("already-member", (await _node.Transport.ProbeAsync(_node.Host, _node.Port, default))?.Code);
}
