using System.Security.Cryptography;
using System.Text;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Transport;

namespace MySqlHa.Runtime;

/// <summary>
/// The MySQL accounts of a cluster, the same on all nodes. Names are fixed, and passwords are derived from the cluster's secret, so only
/// the application's password is ever sent or stored.
/// </summary>
/// <param name="inherited">The application's password as another cluster has set it, whose standby this one is or was.</param>
internal sealed class ClusterAccountNames(byte[] secret, string clientUser, InheritedLogin? inherited = null)
{
    public MysqlAccount Agent => Account("mysqlha_agent", "agent");

    public MysqlAccount Cloning => Account("mysqlha_clone", "clone");

    /// <summary>With its first password, which a rotation replaces by <see cref="SaltedPassword"/>.</summary>
    public MysqlAccount Application => new(clientUser, Inherited("") ?? Passwords.Derive(secret, "application"));

    public MysqlAccount Election => Account("mysqlha_election", "election");

    /// <summary>The source of a link follows the cluster with it. An underscore would mark it as a member, which may acknowledge.</summary>
    public MysqlAccount WayBack => Account(LeaderLog.WayBackUser, "way back");

    /// <summary>The cluster's account on the source of a link.</summary>
    public MysqlAccount OnSource(string clusterId) => Account($"mysqlha_link_{clusterId[..8]}", "link");

    public string SaltedPassword(string salt) => Inherited(salt) ?? Passwords.Derive(secret, $"application {salt}");

    /// <summary>The same password gives the same result, so that it is logged once.</summary>
    public InheritedLogin Seal(string salt, string password)
    {
        using var cipher = CipherFor(salt);
        return new InheritedLogin(salt, Convert.ToBase64String(cipher.EncryptCbc(Encoding.UTF8.GetBytes(password), cipher.IV)));
    }

    /// <summary>R5: each node has a replication account of its own, so the leader can lock out a single node.</summary>
    public MysqlAccount Replication(NodeId node) => Account($"mysqlha_r_{node.Hex[..16]}", $"replication {node.Hex}");

    /// <summary>The statements for a new data directory: accounts and the table of markers, without the binary log.</summary>
    public string InitialSql(IReadOnlyList<NodeId> members)
    {
        var first = All(members[0]);
        var others = members.Skip(1).SelectMany(m => BootstrapSql.ReplicationAccount(Replication(m)));
        return BootstrapSql.Render(first) + string.Concat(others.Select(s => s + ";\n"));
    }

    /// <summary>The same for adopted data, which has its own accounts, and perhaps some of these from an earlier attempt.</summary>
    public IReadOnlyList<string> AdoptionSql(IReadOnlyList<NodeId> members) =>
    [
        .. BootstrapSql.Statements(All(members[0])),
        .. members.Skip(1).SelectMany(m => BootstrapSql.ReplicationAccount(Replication(m))),
        .. members.Select(m => BootstrapSql.RenewReplicationAccount(Replication(m))),
    ];

    public ClusterAccounts All(NodeId member) => new(Agent, Replication(member), Cloning, Application, Election);

    private string? Inherited(string salt)
    {
        if (inherited?.Salt != salt)
        {
            return null;
        }

        using var cipher = CipherFor(salt);
        return Encoding.UTF8.GetString(cipher.DecryptCbc(Convert.FromBase64String(inherited.Sealed), cipher.IV));
    }

    /// <summary>Each rotation has a key of its own, which encrypts one password.</summary>
    private Aes CipherFor(string salt)
    {
        var material = HKDF.Expand(HashAlgorithmName.SHA256, secret, 48, Encoding.UTF8.GetBytes($"inherited login {salt}"));
        var cipher = Aes.Create();
        cipher.Key = material[..32];
        cipher.IV = material[32..];
        return cipher;
    }

    private MysqlAccount Account(string user, string purpose) => new(user, Passwords.Derive(secret, purpose));
}
