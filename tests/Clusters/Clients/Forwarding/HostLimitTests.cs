using System.Globalization;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MySqlHa.Model;
using MySqlHa.Packets;
using MySqlHa.Sessions;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Clusters.Sessions;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using MySqlHa.Transport;
using Xunit;
using static MySqlHa.Tests.Clusters.Sessions.RawClient;
using Account = MySqlHa.Tests.Fixtures.ClusterHarness.SandboxStatus.Account;

namespace MySqlHa.Tests.Clusters.Forwarding;

/// <summary>Accounts that are limited by host, on the forwarding ports. For these clients, servers see the address 127.0.0.2.</summary>
[Collection(ClusterCollection.Name)]
[Trait(Tier.Name, Tier.Full)]
public sealed class HostLimitTests(SandboxCluster cluster) : SessionStory(cluster)
{
    private const string Elsewhere = "127.9.8.7";
    private const int ReadWrite = 6446;
    private static readonly Account Guest = new("guest", "g");

    private string Follower => SandboxCluster.AddressOf((Status.LeaderNumber % 3) + 1);

    [Fact]
    public async Task A_login_gets_the_account_that_the_server_would_choose_or_none_and_other_accounts_work()
    {
        (string[] Hosts, string Direct, string Forwarded)[] cases =
        [
            (["127.%"], "guest@127.%", "guest@127.%"), (["%", "10.%"], "guest@%", "guest@%"),
            (["127.0.0._"], "", ""), (["127.0.0.0/24"], "", ""), (["127.0.0.1"], "", ""),
            (["%", "127.0.0._"], "guest@%", ""), (["%", Elsewhere], $"guest@{Elsewhere}", ""),
        ];
        foreach (var (hosts, direct, forwarded) in cases)
        {
            var accounts = hosts.Select(host => $"guest@'{host}'").ToList();
            await Admin.DoAsync($"CREATE USER {string.Join(", ", accounts.Select(account => $"{account} IDENTIFIED BY 'g'"))}");
            var atOnce = await AccountAsync(Guest, Follower, ReadWrite);
            Assert.Equal((hosts[^1], direct, forwarded), (hosts[^1], await AccountAsync(Guest, Leader, 3306), atOnce));

            await AppliedEverywhereAsync();
            foreach (var (node, port) in new[] { (Leader, ReadWrite), (Leader, 6447), (Leader, 6451), (Follower, 6451) })
            {
                Assert.Equal((hosts[^1], port, forwarded), (hosts[^1], port, await AccountAsync(Guest, node, port)));
                Assert.Equal($"{App.User}@%", await AccountAsync(App, node, port));
            }

            if (forwarded.Length == 0)
            {
                Assert.Equal("", await AccountAsync(Guest with { User = "'guest'" }, Follower, ReadWrite));
            }

            await Admin.DoAsync($"DROP USER {string.Join(", ", accounts)}");
        }
    }

    [Fact]
    public async Task A_change_of_user_is_checked_too_and_connections_from_before_the_account_stay()
    {
        using var staying = await ForwardedAsync();
        using var changing = await ForwardedAsync();
        Assert.True(await OffersCompressionAsync(), "the cluster's own accounts make no login a checked one");
        await Admin.DoAsync("CREATE USER guest@'127.0.0._' IDENTIFIED BY 'g'");
        Assert.False(await OffersCompressionAsync());

        await changing.LoginAsync(Guest);
        await Eventually.HoldsAsync("the connection is closed", async () => await changing.AskAsync("DO 1") == Closed);
        Assert.Equal("1", await staying.AskAsync("SELECT 1"));

        using var later = await ForwardedAsync();
        await later.LoginAsync(App);
        Assert.Equal(1045, (await Assert.ThrowsAsync<RefusedException>(() => later.LoginAsync(Guest))).Error.Number);

        // The server must not take the content of a packet with a wrong number for a command.
        foreach (var sequence in (byte[])[7, 255])
        {
            using var confused = await ForwardedAsync();
            var inner = new PacketWriter();
            inner.Whole(Query($"INSERT {Schema}.t (v) VALUES ('hidden')"));
            confused.Wire.Output.Sequence = sequence;
            await confused.Wire.SendAsync(inner.Written.ToArray());
            _ = await Assert.ThrowsAsync<WireEndedException>(confused.RestAsync);
        }

        Assert.Equal("0", await Admin.AskAsync("SELECT COUNT(*) FROM t"));
        await Admin.DoAsync("DROP USER guest@'127.0.0._'");
    }

