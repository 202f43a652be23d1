namespace MySqlHa.Configuration;

/// <summary>The topology of a service group in Habitat's terms.</summary>
public enum Topology
{
    /// <summary>The members elect one leader, and the others follow it.</summary>
    Leader,

    /// <summary>
    /// A single member, which leads itself: no other node can take over, and commits are not acknowledged by another node.
    /// </summary>
    Standalone,
}
