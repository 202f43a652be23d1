using System.Collections.Concurrent;
using System.Text.Json;
using MySqlHa.Tests.Support;
using PuppeteerSharp;
using PuppeteerSharp.Input;
using Xunit;

namespace MySqlHa.Tests.Fixtures.Page;

/// <summary>The web page in a browser tab, with the errors and requests that it has caused.</summary>
internal sealed class Tab : IAsyncDisposable
{
    private readonly ConcurrentQueue<string> _complaints = new();
    private readonly ConcurrentQueue<string> _requests = new();
    private readonly IPage _page;

    public Tab(IPage page)
    {
        _page = page;
        page.PageError += (_, e) => _complaints.Enqueue(e.Message);
        page.Request += (_, e) => _requests.Enqueue(e.Request.Url);
        page.Console += (_, e) =>
        {
            if (e.Message.Type == ConsoleType.Error)
            {
                _complaints.Enqueue($"{e.Message.Text} {e.Message.Location?.URL}");
            }
        };
    }

    /// <summary>Errors on the page's console, refusals of its policy, and exceptions.</summary>
    public IReadOnlyCollection<string> Complaints => _complaints;

    /// <summary>All URLs that the page has requested.</summary>
    public IReadOnlyCollection<string> Requests => _requests;

    /// <summary>Closes the tab, which would otherwise keep polling.</summary>
    public async ValueTask DisposeAsync() => await _page.BrowserContext.CloseAsync();

    public async Task SizeAsync(int width, int height, bool dark = false, bool still = false)
    {
        // SetViewportAsync would reload the page at each change between desktop and phone.
        _ = await _page.Client.SendAsync(
            "Emulation.setDeviceMetricsOverride", new { width, height, deviceScaleFactor = 1, mobile = width < 500 });
        await _page.EmulateMediaFeaturesAsync(
        [
            new() { MediaFeature = MediaFeature.PrefersColorScheme, Value = dark ? "dark" : "light" },
            new() { MediaFeature = MediaFeature.PrefersReducedMotion, Value = still ? "reduce" : "no-preference" },
        ]);
    }

    /// <param name="token">Comes with the link, as in the one that <c>./sandbox up</c> prints.</param>
    public Task NavigateAsync(Uri address, string? token = null) =>
        _page.GoToAsync(new Uri(address, token is null ? "/census" : $"/#token={token}").ToString(), timeout: 120_000);

    /// <summary>Opens the page and waits until it shows a picture of the cluster.</summary>
    public async Task GoAsync(Uri address, string? token = null)
    {
        await NavigateAsync(address, token);
        await UntilAsync("a picture", "document.readyState === 'complete' && document.querySelector('#topology svg') !== null");
        await UntilAsync("the parts that load later and move the rest", "trends !== null && connectInfo !== null");
    }

    /// <summary>The value of an expression; a promise is waited for.</summary>
    public async Task<JsonElement> ValueAsync(string expression) => await _page.EvaluateExpressionAsync<JsonElement?>(expression)
        ?? default;

    public async Task<string> TextAsync(string selector) =>
        (await ValueAsync($"document.querySelector({Quoted(selector)}).innerText")).GetString()!;

    public async Task<List<string>> TextsAsync(string selector) =>
    [
        .. (await ValueAsync($"[...document.querySelectorAll({Quoted(selector)})].map(e => e.innerText ?? e.textContent)"))
            .EnumerateArray().Select(e => e.GetString()!),
    ];

    public async Task<bool> HoldsAsync(string condition) =>
        await ValueAsync($"Boolean({condition})") is { ValueKind: JsonValueKind.True };

    /// <summary>Waits until the condition holds; fails with what the page says then.</summary>
    public Task UntilAsync(string what, string condition, double within = 30) => Eventually.HoldsAsync(
        what,
        () => HoldsAsync(condition),
        within,
        every: TimeSpan.FromMilliseconds(30),
        explain: async () => $"{string.Join('\n', Complaints)}\n{await ValueAsync("document.body.innerText.slice(0, 1500)")}");

    public Task ShowsAsync(string selector, string words, double within = 30) =>
        UntilAsync(
            $"{selector} shows '{words}'", $"document.querySelector({Quoted(selector)})?.innerText.includes({Quoted(words)})", within);

    public Task PressAsync(string key) => _page.Keyboard.PressAsync(key);

    public Task TypeAsync(string words) => _page.Keyboard.SendCharacterAsync(words);

    /// <summary>Presses the Tab key until the element has the focus; fails if it never has.</summary>
    public async Task TabToAsync(string selector)
    {
        for (var step = 0; step < 80; step++)
        {
            await PressAsync("Tab");
            if (await HoldsAsync($"document.activeElement?.matches({Quoted(selector)})"))
            {
                return;
            }
        }

        Assert.Fail($"{selector} is not reached by the Tab key");
    }

    public Task ClickAsync(string selector, int times = 1) => _page.ClickAsync(selector, new ClickOptions { Count = times });

    public Task ReloadsAfterAsync(Func<Task> action) => Task.WhenAll(_page.WaitForNavigationAsync(), action());

    public Task HoverAsync(string selector) => _page.HoverAsync(selector);

    /// <summary>Drags the mouse across an element, between two shares of its width.</summary>
    public async Task DragAsync(string selector, double from, double to)
    {
        await HoverAsync(selector);
        var box = await ValueAsync($"document.querySelector({Quoted(selector)}).getBoundingClientRect().toJSON()");
        decimal At(string edge, string size, double share) =>
            (decimal)(box.GetProperty(edge).GetDouble() + (share * box.GetProperty(size).GetDouble()));
        await _page.Mouse.MoveAsync(At("x", "width", from), At("y", "height", 0.5));
        await _page.Mouse.DownAsync();
        await _page.Mouse.MoveAsync(At("x", "width", to), At("y", "height", 0.5), new MoveOptions { Steps = 4 });
        await _page.Mouse.UpAsync();
    }

    /// <summary>Saves a screenshot in the folder that MYSQLHA_PAGE_SHOTS names, if it is set.</summary>
    public Task ShootAsync(string name, bool whole = false) => SaveAsync(name, new ScreenshotOptions { FullPage = whole });

    /// <summary>Saves a screenshot of the page down to the end of an element, without the elements that a selector matches.</summary>
    public async Task ShootAsync(string name, string downTo, string without)
    {
        const int Margin = 16;
        await DisplayAsync(without, "none");
        var width = await ValueAsync("document.documentElement.clientWidth");
        var bottom = await ValueAsync($"Math.ceil(scrollY + document.querySelector({Quoted(downTo)}).getBoundingClientRect().bottom)");
        await SaveAsync(name, new ScreenshotOptions { Clip = new() { Width = width.GetInt32(), Height = bottom.GetInt32() + Margin } });
        await DisplayAsync(without, "");
    }

    internal static string Quoted(string text) => JsonSerializer.Serialize(text);

    private async Task DisplayAsync(string selector, string display) =>
        _ = await ValueAsync($"document.querySelectorAll({Quoted(selector)}).forEach(e => e.style.display = {Quoted(display)})");

    private async Task SaveAsync(string name, ScreenshotOptions options)
    {
        if (Environment.GetEnvironmentVariable("MYSQLHA_PAGE_SHOTS") is not { Length: > 0 } folder)
        {
            return;
        }

        _ = Directory.CreateDirectory(folder);
        await _page.ScreenshotAsync(Path.Combine(folder, $"{name}.png"), options);
    }
}
