using System.Diagnostics;
using System.Globalization;
using System.Net.Sockets;
using System.Numerics;
using Microsoft.Extensions.Time.Testing;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Runtime;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Runtime;

/// <summary>Simulates the server with a socket that never greets, and its threads with real processes on one processor.</summary>
public sealed class SignsOfLifeTests : IDisposable
{
    private const string Loops = "while :; do :; done";
    private static readonly Timing Timing = Timing.Fast;
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(30);
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("signs");
    private readonly Socket _silent = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
    private readonly List<Process> _processes = [];
    private readonly FakeTimeProvider _clock = new();
    private readonly SemaphoreSlim _seen = new(0);
    private readonly SignsOfLife _signs;

    public SignsOfLifeTests()
    {
        var path = Path.Combine(_folder.FullName, "socket");
        _silent.Bind(new UnixDomainSocketEndPoint(path));
        _silent.Listen();
        _signs = new SignsOfLife(path, Timing, _clock, () => _seen.Release());
    }

    [Fact]
    public async Task A_server_that_waits_for_a_processor_is_alive_for_a_limited_time_after_each_answer()
    {
        var starved = Enumerable.Range(0, 4).Select(_ => Start(Loops)).ToList()[0];
        Assert.True(await GivesSignAsync(starved, Deadline));

        _clock.Advance(Timing.Starved);
        Assert.False(await GivesSignAsync(starved, Timing.Lease));

        _signs.Answered();
        Assert.True(await GivesSignAsync(starved, Deadline));
    }

    [Fact]
    public async Task A_server_that_waits_for_a_processor_is_alive_when_its_backlog_is_full()
    {
        _silent.Listen(0);
        using var waiting = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await waiting.ConnectAsync(_silent.LocalEndPoint!);

        Assert.True(await GivesSignAsync(Enumerable.Range(0, 4).Select(_ => Start(Loops)).ToList()[0], Deadline));
    }

    [Theory]
    [InlineData("read line", "S")]
    [InlineData("kill -STOP $$; " + Loops, "T")]
    public async Task A_server_that_is_blocked_or_stopped_gives_no_sign_of_life(string script, string state)
    {
        var pid = Start(script);
        await Eventually.HoldsAsync(
            $"the shell has the state {state}",
            () => LinuxProcess.Name(pid) == "sh" && LinuxProcess.Stat($"/proc/{pid}/stat")![0] == state,
            Deadline.TotalSeconds);

        Assert.False(await GivesSignAsync(pid, Timing.Lease));
    }

    /// <summary>Uses fixed times, because on a busy machine a real loop also waits for a processor.</summary>
    [Theory]
    [InlineData(0, true)]
    [InlineData(90, true)]
    [InlineData(100, false)]
    [InlineData(200, false)]
    public void A_thread_that_ran_at_least_half_of_the_time_is_not_starved(int ran, bool waited)
    {
        var before = TimeSpan.FromHours(1);

        Assert.Equal(waited, LinuxScheduler.WaitedMostly(before, before + TimeSpan.FromMilliseconds(ran), TimeSpan.FromMilliseconds(200)));
    }

    public void Dispose()
    {
        foreach (var process in _processes)
        {
            process.Kill();
            process.Dispose();
        }

        _silent.Dispose();
        _seen.Dispose();
        _folder.Delete(recursive: true);
    }

    private async Task<bool> GivesSignAsync(int pid, TimeSpan within)
    {
        var seen = _seen.WaitAsync(within);
        await _signs.WaitAsync(seen, pid, CancellationToken.None);
        while (await _seen.WaitAsync(0))
        {
            // A second sign may have arrived before the wait ended.
        }

        return await seen;
    }

    private int Start(string script)
    {
        using var self = Process.GetCurrentProcess();
        var processor = BitOperations.TrailingZeroCount(self.ProcessorAffinity).ToString(CultureInfo.InvariantCulture);
        var start = new ProcessStartInfo("taskset", ["-c", processor, "sh", "-c", script]) { RedirectStandardInput = true };
        _processes.Add(Process.Start(start)!);
        return _processes[^1].Id;
    }
}
