using MySqlHa.Model;

namespace MySqlHa.Replication;

/// <summary>Deadlines for calls to the server, and their outcomes as text.</summary>
public static class ServerCalls
{
    public static string Sentence<T>(Outcome<T> outcome) => outcome switch
    {
        Outcome<T>.Refused refused => refused.Refusal.Sentence,
        Outcome<T>.Failed failed => $"MySQL's error {failed.ErrorNumber}: {Quoted.Of(MysqlWords.WithoutRows(failed.Sentence))}",
        Outcome<T>.Unknown unknown => unknown.Sentence,
        _ => "done",
    };

    /// <summary>A token that is cancelled when the server ends or the time is over.</summary>
    public static CancellationToken Within(TimeSpan deadline, CancellationToken life)
    {
        var limit = CancellationTokenSource.CreateLinkedTokenSource(life);
        _ = limit.Token.Register(limit.Dispose); // otherwise it stays registered until the server exits
        limit.CancelAfter(deadline);
        return limit.Token;
    }
}
