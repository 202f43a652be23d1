using System.Net.Security;

namespace MySqlHa.Connections;

/// <summary>How to connect to a server: to the local one over its Unix socket, or to another one over TCP.</summary>
public sealed record ServerAccess(string Socket, string User, string Password)
{
    /// <summary>Where the administrative interface listens.</summary>
    public const string AdminHost = "127.0.0.1";

    /// <summary>The address of another server; null: the socket is used.</summary>
    public (string Host, int Port)? Remote { get; init; }

    /// <summary>Verifies the other server; null: it is not verified.</summary>
    public RemoteCertificateValidationCallback? Trust { get; init; }

    /// <summary>Returns the loopback port of the administrative interface, which max_connections does not limit; null: none.</summary>
    public Func<int?> AdminPort { get; init; } = () => null;

    /// <summary>Sessions stay out of the general log. That needs SESSION_VARIABLES_ADMIN and CONNECTION_ADMIN.</summary>
    public bool IsUnlogged { get; init; }

    public static ServerAccess At(string host, int port, MysqlAccount account, RemoteCertificateValidationCallback? trust = null) =>
        new("", account.User, account.Password) { Remote = (host, port), Trust = trust };

    public override string ToString() => $"{User} at {Remote?.Host ?? Socket}";
}
