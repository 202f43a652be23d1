namespace MySqlHa.Gossip;

/// <summary>
/// How much this node should distrust its own observations (Lifeguard §IV.A): from 0, healthy, to <paramref name="worst"/>. It rises when
/// expected answers are missing, when the node itself is suspected, and when it was suspended; each answered probe lowers it.
/// </summary>
internal sealed class LocalHealth(int worst)
{
    public int Score { get; private set; }

    public void Improve() => Change(-1);

    /// <summary>Raises the score by the number of bad signs, which must not be negative.</summary>
    public void Degrade(int by) => Change(by);

    /// <summary>Extends a time of the prober by this node's health.</summary>
    public TimeSpan Scaled(TimeSpan time) => time * (Score + 1);

    private void Change(int by) => Score = Math.Clamp(Score + by, 0, worst);
}
