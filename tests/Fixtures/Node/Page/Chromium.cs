using MySqlHa.Tests.Support;
using PuppeteerSharp;
using Xunit;

namespace MySqlHa.Tests.Fixtures.Page;

/// <summary>The installed Chromium, headless. It starts when the first tab is opened; tabs share no storage.</summary>
public sealed class Chromium : IAsyncLifetime
{
    /// <summary>The address of the tests' web server.</summary>
    public const string Host = "127.0.61.21";

    /// <summary>A name for <see cref="Host"/> that the browser does not treat as local.</summary>
    public const string FarHost = "db1.example.test";

    private IBrowser? _browser;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        if (_browser is not null)
        {
            await _browser.DisposeAsync();
        }
    }

    internal async Task<Tab> OpenAsync()
    {
        _browser ??= await Puppeteer.LaunchAsync(new LaunchOptions
        {
            ExecutablePath = Programs.Chromium,
            Timeout = 120_000,
            Args =
            [
                "--disable-gpu", "--disable-quic", "--disable-background-networking", "--disable-component-update", "--no-proxy-server",
                $"--host-resolver-rules=\"MAP {FarHost} {Host}, MAP * ~NOTFOUND, EXCLUDE 127.*, EXCLUDE localhost\"",
                .. Environment.IsPrivilegedProcess ? (string[])["--no-sandbox"] : [], // as root Chromium does not start with its sandbox
            ],
        });
        var context = await _browser.CreateBrowserContextAsync();
        return new Tab(await context.NewPageAsync());
    }
}
