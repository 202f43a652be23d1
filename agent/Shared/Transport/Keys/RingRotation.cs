namespace MySqlHa.Transport;

/// <summary>Computes what a step of a rotation does with one node's keys, without side effects.</summary>
public static class RingRotation
{
    /// <summary>
    /// Returns the keys after the step; null: the file has reached this step or a later one. Throws <see cref="RingKeyException"/> with a
    /// sentence if the previous step was not done on this file.
    /// </summary>
    public static RingKeys? After(RingKeys now, RingKey next, RotationStep step)
    {
        var known = now.Accepts(next.Fingerprint);
        var used = now.First.Fingerprint == next.Fingerprint;
        var others = now.All.Where(k => k.Fingerprint != next.Fingerprint);
        return step switch
        {
            RotationStep.Accept => known ? null
                : now.All.Length == RingKeys.Most
                    ? throw new RingKeyException(
                        $"it holds {RingKeys.Most} keys already, which is the maximum: finish an earlier rotation first")
                : RingKeys.Of([.. now.All, next]),
            _ when !known => throw new RingKeyException($"it does not accept {next} yet: do --step accept first, on every node"),
            RotationStep.Use => used ? null : RingKeys.Of([next, .. others]),
            _ when !used => throw new RingKeyException($"it does not use {next} yet: do --step use first, on every node"),
            _ => now.All.Length == 1 ? null : RingKeys.Of(next),
        };
    }

    /// <summary>Returns the name of the next step for a file with these keys; empty: none.</summary>
    public static string Next(RingKeys now, RingKey next) => now.All.Length == 1
        ? now.First.Fingerprint == next.Fingerprint ? "" : "accept"
        : now.First.Fingerprint == next.Fingerprint ? "finish" : now.Accepts(next.Fingerprint) ? "use" : "accept";
}
