using MySqlHa.Machines.Hosts;
using Xunit;

namespace MySqlHa.Tests.Machines;

/// <summary>Polls which machines run mysqld, to check that a majority always does.</summary>
internal sealed class MysqldWatch : IAsyncDisposable
{
    private readonly StackFixture _fixture;
    private readonly CancellationTokenSource _stop = new();
    private readonly List<string> _minorities = [];
    private readonly Task _polling;

    public MysqldWatch(StackFixture fixture)
    {
        _fixture = fixture;
        _polling = Task.Run(PollAsync);
    }

    public async Task AssertMajorityRanAsync()
    {
        await _stop.CancelAsync();
        await _polling;
        Assert.True(_minorities.Count == 0, $"too few ran a mysqld: {string.Join("; ", _minorities.Distinct())}");
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _polling;
        _stop.Dispose();
    }

    private async Task PollAsync()
    {
        const int Voters = 3;
        while (!_stop.IsCancellationRequested)
        {
            var running = _fixture.Machines.Where(machine => machine.Runs("mysqld")).Select(machine => machine.Record.Name).ToList();
            if (running.Count <= Voters / 2)
            {
                var who = running.Count == 0 ? "none" : $"only {string.Join(", ", running)}";
                _minorities.Add($"{who} at {DateTime.UtcNow:HH:mm:ss}");
            }

            await Task.Delay(200);
        }
    }
}
