using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Amazon.S3;
using MySqlHa.Backups;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Fixtures.Backups;

/// <summary>A local moto server, which emulates Amazon S3. <c>tools/fetch-object-store</c> installs it.</summary>
public class S3Server : IAsyncLifetime, IDisposable
{
    public const string Bucket = "shop-backups";
    public const string KeyId = "AKIDFIRST";
    public const string Secret = "verysecret";

    private readonly string _host;
    private Process? _process;

    public S3Server()
        : this("127.0.0.1")
    {
    }

    /// <param name="host">The listen address, which the test machines can also reach.</param>
    internal S3Server(string host)
    {
        _host = host;
        // The SDK must not look for credentials outside of this process.
        Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true");
    }

    public Uri Address { get; private set; } = new("http://127.0.0.1");

    public async ValueTask InitializeAsync()
    {
        if (!IsInstalled)
        {
            return;
        }

        using (var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp))
        {
            socket.Bind(new IPEndPoint(IPAddress.Parse(_host), 0));
            Address = new Uri($"http://{_host}:{((IPEndPoint)socket.LocalEndPoint!).Port}");
        }

        var start = Command();
        start.RedirectStandardOutput = start.RedirectStandardError = true;
        _process = Process.Start(start)!;
        _process.OutputDataReceived += (_, _) => { };
        _process.ErrorDataReceived += (_, _) => { };
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
        using var client = new AmazonS3Client(
            KeyId, Secret, new AmazonS3Config { ServiceURL = $"{Address}", ForcePathStyle = true, MaxErrorRetry = 0 });
        await Eventually.HoldsAsync("the object store is up", CreateBucketAsync, seconds: 120, TimeSpan.FromMilliseconds(100), IsStarting);

        async Task<bool> CreateBucketAsync()
        {
            _ = await client.PutBucketAsync(Bucket);
            await PrepareAsync(client);
            return true;
        }

        bool IsStarting(Exception e) => e is HttpRequestException or AmazonS3Exception && !_process.HasExited;
    }

    public ValueTask DisposeAsync()
    {
        Dispose(disposing: true);
        GC.SuppressFinalize(this);
        return ValueTask.CompletedTask;
    }

    public void Dispose()
    {
        Dispose(disposing: true);
        GC.SuppressFinalize(this);
    }

    protected virtual void Dispose(bool disposing)
    {
        if (_process is { HasExited: false })
        {
            _process.Kill(entireProcessTree: true);
            _process.WaitForExit();
        }

        _process?.Dispose();
        _process = null;
    }

    /// <summary>Writes the credentials to a file, and returns the bucket at this address.</summary>
    internal static S3Storage Open(Uri address, string prefix, string credentials)
    {
        Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true");
        File.WriteAllText(credentials, $"[default]\naws_access_key_id = {KeyId}\naws_secret_access_key = {Secret}\n");
        return new S3Storage(Bucket, prefix, new S3Options(address, null, credentials));
    }

    protected virtual bool IsInstalled => Has.Moto;

    protected virtual ProcessStartInfo Command() => new(Programs.Moto, ["-H", _host, "-p", $"{Address.Port}"]);

    protected virtual Task PrepareAsync(IAmazonS3 client) => Task.CompletedTask;
}
