using System.Text.Json.Serialization;

namespace MySqlHa.Model;

/// <summary>A node's address: one host and three ports.</summary>
/// <param name="Host">An IP address (what peers connect to).</param>
/// <param name="RingPort">Gossip (udp) and ring connections (tcp); 9638 unless configured.</param>
/// <param name="HttpPort">Census and API; 9631 unless configured.</param>
/// <param name="MysqlPort">mysqld; 3306 unless configured.</param>
public sealed record NodeAddress(
    string Host,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.Never)] int RingPort = 9638,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.Never)] int HttpPort = 9631,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.Never)] int MysqlPort = 3306)
{
    /// <summary>The longest host and node name, so that the records of two members fit into one datagram.</summary>
    public const int LongestHost = 63;

    /// <summary>The maximum number of addresses in <c>peers</c>.</summary>
    public const int MaxPeers = 128;

    public override string ToString() => Host;
}
