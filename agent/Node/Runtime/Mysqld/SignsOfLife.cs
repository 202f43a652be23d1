using MySqlHa.Connections;
using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Runtime;

/// <summary>Finds out whether a mysqld that does not answer is alive.</summary>
/// <param name="seen">Called at each sign of life.</param>
internal sealed class SignsOfLife(string socket, Timing timing, TimeProvider clock, Action seen)
{
    private volatile Silence? _silent;

    /// <summary>The server has answered a query.</summary>
    public void Answered() => _silent = null;

    /// <summary>Waits until work on the server or the server itself ends, and reports its signs of life meanwhile.</summary>
    public async Task WaitAsync(Task work, int pid, CancellationToken life)
    {
        while (await IsOverdueAsync(work, life))
        {
            // The server is slow, or waits for a lock of a client or a commit. That does not mean that it is dead.
            var since = _silent is { } silent && silent.Pid == pid ? silent.Since : clock.GetTimestamp();
            _silent = new Silence(pid, since);
            var greeting = Greeting.WaitAsync(socket, timing.Hung, life);
            var first = Task.WhenAny(work, greeting);
            while (await IsOverdueAsync(first, life))
            {
                // A new thread sends the greeting, so the greeting is late if thousands of other threads are runnable too.
                await CheckThreadsAsync(first, pid, since, life);
            }

            if (greeting.IsCompleted && await greeting)
            {
                Answered();
                seen();
            }
            else if (!work.IsCompleted)
            {
                // The connection fails at once while too many others wait to be accepted.
                await CheckThreadsAsync(work, pid, since, life);
            }
        }
    }

    private async Task CheckThreadsAsync(Task answer, int pid, long since, CancellationToken life)
    {
        if (clock.GetElapsedTime(since) >= timing.Starved)
        {
            return;
        }

        var starved = LinuxScheduler.IsStarvedAsync(pid, timing.Probe, life);
        var first = await Task.WhenAny(answer, starved);
        if (first != starved || !starved.IsCompletedSuccessfully)
        {
            return;
        }

        if (await starved)
        {
            seen();
        }
    }

    private async Task<bool> IsOverdueAsync(Task work, CancellationToken life)
    {
        await work.WaitAsync(timing.Probe, life).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return !work.IsCompleted && !life.IsCancellationRequested;
    }

    private sealed record Silence(int Pid, long Since);
}
