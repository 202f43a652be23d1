using MySqlHa.Model;

namespace MySqlHa.Tests.Servers.RealMysqld.Beliefs;

/// <summary>The observable state of one server.</summary>
internal sealed record Sight(
    bool Writable, bool Offline, GtidSet Executed, GtidSet Received, GtidSet Purged, bool Receives, bool Applies, bool Waits, long Prepared)
{
    /// <summary>
    /// The waiting commits. A sequence continues only once they include the last commit, because a rewind depends on that.
    /// </summary>
    public required GtidSet UnderWay { get; init; }

    public required string Settings { get; init; }

    public string Text(Names names) =>
        $"{(Writable ? "writable" : "read-only")}{(Offline ? ", offline" : "")}, executed [{names.In(Executed)}], "
        + $"received and not applied [{names.In(Received.Minus(Executed))}], purged [{names.In(Purged)}]"
        + $"{(Receives ? ", receives" : "")}{(Applies ? ", applies" : "")}{(Waits ? $", commits wait [{names.In(UnderWay)}]" : "")}"
        + (Prepared > 0 ? $", {Prepared} prepared" : "") + $", settings [{Settings}]";
}
