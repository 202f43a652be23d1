using MySqlHa.Core;
using MySqlHa.Model;
using Xunit;

namespace MySqlHa.Tests.Decisions.Core;

public sealed class PendingEffectsTests
{
    private readonly LoneNode _node = new();

    [Fact]
    public void Each_result_reaches_its_owner_once_in_any_order()
    {
        var got = new List<string>();
        _ = _node.State.Effects.Begin(new PurgeLogs(GtidSet.Empty, Rotate: false), (result, _) => got.Add($"freed {result!.Freed}"));
        var purge = _node.Begun<PurgeLogs>();
        _ = _node.State.Effects.Begin(new DelayCommits(1, 0), failure => got.Add(failure!.Text));

        _node.Fails(_node.Begun<DelayCommits>());
        _node.Answers(purge, new PurgeResult(5));

        Assert.False(_node.Ends(purge, purge.Returns(new PurgeResult(6))));
        Assert.Equal([LoneNode.Failure.Text, "freed 5"], got);
    }

    [Fact]
    public void A_slot_gets_only_the_result_of_its_last_effect_and_is_free_by_then()
    {
        var slot = new EffectSlot(_node.State.Effects);
        bool? wasBusy = null;
        slot.Begin(new DelayCommits(1, 0), _ => Assert.Fail("this effect was replaced"));
        var first = _node.Begun<DelayCommits>();
        slot.Begin(new DelayCommits(2, 0), _ => wasBusy = slot.IsBusy);

        Assert.False(_node.Ends(first, new EffectResult()));
        Assert.True(slot.IsBusy);
        _node.Fails(_node.Begun<DelayCommits>());
        Assert.False(wasBusy);
    }
}
