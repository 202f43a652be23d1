namespace MySqlHa.Model;

/// <summary>
/// Puts the routes of all agents in one order. A term is a time in which one server takes the writes. Its upper half is the revision at
/// which a link last changed sides, and its lower half is the epoch. The term of a link's source outlasts all epochs.
/// </summary>
public sealed class SessionTerms
{
    private const int Half = 32;
    private const long AnyEpoch = uint.MaxValue;
    private long _sideSince;

    public static long EpochOf(long term) => term & AnyEpoch;

    /// <summary>Whether only the cluster took writes from one term to the other.</summary>
    public static bool StayInCluster(long first, long last) => first >> Half == last >> Half && EpochOf(first) != AnyEpoch;

    public void Heard(SessionRoute route) => _sideSince = Math.Max(_sideSince, route.Link?.SideSince ?? 0);

    /// <summary>A route without a link counts for the side that was last heard of.</summary>
    public long Of(SessionRoute route)
    {
        var sideSince = route.Link is { } link && link.Revision < _sideSince ? link.SideSince : _sideSince;
        return (sideSince << Half) | (route.Link?.Source is null ? route.Epoch : AnyEpoch);
    }
}
