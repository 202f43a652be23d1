using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using MySqlHa.Api;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Fixtures.Cli;
using MySqlHa.Tests.Support;
using MySqlHa.Transport;
using Xunit;

namespace MySqlHa.Tests.Units.Cli;

/// <summary>How a command authenticates itself and verifies the node.</summary>
[Collection(CommandLineRun.Collection)]
public sealed class ClientAccessTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly RingKey _key = RingKey.Create("cli");

    public ClientAccessTests()
    {
        _key.Save(_directory.File("ring.key"));
        RingKey.Create("other").Save(_directory.File("other.key"));
        File.WriteAllText(_directory.File("ca.pem"), _key.AuthorityPem);
    }

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task The_ring_key_alone_is_enough()
    {
        await using var api = await StartAsync("127.0.61.10");

        var run = await AskAsync(api, "--ring-key", _directory.File("ring.key"));

        run.Expect(0);
        Assert.Equal("ring", Assert.Single(api.Callers).Name);
    }

    [Fact]
    public async Task The_ring_key_works_even_if_the_node_has_an_untrusted_custom_certificate()
    {
        using var untrusted = ApiCertificate.Mint(RingKey.Create("other"), ["db1"]);
        File.WriteAllText(_directory.File("api.crt"), untrusted.ExportCertificatePem());
        File.WriteAllText(_directory.File("api.key"), untrusted.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem());
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByLeader, new AccessOptions
        {
            RingTokens = [_key.ApiToken],
            RingCertificate = ApiCertificate.Mint(_key, ["127.0.61.10"]),
            RingServerName = ApiCertificate.ServerName,
            CertificatePath = _directory.File("api.crt"),
            KeyPath = _directory.File("api.key"),
        });

        (await AskAsync(api, "--ring-key", _directory.File("ring.key"))).Expect(0);
        (await AskAsync(api, "--ca", _directory.File("ca.pem"), "--token-file", RunningApi.TokenFile)).Expect(1);
        Assert.Single(api.Asked);
    }

    [Fact]
    public async Task A_request_goes_to_the_next_node_if_the_first_completes_no_handshake()
    {
        await using var api = await StartAsync("127.0.61.10");
        using var frozen = new TcpListener(IPAddress.Loopback, 0);
        frozen.Start();

        string[] addresses = ["--address", $"{frozen.LocalEndpoint}", "--address", api.Address.Authority];
        (await CommandLineRun.OfAsync(["step-down", .. addresses, "--ring-key", _directory.File("ring.key")])).Expect(0);
        _ = Assert.Single(api.Asked);
    }

    [Fact]
    public async Task No_request_is_sent_to_a_node_of_another_ring()
    {
        await using var api = await StartAsync("127.0.61.10");

        var run = await AskAsync(api, "--ring-key", _directory.File("other.key"));

        run.Expect(1);
        Assert.Contains("presents a certificate that neither the ring's CA", run.Error, StringComparison.Ordinal);
        Assert.Empty(api.Asked);
    }

    [Theory]
    [InlineData("127.0.61.10", 0)]
    [InlineData("192.0.2.7", 1)]
    public async Task A_token_and_a_CA_work_if_the_certificate_names_the_node(string named, int code)
    {
        await using var api = await StartAsync(named);

        var run = await AskAsync(api, "--ca", _directory.File("ca.pem"), "--token-file", RunningApi.TokenFile);

        run.Expect(code);
        Assert.Equal(code == 0 ? 1 : 0, api.Asked.Count);
    }

    [Fact]
    public async Task Without_credentials_reading_works_and_the_node_refuses_changes()
    {
        await using var api = await StartAsync("127.0.61.10");

        (await CommandLineRun.OfAsync("status", "--address", api.Address.Authority)).Expect(0);
        (await CommandLineRun.OfAsync("switchover", "--dry-run", "--address", api.Address.Authority)).Expect(0);
        var run = await AskAsync(api);

        run.Expect(4);
        Assert.Contains("[token-missing]", run.Error, StringComparison.Ordinal);
        Assert.Single(api.Asked);
    }

    [Fact]
    public async Task A_node_without_TLS_gets_no_token_and_can_be_read_with_plain()
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByLeader);

        var run = await AskAsync(api, "--ring-key", _directory.File("ring.key"));
        run.Expect(1);
        Assert.Contains("does not speak TLS", run.Error, StringComparison.Ordinal);
        (await CommandLineRun.OfAsync(
            "status", "--plain", "--ring-key", _directory.File("ring.key"), "--address", api.Address.Authority)).Expect(0);
        Assert.Empty(api.Asked);
    }

    [Theory]
    [InlineData("status", "--token-file")]
    [InlineData("election status --user u", "--password-file")]
    public async Task A_secret_passed_instead_of_a_file_name_is_not_shown(string command, string option)
    {
        const string Secret = "mha_0123456789abcdef";
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByFollower);

        var run = await CommandLineRun.OfAsync([.. command.Split(' '), option, Secret, "--address", api.Address.Authority]);

        run.Expect(2);
        Assert.Contains(option, run.Error, StringComparison.Ordinal);
        Assert.DoesNotContain(Secret, run.Error + run.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--token-file", "none", "--token-file: '")]
    [InlineData("--token-file", "ca.pem", "holds no token")]
    [InlineData("--ca", "none", "--ca: '")]
    [InlineData("--ring-key", "ca.pem", "--ring-key: ring key ")]
    public async Task A_file_that_cannot_be_used_is_named(string option, string file, string says)
    {
        await using var api = await StartAsync("127.0.61.10");

        var run = await AskAsync(api, option, _directory.File(file));

        run.Expect(2);
        Assert.Contains(says, run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_new_token_is_printed_once_and_a_node_accepts_its_line()
    {
        var run = await CommandLineRun.OfAsync("token", "new", "--name", "anna", "--role", "admin");
        run.Expect(0);
        var (token, line) = (run.Output.Trim(), run.Error.Trim().Split('\n')[^1]);
        Assert.DoesNotContain(token, run.Error, StringComparison.Ordinal);
        File.WriteAllText(_directory.File("tokens"), line + "\n");
        File.WriteAllText(_directory.File("token"), token + "\n");
        await using var api = await RunningApi.StartAsync(
            SampleCluster.SeenByLeader, new AccessOptions { TokensPath = _directory.File("tokens") });

        (await AskAsync(api, "--token-file", _directory.File("token"))).Expect(0);
        Assert.Equal("anna", Assert.Single(api.Callers).Name);
        (await CommandLineRun.OfAsync("token", "new", "--name", "ring")).Expect(2);
        (await CommandLineRun.OfAsync("token", "new", "--name", "x", "--role", "chief")).Expect(2);
    }

    [Fact]
    public async Task Ring_ca_prints_the_certificate_without_its_key()
    {
        var run = await CommandLineRun.OfAsync("ring", "ca", "--ring-key", _directory.File("ring.key"));
        run.Expect(0);
        Assert.Equal(_key.AuthorityPem, run.Output);
    }

    private async Task<RunningApi> StartAsync(string named)
    {
        await File.WriteAllTextAsync(_directory.File("tokens"), TokenText.Line("file", "admin", RunningApi.Token) + "\n");
        return await RunningApi.StartAsync(SampleCluster.SeenByLeader, new AccessOptions
        {
            RingTokens = [_key.ApiToken],
            TokensPath = _directory.File("tokens"),
            RingCertificate = ApiCertificate.Mint(_key, [named]),
        });
    }

    private static Task<CommandLineRun> AskAsync(RunningApi api, params string[] how) =>
        CommandLineRun.OfAsync(["step-down", "--address", api.Address.Authority, .. how]);
}
