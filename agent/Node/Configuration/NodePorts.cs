namespace MySqlHa.Configuration;

/// <summary>The three ports of a node, on its listen address. They must differ. 1 to 65535.</summary>
/// <param name="Ring">Gossip (udp) and ring connections (tcp).</param>
/// <param name="Http">Census and API.</param>
/// <param name="Mysql">mysqld.</param>
public sealed record NodePorts(int Ring = 9638, int Http = 9631, int Mysql = 3306);
