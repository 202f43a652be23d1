using MySqlHa.Model;

namespace MySqlHa.Core;

/// <summary>Tracks <see cref="EnableEvents"/>, which runs once after each promotion, and again some time after a failure.</summary>
internal sealed class EventEnabling(TimeSpan retryAfter)
{
    private long _underWay;
    private long _doneInEpoch;
    private Instant _heldUntil = Instant.Zero;

    public bool IsHandled(long epoch, Instant now) => _underWay > 0 || _doneInEpoch == epoch || now < _heldUntil;

    public void Started(long id) => _underWay = id;

    /// <summary>False: this is the result of another effect.</summary>
    public bool Ended(long id, EffectResult result, long epoch, Instant now)
    {
        if (id != _underWay)
        {
            return false;
        }

        _underWay = 0;
        _doneInEpoch = result.Ok ? epoch : _doneInEpoch;
        _heldUntil = result.Ok ? Instant.Zero : now + retryAfter;
        return true;
    }

    public void MakeDue()
    {
        _doneInEpoch = 0;
        _heldUntil = Instant.Zero;
    }

    public void Forget()
    {
        _underWay = 0;
        MakeDue();
    }
}
