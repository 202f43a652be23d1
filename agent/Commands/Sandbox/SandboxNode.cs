using MySqlHa.Model;

namespace MySqlHa.Sandbox;

/// <summary>
/// One node of a sandbox: its number from 1 on, its loopback address (with the ports of production), and the folder of its files.
/// </summary>
public sealed record SandboxNode(int Number, string Ip, string Directory, int MysqlPort = SandboxNode.UsualMysqlPort)
{
    public const int UsualMysqlPort = 3306;
    internal const string ConfigName = "agent.yaml";

    public string Name => $"node{Number}";

    public NodeAddress Address => new(Ip) { MysqlPort = MysqlPort };

    public string ConfigFile => Path.Combine(Directory, ConfigName);

    /// <summary>All nodes of a sandbox share it.</summary>
    public string RingKeyFile => Path.Combine(Path.GetDirectoryName(Directory)!, "ring.key");

    public string LogFile => Path.Combine(Directory, "agent.log");

    /// <summary>Contains everything that the agent and its mysqld write.</summary>
    public string DataDirectory => Path.Combine(Directory, "data");

    /// <summary>The file with the application's account, which the agent writes.</summary>
    public string ClientFile => Path.Combine(DataDirectory, "client.cnf");
}
