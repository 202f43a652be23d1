using MySqlHa.Model;

namespace MySqlHa.Core;

/// <summary>Numbers the effects, and returns each result to the part that has begun the effect, in the loop's thread.</summary>
internal sealed class PendingEffects(OutputBuilder output)
{
    private readonly Dictionary<long, Action<EffectResult>> _owners = [];
    private long _nextId = 1;

    /// <summary>For an effect that <see cref="MysqldTracker"/> follows. Returns the effect with its id.</summary>
    public TEffect Begin<TEffect>(TEffect effect)
        where TEffect : Effect
    {
        var numbered = effect with { Id = _nextId++ };
        output.Begin(numbered);
        return numbered;
    }

    /// <summary>Returns the effect's id.</summary>
    /// <param name="ended">Gets the failure; null: the effect has succeeded.</param>
    public long Begin(Effect effect, Action<Reason?> ended) => Owned(effect, result => ended(result.Failure));

    /// <summary>Returns the effect's id.</summary>
    /// <param name="ended">Gets the value and the failure.</param>
    public long Begin<TValue>(IEffect<TValue> effect, Action<TValue?, Reason?> ended)
        where TValue : class => Owned((Effect)effect, result => ended(effect.ValueIn(result), result.Failure));

    public bool IsPending(long id) => _owners.ContainsKey(id);

    /// <summary>The effect goes on, but its part does not get the result.</summary>
    public void Abandon(long id) => _owners.Remove(id);

    /// <summary>False: no part waits for this result.</summary>
    public bool Deliver(EffectDone done)
    {
        var isOwned = _owners.Remove(done.Id, out var ended);
        ended?.Invoke(done.Result);
        return isOwned;
    }

    private long Owned(Effect effect, Action<EffectResult> ended)
    {
        var id = Begin(effect).Id;
        _owners[id] = ended;
        return id;
    }
}
