using System.Net;
using System.Net.Sockets;
using System.Text;
using MySqlHa.Model;
using MySqlHa.Packets;
using MySqlHa.Sessions;
using MySqlHa.Transport;

namespace MySqlHa.Tests.Fixtures.GeneratedRights;

/// <summary>A statement that changes no row.</summary>
/// <param name="Needs">The privileges that it depends on, each with its schema.</param>
/// <param name="Writes">A read-only server refuses it.</param>
internal sealed record Probe(string Sql, (string Privilege, string Schema)[] Needs, bool Writes = false)
{
    public static readonly Probe Login = new("DO 1", []);

    public bool Equals(Probe? other) => Sql == other?.Sql;

    public override int GetHashCode() => Sql.GetHashCode(StringComparison.Ordinal);
}

/// <summary>Something that a server has allowed.</summary>
/// <param name="Roles">As after SET ROLE; DEFAULT: those of the login.</param>
internal sealed record Allowed(DrawnAccounts Seed, Login Login, string From, string Roles, Probe Probe)
{
    public override string ToString() => $"{Login.User} with password {Login.Password} from {From}, roles {Roles}: {Probe.Sql}";
}

/// <summary>Finds out what a server allows, by trying it.</summary>
/// <param name="Only">Chooses the statements.</param>
internal sealed record Probes(string Host, int Port, Func<Probe, bool>? Only = null)
{
    private const int UnknownTable = 1146;
    private static readonly string[] Addresses = ["127.9.0.1", "127.9.1.1", "127.0.0.99"];

    /// <summary>A wrong password or host, a locked account, an expired password. For an unknown user, MySQL feigns any plugin.</summary>
    private static readonly int[] NoLogin = [1045, 1130, 3118, 1862, 1820, 1524, 1251];

    /// <summary>1401 is the answer to XA RECOVER.</summary>
    private static readonly int[] Denied = [1044, 1045, 1142, 1143, 1227, 1370, 1401, 1410, 1449];

    private static readonly Probe[] Common =
    [
        new("SELECT 1 FROM information_schema.INNODB_TRX LIMIT 0", [("PROCESS", "")]),
        new("XA RECOVER", [("XA_RECOVER_ADMIN", "")]),
        new("SELECT 1 FROM mysql.user LIMIT 0", [("SELECT", "mysql")]),
        .. DrawnAccounts.Schemas.SelectMany(s => (Probe[])
        [
            new($"SELECT a FROM {s}.t", [("SELECT", s)]), new($"SELECT b FROM {s}.t", [("SELECT", s)]),
            new($"SELECT c FROM {s}.t", [("SELECT", s)]), new($"SELECT id FROM {s}.was", [("SELECT", s)]),
            new($"CALL {s}.p()", [("EXECUTE", s)]),
            new($"INSERT {s}.t (id) SELECT 1 LIMIT 0", [("INSERT", s)], Writes: true),
            new($"UPDATE {s}.t SET a = 1", [("UPDATE", s)], Writes: true), new($"DELETE FROM {s}.t", [("DELETE", s)], Writes: true),
            new($"GRANT SELECT ON {s}.t TO {DrawnAccounts.Sink}", [("SELECT", s), ("GRANT OPTION", s)], Writes: true),
        ]),
    ];

    public async Task<HashSet<Allowed>> RunAsync(IEnumerable<DrawnAccounts> seeds)
    {
        var allowed = new HashSet<Allowed>();
        foreach (var seed in seeds)
        {
            Probe[] own = seed.Code is var (name, reads) ? [new($"DO {name}()", [("EXECUTE", "other"), ("SELECT", reads)])] : [];
            var probes = Common.Concat(own).Where(Only ?? (_ => true)).ToList();
            foreach (var (login, from) in seed.Logins.SelectMany(login => Addresses.Select(from => (login, from))))
            {
                allowed.UnionWith(await InSessionAsync(new Allowed(seed, login, from, "DEFAULT", Probe.Login), probes));
            }
        }

        return allowed;
    }

    /// <summary>Whether the account may run the statement.</summary>
    public async Task<bool> AllowsAsync(Login login, string sql)
    {
        using var session = await LoginAsync(login, Addresses[0]);
        return session is not null && await AllowsAsync(session, sql);
    }

    private static async Task<bool> AllowsAsync(ServerConnection session, string sql)
    {
        try
        {
            _ = await session.QueryAsync(Encoding.UTF8.GetBytes(sql));
            return true;
        }
        catch (RefusedException e) when (Denied.Contains(e.Error.Number) || e.Error.Number == UnknownTable)
        {
            // MySQL checks the right before it looks for the table.
            return e.Error.Number == UnknownTable;
        }
        catch (RefusedException e)
        {
            throw new InvalidOperationException($"{sql}: error {e.Error.Number}", e);
        }
    }

    private async Task<List<Allowed>> InSessionAsync(Allowed login, List<Probe> probes)
    {
        using var session = await LoginAsync(login.Login, login.From);
        if (session is null)
        {
            return [];
        }

        List<Allowed> allowed = [login];
        foreach (var roles in (string[])["DEFAULT", "NONE", "ALL"])
        {
            if (roles != "DEFAULT")
            {
                _ = await session.QueryAsync(Encoding.UTF8.GetBytes($"SET ROLE {roles}"));
            }

            foreach (var probe in probes)
            {
                allowed.AddRange(await AllowsAsync(session, probe.Sql) ? [login with { Roles = roles, Probe = probe }] : []);
            }
        }

        await session.QuitAsync();
        return allowed;
    }

    private async Task<ServerConnection?> LoginAsync(Login login, string from)
    {
        const byte Utf8 = 255;
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Parse(from), 0));
        await socket.ConnectAsync(Host, Port);
        var wire = new Wire(socket);
        try
        {
            var first = await wire.ReadAsync(1024);
            var greeting = first[0] == Packet.Error ? throw new RefusedException(new SqlError(first)) : Greeting.Read(first);
            var session = new ServerConnection(wire, new RouteTarget(default, Host, Host, Port), greeting);
            var request = new LoginRequest(
                Capabilities.OfProxy | Capabilities.MultiResults, Utf8, Encoding.UTF8.GetBytes(login.User), [], [], [], []);
            _ = await session.LoginAsync(
                request, new Credential(Encoding.UTF8.GetBytes(login.Password)), Authorities.Verifying("", _ => true));
            _ = await session.QueryAsync(Encoding.UTF8.GetBytes(Probe.Login.Sql));
            return session;
        }
        catch (RefusedException e) when (NoLogin.Contains(e.Error.Number))
        {
            wire.Dispose();
            return null;
        }
    }
}
