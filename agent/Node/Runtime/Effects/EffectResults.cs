using MySqlHa.Connections;
using MySqlHa.Core;
using MySqlHa.Model;

namespace MySqlHa.Runtime;

/// <summary>Converts the result of an SQL operation for the core and for messages.</summary>
internal static class EffectResults
{
    public static EffectResult Failed(string code, string text) => new() { Failure = new Reason(code, text) };

    public static EffectResult Of<T>(Outcome<T> outcome) => outcome switch
    {
        Outcome<T>.Done => new EffectResult(),
        Outcome<T>.Refused { Refusal.Reason: RefusalReason.RollsBack } => Failed("rolling-back", ServerCalls.Sentence(outcome)),
        _ => Failed(CodeOf(outcome), ServerCalls.Sentence(outcome)),
    };

    private static string CodeOf<T>(Outcome<T> outcome) => outcome switch
    {
        Outcome<T>.Refused => "refused",
        Outcome<T>.Failed => "mysql-error",
        _ => "unknown",
    };
}
