using Microsoft.Extensions.Time.Testing;
using MySqlHa.Cli;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Fixtures.Cli;

namespace MySqlHa.Tests.Units.Cli;

/// <summary>
/// Runs commands in fake time, which passes only by their own pauses. So each pause ends at once, and a slow machine changes nothing.
/// </summary>
internal sealed class SkippingClock : FakeTimeProvider
{
    public TimeSpan Elapsed => GetUtcNow() - Start;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = base.CreateTimer(callback, state, dueTime, period);
        Advance(dueTime);
        return timer;
    }

    /// <summary>Like <see cref="CommandLineRun.AgainstAsync"/>.</summary>
    public Task<CommandLineRun> RunAgainstAsync(RunningApi api, params string[] args) =>
        RunAsync([.. args, "--address", api.Address.Authority, "--token-file", RunningApi.TokenFile]);

    public async Task<CommandLineRun> RunAsync(params string[] args)
    {
        using var output = new StringWriter();
        using var error = new StringWriter();
        var code = await MysqlhaCommand.RunAsync(CommandLineRun.Root, args, output, error, isLinux: true, clock: this);
        return new CommandLineRun(code, output.ToString(), error.ToString(), Started: null);
    }
}
