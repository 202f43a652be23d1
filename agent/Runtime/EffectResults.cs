using MySqlHa.Model;
using MySqlHa.Core;
using MySqlHa.Replication;

namespace MySqlHa.Runtime;

/// <summary>Converts the result of an SQL operation for the core and for messages.</summary>
internal static class EffectResults
{
    public static EffectResult Failed(string code, string text) => new() { Failure = new Reason(code, text) };

    public static EffectResult Of<T>(Outcome<T> outcome) => outcome is Outcome<T>.Done ? new EffectResult() : Failed(outcome switch
    {
        Outcome<T>.Refused => "refused",
        Outcome<T>.Failed => "mysql-error",
        _ => "unknown",
    }, Sentence(outcome));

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
