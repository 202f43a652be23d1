using System.Text.Json;
using Amazon.SecurityToken.Model;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using MySqlHa.Backups;
using MySqlHa.Infra.Plan;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Backups;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Backups;

/// <summary>The tested program, which may be the native one, gets its credentials for MinIO from an imitation of STS and SSO.</summary>
[Trait(Tier.Name, Tier.Full)]
[Collection(nameof(MinioCollection))]
public sealed class WorkstationLoginTests(MinioServer server) : IDisposable
{
    private const string Role = "role_arn = arn:aws:iam::123456789012:role/backups\n";
    private const string Sso = "sso_session = work\nsso_account_id = 123456789012\nsso_role_name = backups\n";

    /// <summary>The SHA-1 of the session's name.</summary>
    private const string SsoCache = ".aws/sso/cache/e274eeff768c6396088ec6eb091f4bf4d47ab1e0.json";

    private readonly TemporaryDirectory _home = new();

    public void Dispose() => _home.Dispose();

    [Theory(Skip = "needs tools/fetch-conda minio", SkipUnless = nameof(Has.Minio), SkipType = typeof(Has))]
    [InlineData(Role + "source_profile = person", true)]
    [InlineData(Role + "web_identity_token_file = HOME/token", true)]
    [InlineData(Sso, true)]
    [InlineData(Role + "source_profile = stranger", false)]
    public async Task Backups_are_read_with_a_role_a_web_identity_or_single_sign_on(string profile, bool isAdmitted)
    {
        var prefix = $"login{Guid.NewGuid():N}";
        var keys = new BackupKeys([BackupKey.Make()]);
        BackupKeyFile.Create(_home.File("key"), keys);
        await using var bucket = S3Server.Open(server.Address, prefix, _home.File("owner"));
        var vault = new BackupVault(bucket, keys, new string('a', 32));
        var id = await MadeUpBackups.CopyAsync(vault, DateTimeOffset.UtcNow, GtidSet.Empty, parts: 1);
        await using var aws = await StartLoginsAsync(await server.LoginAsync(BackupRights.OfRole($"arn:aws:s3:::{S3Server.Bucket}", null)));
        await WriteHomeAsync(profile);
        var place = $"s3://{S3Server.Bucket}/{prefix}";
        string[] words = ["backup", "list", "--backups", place, "--key", _home.File("key"), "--endpoint", $"{server.Address}"];
        var call = new ProgramCall(TestedAgent.Command[0], [.. TestedAgent.Command.Skip(1), .. words])
        {
            Within = TimeSpan.FromMinutes(2),
            Variables =
            {
                ["HOME"] = _home.File(""), ["AWS_PROFILE"] = "tested", ["AWS_REGION"] = "us-east-1", ["AWS_ACCESS_KEY_ID"] = null,
                ["AWS_CONFIG_FILE"] = null, ["AWS_SHARED_CREDENTIALS_FILE"] = null, ["AWS_EC2_METADATA_DISABLED"] = "true",
                ["AWS_ENDPOINT_URL"] = aws.Urls.Single(), ["https_proxy"] = aws.Urls.Single(),
            },
        };

        var (exit, output, errors) = await call.TryAsync();

        Assert.True(exit == (isAdmitted ? 0 : 1), errors);
        Assert.Contains(isAdmitted ? id : "the role or login was refused (AccessDenied)", output + errors, StringComparison.Ordinal);
    }

    private static async Task<WebApplication> StartLoginsAsync(Credentials login)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        _ = builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        var app = builder.Build();
        app.Run(async context =>
        {
            var answer = await AnswerAsync(context.Request, login);
            context.Response.StatusCode = answer is null ? 403 : 200;
            await context.Response.WriteAsync(answer ?? "<ErrorResponse><Error><Code>AccessDenied</Code></Error></ErrorResponse>");
        });
        await app.StartAsync();
        return app;
    }

    /// <summary>Null: the request lacks what the profile should have given it.</summary>
    private static async Task<string?> AnswerAsync(HttpRequest request, Credentials login)
    {
        if (request.Path == "/token")
        {
            return """{"accessToken":"renewed","expiresIn":3600,"refreshToken":"next"}""";
        }

        if (request.Headers["x-amz-sso_bearer_token"] == "renewed")
        {
            var expiration = DateTimeOffset.UtcNow.AddHours(1).ToUnixTimeMilliseconds();
            var credentials = new { login.AccessKeyId, login.SecretAccessKey, login.SessionToken, expiration };
            return JsonSerializer.Serialize(new { roleCredentials = credentials }, JsonSerializerOptions.Web);
        }

        var form = request.HasFormContentType ? await request.ReadFormAsync() : FormCollection.Empty;
        var isKnown = form["WebIdentityToken"] == "of-the-pod"
            || $"{request.Headers.Authorization}".Contains("Credential=AKIDPERSON/", StringComparison.Ordinal);
        var action = form["Action"];
        return !isKnown ? null : $"""
            <{action}Response><{action}Result><Credentials>
            <AccessKeyId>{login.AccessKeyId}</AccessKeyId><SecretAccessKey>{login.SecretAccessKey}</SecretAccessKey>
            <SessionToken>{login.SessionToken}</SessionToken><Expiration>{DateTime.UtcNow.AddHours(1):O}</Expiration>
            </Credentials></{action}Result></{action}Response>
            """;
    }

    /// <summary>The token of SSO has expired, so it has to be renewed first.</summary>
    private async Task WriteHomeAsync(string profile)
    {
        _ = Directory.CreateDirectory(Path.GetDirectoryName(_home.File(SsoCache))!);
        await File.WriteAllTextAsync(_home.File("token"), "of-the-pod");
        await File.WriteAllTextAsync(_home.File(".aws/config"), $"""
            [profile tested]
            {profile.Replace("HOME/token", _home.File("token"), StringComparison.Ordinal)}
            [profile person]
            aws_access_key_id = AKIDPERSON
            aws_secret_access_key = secret
            [profile stranger]
            aws_access_key_id = AKIDSTRANGER
            aws_secret_access_key = secret
            [sso-session work]
            sso_start_url = https://127.0.0.1/start
            sso_region = us-east-1
            """);
        await File.WriteAllTextAsync(_home.File(SsoCache), """
            {"accessToken":"old","expiresAt":"2020-01-01T00:00:00Z","refreshToken":"first","clientId":"id","clientSecret":"secret",
            "registrationExpiresAt":"2999-01-01T00:00:00Z","region":"us-east-1","startUrl":"https://127.0.0.1/start"}
            """);
    }
}