    [Fact]
    public async Task Checked_clients_keep_long_packets_and_their_certificates()
    {
        await Admin.DoAsync(
            "CREATE USER guest@'127.0.0._' IDENTIFIED BY 'g', plain IDENTIFIED BY 'g'",
            "CREATE USER certified IDENTIFIED BY 'g' REQUIRE SUBJECT '/CN=shop'");
        using var client = await ForwardedAsync();
        var text = new string('\x11', Packet.Longest + 10);
        _ = await client.ExchangeAsync(Query($"SET @n = LENGTH('{text}')"));
        Assert.Equal(text.Length.ToString(CultureInfo.InvariantCulture), await client.AskAsync("SELECT @n"));
        Assert.Equal(3_000_000, (await client.AskAsync("SELECT REPEAT('x', 3000000)")).Length);

        var keys = RingKeys.Load(Path.Combine(SandboxCluster.Home, SandboxCluster.BaseIp, "ring.key"));
        var certified = Guest with { User = "certified" };
        using var right = StandInCertificate.Mint(keys.First, new("CN=shop"), DateTimeOffset.UtcNow);
        using var other = StandInCertificate.Mint(keys.First, new("CN=other"), DateTimeOffset.UtcNow);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var unsigned = new CertificateRequest("CN=shop", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        Assert.Equal("certified@%", await AccountAsync(certified, Follower, ReadWrite, right));
        Assert.Equal("", await AccountAsync(Guest, Follower, ReadWrite, right));
        foreach (var wrong in new[] { null, other, unsigned })
        {
            Assert.Equal("", await AccountAsync(certified, Follower, ReadWrite, wrong));
        }

        // The server's own rule about TLS holds.
        var plain = await Assert.ThrowsAsync<RefusedException>(
            () => OpenPlainAsync(Follower, Guest with { User = "plain" }, port: ReadWrite, from: Elsewhere));
        Assert.Contains(plain.Error.Number, (int[])[1251, 3159]);
        await Admin.DoAsync("DROP USER guest@'127.0.0._', plain, certified");
    }

    private static async Task<Wire> ConnectAsync(string node, int port)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Parse(Elsewhere), 0));
        await socket.ConnectAsync(node, port);
        return new Wire(socket);
    }

    /// <summary>Returns the account that the login got; empty: none. The client verifies its peer with the cluster's CA.</summary>
    private static async Task<string> AccountAsync(Account account, string node, int port, X509Certificate2? certificate = null)
    {
        using var wire = await ConnectAsync(node, port);
        var greeting = Greeting.Read(await wire.ReadAsync(1024));
        using var connection = new ServerConnection(wire, new RouteTarget(default, node, node, port), greeting);
        var authority = await File.ReadAllTextAsync(Path.Combine(SandboxCluster.Home, SandboxCluster.BaseIp, "ca.pem"));
        var tls = new SslClientAuthenticationOptions
        {
            TargetHost = node,
            AllowTlsResume = false,
            RemoteCertificateValidationCallback = SourceTrust.Of(node, authority),
            ClientCertificateContext = certificate is null ? null : SslStreamCertificateContext.Create(certificate, null, offline: true),
        };
        try
        {
            var request = new LoginRequest(Modern, 255, Bytes(account.User), [], [], [], []);
            _ = await connection.LoginAsync(request, new Credential(Bytes(account.Password)), tls);
        }
        catch (Exception e) when (e is RefusedException || (e is WireEndedException && certificate is not null))
        {
            return "";
        }

        return (await connection.QueryAsync(Bytes("SELECT CURRENT_USER()"))).Text(0);
    }

    private Task<RawClient> ForwardedAsync() => RawClient.OpenAsync(Follower, App, port: ReadWrite, from: Elsewhere);

    private async Task<bool> OffersCompressionAsync()
    {
        using var wire = await ConnectAsync(Follower, ReadWrite);
        var greeting = await wire.ReadAsync(1024);
        return !greeting.SequenceEqual(CheckedRelay.WithoutCompression(greeting));
    }

    private async Task AppliedEverywhereAsync()
    {
        var executed = await Admin.AskAsync("SELECT @@global.gtid_executed");
        foreach (var node in SandboxCluster.Numbers)
        {
            using var server = await RawClient.OpenAsync(SandboxCluster.AddressOf(node), App, port: 3306);
            Assert.Equal("0", await server.AskAsync($"SELECT WAIT_FOR_EXECUTED_GTID_SET('{executed}', 60)"));
        }
    }
}
