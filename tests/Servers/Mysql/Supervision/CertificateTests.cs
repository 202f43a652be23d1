using System.Collections.Immutable;
using System.Data.Common;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Supervision;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using MySqlHa.Transport;
using Xunit;
using static MySqlHa.Tests.Fixtures.ServerHarness.TlsErrors;

namespace MySqlHa.Tests.Servers.Supervision;

/// <summary>The certificate that a real mysqld presents to clients: at start, while running, and if its owner supplied one.</summary>
[Trait(Tier.Name, Tier.Full)]
public sealed class CertificateTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    private static readonly RingKey ClusterKey = RingKey.Create("cluster");
    private static readonly RingKey OwnerKey = RingKey.Create("owner");

    [Fact]
    public async Task A_server_started_by_an_earlier_agent_gets_the_cluster_certificate_without_a_restart()
    {
        await using var node = await TestNode.StartAsync(template, 1);
        await node.LeadAsync(0);
        var files = Write(node.Options, ClusterKey);
        Assert.False(await VerifiesAsync(node.Options, files.AuthorityFile));
        await using var before = await node.ClientAsync();

        Assert.True(await ShowAsync(node, files));
        Assert.True(await VerifiesAsync(node.Options, files.AuthorityFile));
        _ = await before.QueryAsync("SELECT 1 AS one"); // the existing connection survives

        // Overwrite the same files with a different certificate.
        _ = Write(node.Options, OwnerKey);
        Assert.False(await VerifiesAsync(node.Options, files.AuthorityFile));
        Assert.True(await ShowAsync(node, files));
        Assert.True(await VerifiesAsync(node.Options, files.AuthorityFile));
    }

    [Fact]
    public async Task A_server_starts_with_the_cluster_certificate_and_still_accepts_its_client_certificates()
    {
        await using var node = await TestNode.StartAsync(
            template, 1,
            options => options with { Certificate = Write(options with { DataDirectory = template.Options.DataDirectory }, ClusterKey) });
        await node.LeadAsync(0);
        Assert.True(await VerifiesAsync(node.Options, node.Options.Certificate!.AuthorityFile));
        // Log in with the client certificate that mysqld generated along with its own.
        await node.ClientDoesAsync("CREATE USER x509 IDENTIFIED BY 'x' REQUIRE X509");
        Assert.True(await VerifiesAsync(
            node.Options, node.Options.Certificate.AuthorityFile, "x509", "x",
            ("SSL Cert", Path.Combine(node.Options.DataDirectory, "client-cert.pem")),
            ("SSL Key", Path.Combine(node.Options.DataDirectory, "client-key.pem"))));
    }

    [Theory]
    [InlineData(true)] // by its settings
    [InlineData(false)] // by files in the data directory
    public async Task A_server_with_a_certificate_of_its_owner_keeps_it(bool settings)
    {
        var own = "";
        await using var node = await TestNode.StartAsync(template, 1, options =>
        {
            var files = Write(options with { RunDirectory = options.RunDirectory + "-owner" }, OwnerKey);
            own = files.AuthorityFile;
            return options with
            {
                Certificate = Write(options, ClusterKey),
                Settings = !settings ? options.Settings : ImmutableSortedDictionary<string, string>.Empty
                    .Add("ssl_cert", files.CertificateFile).Add("ssl_key", files.CertificateFile).Add("ssl_ca", own),
            };
        });
        if (!settings)
        {
            await node.KillAsync();
            var pem = File.ReadAllText(Path.Combine(Path.GetDirectoryName(own)!, "server.pem"));
            foreach (var (name, text) in ((string, string)[])
                [("server-cert.pem", pem), ("server-key.pem", pem), ("ca.pem", File.ReadAllText(own))])
            {
                File.WriteAllText(Path.Combine(node.Options.DataDirectory, name), text);
            }

            await node.StartAgainAsync();
        }

        await node.LeadAsync(0);
        Assert.True(ShownCertificate.IsOwners(node.Options));
        Assert.False(await ShowAsync(node, node.Options.Certificate!));
        Assert.True(await VerifiesAsync(node.Options, own));
        Assert.False(await VerifiesAsync(node.Options, node.Options.Certificate!.AuthorityFile));
    }

    private static ShownCertificate Write(MysqldOptions options, RingKey key)
    {
        var folder = Path.Combine(options.RunDirectory, "tls");
        _ = Directory.CreateDirectory(folder);
        var files = new ShownCertificate(Path.Combine(folder, "server.pem"), Path.Combine(folder, "ca.pem"));
        File.WriteAllText(files.CertificateFile, MysqldCertificate.Mint(key, [options.Host], DateTimeOffset.UtcNow).Pem);
        File.WriteAllText(files.AuthorityFile, key.AuthorityPem + ShownCertificate.AuthorityOfClients(options));
        return files;
    }

    private static async Task<bool> ShowAsync(TestNode node, ShownCertificate files) => (await ServerTls.LoadAsync(
        TestNode.Access(node.Options),
        files.CertificateFile,
        files.AuthorityFile,
        present => present is "" or ShownCertificate.Usual && !ShownCertificate.IsOwners(node.Options),
        TestNode.Within(40))).OrThrow().IsClusters;

    /// <summary>Whether a client that verifies the CA and the host name accepts the server.</summary>
    private static async Task<bool> VerifiesAsync(
        MysqldOptions options, string authority, string? user = null, string password = "", params (string Name, string Value)[] more)
    {
        var agent = MysqldTemplate.Accounts.Application!;
        await using var client = MysqlDriver.Remote(
            options.Host, options.Port, user ?? agent.User, user is null ? agent.Password : password);
        var text = new DbConnectionStringBuilder
        {
            ConnectionString = client.ConnectionString,
            ["SSL Mode"] = "VerifyFull",
            ["SSL CA"] = authority,
        };
        foreach (var (name, value) in more)
        {
            text[name] = value;
        }

        client.ConnectionString = text.ConnectionString;
        try
        {
            await MysqlDriver.OpenAsync(client).WaitAsync(TestNode.Within(40));
            return true;
        }
        catch (DbException e) when (IsAboutCertificate(e))
        {
            return false;
        }
    }
}
