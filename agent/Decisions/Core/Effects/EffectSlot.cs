using MySqlHa.Model;

namespace MySqlHa.Core;

/// <summary>For a part that waits for one effect at a time. A new effect takes the place of the one before.</summary>
internal sealed class EffectSlot(PendingEffects effects)
{
    /// <summary>That of the last effect; 0: none.</summary>
    public long Id { get; private set; }

    public bool IsBusy => effects.IsPending(Id);

    /// <inheritdoc cref="PendingEffects.Begin(Effect, Action{Reason})"/>
    public void Begin(Effect effect, Action<Reason?> ended)
    {
        Abandon();
        Id = effects.Begin(effect, ended);
    }

    /// <inheritdoc cref="PendingEffects.Begin{TValue}(IEffect{TValue}, Action{TValue, Reason})"/>
    public void Begin<TValue>(IEffect<TValue> effect, Action<TValue?, Reason?> ended)
        where TValue : class
    {
        Abandon();
        Id = effects.Begin(effect, ended);
    }

    /// <inheritdoc cref="PendingEffects.Abandon"/>
    public void Abandon() => effects.Abandon(Id);
}
