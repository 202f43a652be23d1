using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Fixtures.Backups;

/// <summary>A local moto server, which emulates Amazon S3. <c>tools/fetch-object-store</c> installs it.</summary>
public sealed class S3Server : IAsyncLifetime, IDisposable
{
    public const string Bucket = "shop-backups";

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
        if (!Has.Moto)
        {
            return;
        }

        using (var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp))
        {
            socket.Bind(new IPEndPoint(IPAddress.Parse(_host), 0));
            Address = new Uri($"http://{_host}:{((IPEndPoint)socket.LocalEndPoint!).Port}");
        }

        var start = new ProcessStartInfo(Programs.Moto, ["-H", _host, "-p", $"{Address.Port}"])
        {
            RedirectStandardOutput = true, RedirectStandardError = true,
        };
        _process = Process.Start(start)!;
        _process.OutputDataReceived += (_, _) => { };
        _process.ErrorDataReceived += (_, _) => { };
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
        using var client = new HttpClient { BaseAddress = Address };
        for (var deadline = Stopwatch.StartNew(); ; await Task.Delay(100))
        {
            try
            {
                using var made = await client.PutAsync(new Uri(Bucket, UriKind.Relative), null);
                Assert.True(made.IsSuccessStatusCode, $"the bucket was not created: {made.StatusCode}");
                return;
            }
            catch (HttpRequestException) when (!_process.HasExited && deadline.Elapsed < TimeSpan.FromMinutes(2))
            {
                // It is not up yet.
            }
        }
    }

    public ValueTask DisposeAsync()
    {
        Dispose();
        return ValueTask.CompletedTask;
    }

    public void Dispose()
    {
        if (_process is { HasExited: false })
        {
            _process.Kill(entireProcessTree: true);
            _process.WaitForExit();
        }

        _process?.Dispose();
        _process = null;
    }
}
