using MySqlHa.Core;
using MySqlHa.Runtime;
using Xunit;

namespace MySqlHa.Tests.Units.Runtime;

public sealed class InboxTests
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(20);
    private readonly Inbox _inbox = new(limit: 2);

    [Fact]
    public void The_inbox_is_FIFO_and_TryAdd_fails_if_it_is_full()
    {
        var (first, second) = (new DiskNoted("first"), new DiskNoted("second"));
        Assert.True(_inbox.TryAdd(first));
        Assert.True(_inbox.TryAdd(second));
        Assert.False(_inbox.TryAdd(Tick.Instance));
        Assert.Same(first, _inbox.Take(0, CancellationToken.None));
        Assert.Same(second, _inbox.Take(0, CancellationToken.None));
        Assert.Null(_inbox.Take(1, CancellationToken.None));
    }

    [Fact]
    public async Task Take_is_woken_by_a_new_input()
    {
        var taken = Task.Run(() => _inbox.Take(int.MaxValue, CancellationToken.None));
        _inbox.Add(Tick.Instance);
        Assert.Same(Tick.Instance, await taken.WaitAsync(Deadline));
    }

    [Fact]
    public async Task Take_can_be_cancelled()
    {
        using var ending = new CancellationTokenSource();
        var taken = Task.Run(() => _inbox.Take(int.MaxValue, ending.Token));
        await ending.CancelAsync();
        _ = await Assert.ThrowsAnyAsync<OperationCanceledException>(() => taken.WaitAsync(Deadline));
    }

    [Fact]
    public async Task Add_blocks_while_the_inbox_is_full()
    {
        _inbox.Add(Tick.Instance);
        _inbox.Add(Tick.Instance);
        var late = new DiskNoted("late");
        var added = Task.Run(() => _inbox.Add(late));
        Assert.Same(Tick.Instance, _inbox.Take(0, CancellationToken.None));
        await added.WaitAsync(Deadline);
        Assert.Same(Tick.Instance, _inbox.Take(0, CancellationToken.None));
        Assert.Same(late, _inbox.Take(0, CancellationToken.None));
    }

    [Fact]
    public async Task A_closed_inbox_can_be_drained_and_drops_new_inputs()
    {
        _inbox.Add(Tick.Instance);
        _inbox.Add(Tick.Instance);
        var waiting = Task.Run(() => _inbox.Add(new DiskNoted("too late")));
        _inbox.Close();
        await waiting.WaitAsync(Deadline);
        Assert.True(_inbox.TryAdd(new DiskNoted("later still")));
        Assert.Same(Tick.Instance, _inbox.Take(0, CancellationToken.None));
        Assert.Same(Tick.Instance, _inbox.Take(0, CancellationToken.None));
        Assert.Null(_inbox.Take(0, CancellationToken.None));
    }
}
