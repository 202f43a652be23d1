using MySqlHa.Failover;
using MySqlHa.Model;

namespace MySqlHa.Core;

/// <summary>How an effect ended. What is particular to one kind of effect is its value: see <see cref="IEffect{TValue}"/>.</summary>
public sealed record EffectResult
{
    public Reason? Failure { get; init; }

    /// <summary>The server's status after the effect. The next decision is based on it.</summary>
    public MysqldStatus? Status { get; init; }

    public int MysqldPid { get; init; }

    public bool Ok => Failure is null;

    internal object? Value { get; init; }

    public bool FailedWith(ReasonCode code) => Failure?.Is(code) == true;
}

/// <summary>An <see cref="Effect"/> that returns a value. A failed one may lack it.</summary>
public interface IEffect<TValue>
    where TValue : class;

/// <summary>The only way to write and read the value of a result, so that the effect decides its type.</summary>
public static class EffectValues
{
    /// <param name="result">The failure and the status; null: a success without a status.</param>
    public static EffectResult Returns<TValue>(this IEffect<TValue> effect, TValue? value, EffectResult? result = null)
        where TValue : class => (result ?? new EffectResult()) with { Value = value };

    public static TValue? ValueIn<TValue>(this IEffect<TValue> effect, EffectResult result)
        where TValue : class => result.Value as TValue;
}
