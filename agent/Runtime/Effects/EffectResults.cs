using MySqlHa.Core;
using MySqlHa.Model;
using MySqlHa.Replication;

namespace MySqlHa.Runtime;

/// <summary>Converts the result of an SQL operation for the core and for messages.</summary>
internal static class EffectResults
{
    public static EffectResult Failed(string code, string text) => new() { Failure = new Reason(code, text) };

    public static EffectResult Of<T>(Outcome<T> outcome) => outcome is Outcome<T>.Done ? new EffectResult() : Failed(outcome switch
    {
        Outcome<T>.Refused { Refusal.Reason: RefusalReason.RollsBack } => EffectResult.RollingBack,
        Outcome<T>.Refused => "refused",
        Outcome<T>.Failed => "mysql-error",
        _ => "unknown",
    }, ServerCalls.Sentence(outcome));
}
