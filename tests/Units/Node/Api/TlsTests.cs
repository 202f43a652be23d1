using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MySqlHa.Api;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Support;
using MySqlHa.Transport;
using Xunit;

namespace MySqlHa.Tests.Units.Api;

/// <summary>TLS and plain HTTP on one port.</summary>
public sealed class TlsTests
{
    private static readonly RingKey Key = RingKey.Create("tls");

    private static AccessOptions RingAccess() =>
        new() { RingTokens = [Key.ApiToken], RingCertificate = ApiCertificate.Mint(Key, ["127.0.61.10", "db1", "not a name"]) };
    private readonly WaitingClock _clock = new();

    [Fact]
    public async Task One_port_serves_TLS_and_HTTP_and_the_ring_key_verifies_the_certificate()
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByLeader, RingAccess());
        var (seen, certificate) = await AskAsync(api, "/v1/step-down", HttpMethod.Post, Key.ApiToken);

        Assert.Equal(200, seen);
        Assert.True(Key.Vouches(certificate));
        Assert.False(RingKey.Create("other").Vouches(certificate));
        Assert.Equal(200, (await api.SendAsync(HttpMethod.Get, "/leader")).Status);
        Assert.Single(api.Asked);
    }

    /// <summary>Verifies host name, authority and validity dates, like curl with --cacert.</summary>
    [Fact]
    public async Task Other_clients_can_verify_the_certificate_with_the_ring_CA_alone()
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByLeader, RingAccess());
        var (_, shown) = await AskAsync(api, "/v1/cluster", HttpMethod.Get, null);
        using var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.CustomTrustStore.ImportFromPem(Key.AuthorityPem);
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        Assert.True(chain.Build(shown), string.Join("; ", chain.ChainStatus.Select(s => s.StatusInformation)));
        Assert.True(shown.MatchesHostname("127.0.61.10"));
        Assert.True(shown.MatchesHostname("db1"));
        Assert.False(shown.MatchesHostname("db2"));
        Assert.DoesNotContain("PRIVATE", Key.AuthorityPem, StringComparison.Ordinal);
    }

    [Fact]
    public async Task If_TLS_is_required_only_health_checks_are_served_over_HTTP()
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByLeader, RingAccess() with { TlsRequired = true });
        Assert.Equal(200, (await AskAsync(api, "/view", HttpMethod.Get, null)).Status);
        Assert.Equal(200, (await api.SendAsync(HttpMethod.Get, "/leader")).Status);
        var (status, body, _) = await api.SendAsync(HttpMethod.Get, "/view");
        Assert.Equal(403, status);
        Assert.Contains("tls-required", body, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_custom_certificate_is_reloaded_and_an_invalid_one_is_ignored()
    {
        using var directory = new TemporaryDirectory();
        var problems = new List<string>();
        var options = RingAccess() with
        {
            CertificatePath = directory.File("api.crt"),
            KeyPath = directory.File("api.key"),
            RingServerName = ApiCertificate.ServerName,
            OnProblem = problems.Add,
            Time = _clock,
        };
        var first = Write(directory, "first");
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByLeader, options);
        Assert.Equal(first, await ThumbprintAsync(api));

        Assert.True(Key.Vouches((await AskAsync(api, "/leader", HttpMethod.Get, null, ApiCertificate.ServerName)).Shown));

        var second = Write(directory, "second");
        await UntilAsync("the second certificate is shown", async () => await ThumbprintAsync(api) == second);

        File.WriteAllText(options.CertificatePath!, "nonsense");
        await UntilAsync("the problem is reported", () => Task.FromResult(problems.Count == 1));
        Assert.Contains("active certificate: the previous one", problems[0], StringComparison.Ordinal);
        Assert.Equal(second, await ThumbprintAsync(api));

        var third = Write(directory, "third");
        await UntilAsync("the third certificate is shown", async () => await ThumbprintAsync(api) == third);
        Assert.Equal("", problems[^1]);
    }

    [Fact]
    public async Task An_unusable_certificate_at_startup_falls_back_to_the_ring_certificate()
    {
        using var directory = new TemporaryDirectory();
        _ = Write(directory, "one");
        var key = File.ReadAllText(directory.File("api.key"));
        _ = Write(directory, "another");
        File.WriteAllText(directory.File("api.key"), key);
        var problems = new List<string>();
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByLeader, RingAccess() with
        {
            CertificatePath = directory.File("api.crt"),
            KeyPath = directory.File("api.key"),
            OnProblem = problems.Add,
        });
        Assert.True(Key.Vouches((await AskAsync(api, "/view", HttpMethod.Get, null)).Shown));
        Assert.Contains("active certificate: the ring's own", Assert.Single(problems), StringComparison.Ordinal);
    }

    private static string Write(TemporaryDirectory directory, string name)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var made = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        File.WriteAllText(directory.File("api.key"), key.ExportPkcs8PrivateKeyPem());
        File.WriteAllText(directory.File("api.crt"), made.ExportCertificatePem());
        return made.Thumbprint;
    }

    private Task UntilAsync(string what, Func<Task<bool>> condition) =>
        _clock.RunUntilAsync(what, Access.ProbeInterval, condition, seconds: 20);

    private static async Task<string> ThumbprintAsync(RunningApi api) =>
        (await AskAsync(api, "/leader", HttpMethod.Get, null)).Shown.Thumbprint;

    private static async Task<(int Status, X509Certificate2 Shown)> AskAsync(
        RunningApi api, string path, HttpMethod method, string? token, string? name = null)
    {
        X509Certificate2? shown = null;
        using var client = new HttpClient(new SocketsHttpHandler
        {
            UseProxy = false,
            SslOptions =
            {
                RemoteCertificateValidationCallback = (_, certificate, _, _) =>
                {
                    shown = X509CertificateLoader.LoadCertificate(certificate!.GetRawCertData());
                    return shown.RawDataMemory.Length > 0;
                },
            },
        });
        using var request = new HttpRequestMessage(method, new Uri($"https://{api.Address.Authority}{path}"));
        request.Headers.Authorization = token is null ? null : new AuthenticationHeaderValue("Bearer", token);
        request.Headers.Host = name;
        using var response = await client.SendAsync(request);
        return ((int)response.StatusCode, shown!);
    }
}
