using MySqlHa.Connections;
using MySqlHa.Core;
using MySqlHa.Model;

namespace MySqlHa.Runtime;

/// <summary>Converts the result of an SQL operation for the core and for messages.</summary>
internal static class EffectResults
{
    public static EffectResult Failed(ReasonCode code, string text) => new() { Failure = new Reason(code, text) };

    public static EffectResult Of<T>(Outcome<T> outcome) => outcome switch
    {
        Outcome<T>.Done => new EffectResult(),
        Outcome<T>.Refused { Refusal.Reason: RefusalReason.RollsBack } => Failed(ReasonCodes.RollingBack, ServerCalls.Sentence(outcome)),
        Outcome<T>.Refused => Failed(ReasonCodes.Refused, ServerCalls.Sentence(outcome)),
        Outcome<T>.Failed => Failed(ReasonCodes.MysqlError, ServerCalls.Sentence(outcome)),
        Outcome<T>.Unknown => Failed(ReasonCodes.Unknown, ServerCalls.Sentence(outcome)),
    };
}
