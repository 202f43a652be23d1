using MySqlHa.Model;

namespace MySqlHa.Connections;

/// <summary>Deadlines for calls to the server, and their outcomes as text.</summary>
public static class ServerCalls
{
    public static string Sentence<T>(Outcome<T> outcome) => outcome switch
    {
        Outcome<T>.Refused refused => refused.Refusal.Sentence,
        Outcome<T>.Failed failed => SentenceOf(failed.ErrorNumber, failed.Sentence),
        Outcome<T>.Unknown unknown => unknown.Sentence,
        Outcome<T>.Done => "done",
    };

    /// <summary>A token that is cancelled when the server ends or the time is over.</summary>
    public static CancellationToken Within(TimeSpan deadline, CancellationToken life)
    {
        var limit = CancellationTokenSource.CreateLinkedTokenSource(life);
        _ = limit.Token.Register(limit.Dispose); // otherwise it stays registered until the server exits
        limit.CancelAfter(deadline);
        return limit.Token;
    }

    /// <summary>Runs work with a deadline that begins again as long as the server is found busy with it.</summary>
    /// <param name="isBusy">Gets the time since the work began.</param>
    public static async Task<T> WhileBusyAsync<T>(
        TimeSpan deadline, Func<TimeSpan, Task<bool>> isBusy, Func<CancellationToken, Task<T>> work, CancellationToken life)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(life);
        var running = work(limit.Token);
        var spent = TimeSpan.Zero;
        var wasBusy = false;
        while (!await running.EndsWithinAsync(deadline, CancellationToken.None))
        {
            spent += deadline;
            var isBusyNow = await isBusy(spent);
            // The slow step may have ended only a moment ago.
            var isIdle = !wasBusy && !isBusyNow;
            wasBusy = isBusyNow;
            if (isIdle)
            {
                await limit.CancelAsync();
            }
        }

        return await running;
    }

    private static string SentenceOf(int error, string said) =>
        $"MySQL's error {error}: {Quoted.Of(MysqlWords.WithoutRows(said))}";
}
