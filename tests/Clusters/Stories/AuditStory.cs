using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using MySqlHa.Auditing;
using MySqlHa.Model;
using MySqlHa.Packets;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Stories;

/// <summary>Clients use each port of a sandbox that audits shop.t0. Each has an address of its own, which the audit has to name.</summary>
/// <param name="sandbox">Runs a command of <c>./sandbox</c>, and returns its output.</param>
internal sealed class AuditStory(SandboxStatus status, Func<string[], Task<string>> sandbox)
{
    private static readonly int[] Ports = [3306, 6446, 6447, 6450, 6451];

    private readonly string _leader = status.Nodes[status.LeaderNumber - 1].Address;
    private readonly string _follower = status.Nodes[status.LeaderNumber % 3].Address;

    private static List<string> Expected =>
    [
        .. Ports.Select(port => $"failed-login intruder@{AddressFor(port)}"),
        .. Ports.Select(port => $"statement app@{AddressFor(port)} SELECT COUNT(*) FROM shop.t0 WHERE id > ?"),
        $"account app@{AddressFor(6450)} CREATE USER 'bob'@'127.0.0.%' IDENTIFIED BY <secret>",
        $"account app@{AddressFor(6446)} ALTER USER 'bob'@'127.0.0.%' IDENTIFIED BY <secret>",
        $"failed-login bob@{AddressFor(6446)}",
        $"failed-login bob@{AddressFor(6450)}",
    ];

    /// <summary>Returns when the records are in the backups' place.</summary>
    public async Task ActAsync()
    {
        foreach (var port in Ports)
        {
            _ = await Assert.ThrowsAsync<RefusedException>(() => RunAsync(port, "intruder", "guess", "DO 1"));
            await AsApplicationAsync(port, "SELECT COUNT(*) FROM shop.t0 WHERE id > 4711");
        }

        await AsApplicationAsync(6450, "CREATE USER 'bob'@'127.0.0.%' IDENTIFIED BY 'first secret'");
        await AsApplicationAsync(6446, "ALTER USER 'bob'@'127.0.0.%' IDENTIFIED BY 'second secret'");

        // The account is for the proxies' addresses, so they refuse these clients, and no server sees them.
        _ = await Assert.ThrowsAsync<RefusedException>(() => RunAsync(6446, "bob", "second secret", "DO 1"));
        _ = await Assert.ThrowsAsync<RefusedException>(() => RunAsync(6450, "bob", "second secret", "DO 1"));
        _ = await Eventually.ReadAsync(
            "the records are sealed", async () => string.Join('\n', Expected.Except(LinesOf(await ReadAsync()))), missing => missing == "",
            seconds: 120, every: TimeSpan.FromSeconds(2));
    }

    /// <summary>For the time in which the first leader's machine is gone.</summary>
    public async Task AssertRecordedAsync()
    {
        var records = await ReadAsync();
        Assert.Empty(Expected.Except(LinesOf(records)));
        var changed = Assert.Single(records, record => record.Text.StartsWith("ALTER USER", StringComparison.Ordinal));
        Assert.Equal($"node{status.LeaderNumber}", changed.Node);
        Assert.Contains(records, record => record is { Kind: AuditKinds.Request, Account: "ring" });
        Assert.Equal(
            ["", "app", "intruder", "ring"],
            records.Where(r => r.Kind != AuditKinds.FailedLogin || r.Account == "intruder").Select(r => r.Account).Distinct().Order());
        Assert.DoesNotContain(records, record => record is { Kind: AuditKinds.Unclear } or { Account: "", Kind: not AuditKinds.Gap });
        Assert.DoesNotMatch("first secret|second secret|guess|4711|Grüße", string.Concat(records.Select(record => record.Text)));
    }

    private static IPAddress AddressFor(int port) => new([127, 0, 73, (byte)(10 + Array.IndexOf(Ports, port))]);

    private static IEnumerable<string> LinesOf(List<AuditRecord> records) =>
        records.Select(r => $"{r.Kind} {r.Account}@{r.Client}{(r.Kind == AuditKinds.FailedLogin ? "" : $" {r.Text}")}");

    private async Task<List<AuditRecord>> ReadAsync() =>
        JsonSerializer.Deserialize<List<AuditRecord>>(await sandbox(["audit", "--since", "1h", "--json"]), JsonSerializerOptions.Web)!;

    private Task AsApplicationAsync(int port, string sql) => RunAsync(port, status.Client!.User, status.Client.Password, sql);

    /// <summary>Each proxy is on another node than the server. Port 6451 of the leader leads through a follower's.</summary>
    private async Task RunAsync(int port, string user, string password, string sql)
    {
        var host = port is 6446 or 6450 ? _follower : _leader;
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(AddressFor(port), 0));
        await socket.ConnectAsync(host, port);
        using var wire = new Wire(socket);
        var connection = new ServerConnection(wire, new RouteTarget(default, host, host, port), Greeting.Read(await wire.ReadAsync(1024)));
        var login = new LoginRequest(Capabilities.OfProxy, 255, Encoding.UTF8.GetBytes(user), [], [], [], []);
        var tls = new SslClientAuthenticationOptions { RemoteCertificateValidationCallback = (_, shown, _, _) => shown is not null };
        _ = await connection.LoginAsync(login, new Credential(Encoding.UTF8.GetBytes(password)), tls);
        _ = await connection.QueryAsync(Encoding.UTF8.GetBytes(sql));
        await connection.QuitAsync();
    }
}
