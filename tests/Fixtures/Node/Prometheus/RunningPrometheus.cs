using System.Diagnostics;
using System.Text.Json;
using System.Text.RegularExpressions;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Fixtures.Prometheus;

/// <summary>A real Prometheus in a temporary folder. Scrapes the hosts every second and evaluates the rules from docs.</summary>
internal sealed partial class RunningPrometheus : IAsyncDisposable
{
    public const string Cluster = "sandbox";
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mysqlha-prometheus-");
    private readonly HttpClient _http;
    private readonly Process _process;

    private RunningPrometheus(string address, IEnumerable<string> hosts, string token, string authority)
    {
        File.WriteAllText(Path.Combine(_folder.FullName, "mysqlha.token"), token);
        File.WriteAllText(Path.Combine(_folder.FullName, "mysqlha-ca.pem"), authority);
        _http = new HttpClient(new SocketsHttpHandler { UseProxy = false })
        {
            BaseAddress = new Uri($"http://{address}"),
            Timeout = TimeSpan.FromSeconds(5),
        };
        // The same rules, with every "for" duration shortened to one second.
        File.WriteAllText(Path.Combine(_folder.FullName, "mysqlha-alerts.yml"), ForDuration().Replace(AlertRules.Text(), "for: 1s"));
        var targets = string.Join(", ", hosts.Select(h => $"\"{h}:9631\""));
        var config = File.ReadAllText(Path.Combine(AlertRules.Folder, "prometheus.yml"));
        config = Interval().Replace(config, "_interval: 1s")
            .Replace("cluster: production", $"cluster: {Cluster}", StringComparison.Ordinal);
        File.WriteAllText(Path.Combine(_folder.FullName, "prometheus.yml"), Targets().Replace(config, $"targets: [{targets}]"));
        var start = new ProcessStartInfo(Programs.Prometheus!,
            ["--config.file=prometheus.yml", $"--web.listen-address={address}", "--storage.tsdb.path=data", "--log.level=warn"])
        {
            WorkingDirectory = _folder.FullName,
            RedirectStandardError = true,
        };
        _process = Process.Start(start)!;
        _ = _process.StandardError.ReadToEndAsync();
    }

    public static async Task<RunningPrometheus> StartAsync(
        string address, IEnumerable<string> hosts, string token, string authority, TimeSpan within)
    {
        var one = new RunningPrometheus(address, hosts, token, authority);
        try
        {
            await Eventually.HoldsAsync(
                $"prometheus at {address} is ready", IsReadyAsync, within.TotalSeconds, TimeSpan.FromMilliseconds(100), IsStarting);
            return one;
        }
        catch
        {
            await one.DisposeAsync();
            throw;
        }

        async Task<bool> IsReadyAsync()
        {
            using var ready = await one._http.GetAsync(new Uri("/-/ready", UriKind.Relative));
            return ready.IsSuccessStatusCode;
        }

        bool IsStarting(Exception e) => e is HttpRequestException && !one._process.HasExited;
    }

    /// <summary>Returns an expression's current labels and values. Throws Prometheus' error if the query fails.</summary>
    public async Task<IReadOnlyList<(IReadOnlyDictionary<string, string> Labels, double Value)>> QueryAsync(string expression)
    {
        using var answer = await _http.GetAsync(new Uri($"/api/v1/query?query={Uri.EscapeDataString(expression)}", UriKind.Relative));
        using var json = JsonDocument.Parse(await answer.Content.ReadAsStringAsync());
        return json.RootElement.GetProperty("status").GetString() != "success"
            ? throw new InvalidOperationException($"{expression}: {json.RootElement.GetProperty("error")}")
            :
            [
                .. json.RootElement.GetProperty("data").GetProperty("result").EnumerateArray().Select(r => (
                    (IReadOnlyDictionary<string, string>)r.GetProperty("metric").EnumerateObject()
                        .ToDictionary(l => l.Name, l => l.Value.GetString()!),
                    double.Parse(r.GetProperty("value")[1].GetString()!, System.Globalization.CultureInfo.InvariantCulture))),
            ];
    }

    /// <summary>The names of the firing alerts, from /api/v1/alerts.</summary>
    public async Task<IReadOnlySet<string>> FiringAsync()
    {
        using var json = JsonDocument.Parse(await _http.GetStringAsync(new Uri("/api/v1/alerts", UriKind.Relative)));
        return json.RootElement.GetProperty("data").GetProperty("alerts").EnumerateArray()
            .Where(a => a.GetProperty("state").GetString() == "firing")
            .Select(a => a.GetProperty("labels").GetProperty("alertname").GetString()!).ToHashSet();
    }

    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
        {
            _process.Kill();
            await _process.WaitForExitAsync();
        }

        _process.Dispose();
        _http.Dispose();
        _folder.Delete(recursive: true);
    }

    [GeneratedRegex("for: [0-9]+[smh]")]
    private static partial Regex ForDuration();

    [GeneratedRegex("_interval: [0-9]+s")]
    private static partial Regex Interval();

    [GeneratedRegex(@"targets: \[""10[^\]]*\]")]
    private static partial Regex Targets();
}
