using System.Net;
using System.Net.Sockets;
using MySqlConnector;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Support;
using MySqlHa.Transport;
using Xunit;

namespace MySqlHa.Tests.Clusters.Sessions;

[Collection(AgentCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class NodeProxyTests : OwnCluster
{
    [Fact]
    public async Task The_agent_reports_a_taken_port_and_keeps_a_proxy_with_the_owners_certificate_running()
    {
        var (node, owner) = (AddNode(205, []), RingKey.Create("owner"));
        var (certificate, authority) = (Path.Combine(Home, "own.pem"), Path.Combine(Home, "ca.pem"));
        File.WriteAllText(certificate, MysqldCertificate.Mint(owner, [node.Host], DateTimeOffset.UtcNow).Pem);
        File.WriteAllText(authority, owner.AuthorityPem);
        node.Configure(
            "topology: standalone",
            $"settings: {{ssl_cert: {certificate}, ssl_key: {certificate}, ssl_ca: {authority}}}");
        using (var other = new TcpListener(IPAddress.Parse(node.Host), RawClient.Port))
        {
            other.Start();
            _ = await StartAllAsync();
            await node.UntilPrintedAsync($"cannot listen on {node.Host}:{RawClient.Port}", within: 60);
        }

        await node.UntilPrintedAsync("the session proxy runs again", within: 60);
        _ = Signal.Send(LiveProcess.All().Single(p => p.IsProxyOf(node.Data)), Signal.Kill);
        await using var client = new MySqlConnection($"Server={node.Host};Port={RawClient.Port};SslMode=VerifyFull;SslCa={authority};"
            + $"User={node.Account().User};Password={node.Account().Password};Pooling=false");
        await node.UntilAsync("a new proxy serves", async () => await Record.ExceptionAsync(() => client.OpenAsync()) is null, within: 60);

        // After a stop that is no restart, clients with several addresses must be refused, so that they try the next.
        await node.StopAsync();
        Array.ForEach([6446, 6447, 6451], port => new TcpClient(node.Host, port).Dispose());
        Assert.True(await client.PingAsync(TestContext.Current.CancellationToken));
        await Eventually.HoldsAsync("port 6446 is closed", () =>
            Record.Exception(() => new TcpClient(node.Host, 6446).Dispose()) is not null);
    }
}
