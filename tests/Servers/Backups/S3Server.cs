using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using MySqlHa.Tests.Unit.House;
using Xunit;

namespace MySqlHa.Tests.Servers.Backups;

/// <summary>A local moto server, which emulates Amazon S3. <c>tools/fetch-object-store</c> installs it.</summary>
public sealed class S3Server : IAsyncLifetime, IDisposable
{
    public const string Bucket = "shop-backups";

    internal static readonly string Program = Path.Combine(Repository.Root, ".tools", "object-store", "bin", "moto_server");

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

    public async Task InitializeAsync()
    {
        if (!File.Exists(Program))
        {
            return;
        }

        using (var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp))
        {
            socket.Bind(new IPEndPoint(IPAddress.Parse(_host), 0));
            Address = new Uri($"http://{_host}:{((IPEndPoint)socket.LocalEndPoint!).Port}");
        }

        var start = new ProcessStartInfo(Program, ["-H", _host, "-p", $"{Address.Port}"])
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

    public Task DisposeAsync()
    {
        Dispose();
        return Task.CompletedTask;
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

/// <summary>A test that needs the object store. Skipped if moto is not installed.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class S3FactAttribute : FactAttribute
{
    internal static readonly string? SkipReason =
        File.Exists(S3Server.Program) ? null : "moto is not installed: run tools/fetch-object-store";

    public S3FactAttribute() => Skip = SkipReason;
}

/// <summary>A theory that needs the object store. Skipped if moto is not installed.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class S3TheoryAttribute : TheoryAttribute
{
    public S3TheoryAttribute() => Skip = S3FactAttribute.SkipReason;
}
