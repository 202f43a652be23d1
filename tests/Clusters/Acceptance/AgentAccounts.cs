using System.Text.Json;
using MySqlHa.Failover;
using MySqlHa.Replication;
using MySqlHa.Runtime;
using MySqlHa.Storage;

namespace MySqlHa.Tests.Clusters.Acceptance;

/// <summary>How the agent of a node logs in to its server, for what no client may do.</summary>
internal static class AgentAccounts
{
    /// <param name="data">The node's data directory.</param>
    public static (LocalServerAccess Agent, MysqlAccount Cloning) Of(string data)
    {
        var stored = DurableFile.ReadChecked(Path.Combine(data, "state", "local.json"));
        var secret = JsonSerializer.Deserialize(stored, FailoverJson.Default.LocalRecord)!.ClusterSecret;
        var accounts = new ClusterAccountNames(Convert.FromBase64String(secret), clientUser: "");
        return (new LocalServerAccess(Path.Combine(data, "run", "mysql.sock"), accounts.Agent.User, accounts.Agent.Password), accounts.Cloning);
    }
}
