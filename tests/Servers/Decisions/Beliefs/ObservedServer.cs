using MySqlHa.Model;

namespace MySqlHa.Tests.Servers.Beliefs;

/// <summary>The observable state of one server.</summary>
internal sealed record ObservedServer(
    bool Writable, bool Offline, GtidSet Executed, GtidSet Received, GtidSet Purged, bool Receives, bool Applies, bool Waits, long Prepared)
{
    /// <summary>
    /// The waiting commits. A sequence continues only once they include the last commit, because a rewind depends on that.
    /// </summary>
    public required GtidSet UnderWay { get; init; }

    public required string Settings { get; init; }

    public string Text(Names names) =>
        $"{(Writable ? "writable" : "read-only")}{(Offline ? ", offline" : "")}, executed [{names.Format(Executed)}], "
        + $"received and not applied [{names.Format(Received.Minus(Executed))}], purged [{names.Format(Purged)}]"
        + $"{(Receives ? ", receives" : "")}{(Applies ? ", applies" : "")}{(Waits ? $", commits wait [{names.Format(UnderWay)}]" : "")}"
        + (Prepared > 0 ? $", {Prepared} prepared" : "") + $", settings [{Settings}]";
}
