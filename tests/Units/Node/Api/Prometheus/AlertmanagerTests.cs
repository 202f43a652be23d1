using System.Diagnostics;
using System.Net;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using MySqlHa.Tests.Fixtures.Prometheus;
using MySqlHa.Tests.Fixtures.Telemetry;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Api.Prometheus;

/// <summary>Runs the example configuration in a real Alertmanager, which must deliver to Slack, e-mail and PagerDuty.</summary>
[Trait(Tier.Name, Tier.Full)]
public sealed partial class AlertmanagerTests
{
    private const string Here = "127.0.61.51";

    [Fact(Skip = "needs Alertmanager", SkipUnless = nameof(Has.Alertmanager), SkipType = typeof(Has))]
    public async Task Alerts_are_sent_to_the_chat_and_critical_ones_also_to_on_call()
    {
        var folder = Directory.CreateTempSubdirectory("mysqlha-alertmanager-");
        await using var services = new Receiver($"{Here}:9701");
        await using var mails = new MailServer(new IPEndPoint(IPAddress.Parse(Here), 9702));
        await File.WriteAllTextAsync(Path.Combine(folder.FullName, "alertmanager.yml"), await ExampleAsync(folder.FullName));
        var start = new ProcessStartInfo(Programs.Alertmanager!,
            ["--config.file=alertmanager.yml", $"--web.listen-address={Here}:9703", "--cluster.listen-address=", "--storage.path=data"])
        {
            WorkingDirectory = folder.FullName,
            RedirectStandardError = true,
        };
        using var alertmanager = Process.Start(start)!;
        var said = alertmanager.StandardError.ReadToEndAsync();
        try
        {
            using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false })
            {
                BaseAddress = new Uri($"http://{Here}:9703"),
            };
            await Eventually.HoldsAsync("Alertmanager accepts alerts", async () =>
            {
                Assert.False(alertmanager.HasExited, alertmanager.HasExited ? await said : "");
                return await PostAsync(http, "MysqlhaNoLeader", "critical", "production: no node takes writes")
                    && await PostAsync(http, "MysqlhaPaused", "warning", "staging: failover is <paused> & waits", "staging");
            }, seconds: 60);

            var sent = await services.UntilAsync(
                "the chat receives both alerts and PagerDuty one",
                all => all.Select(r => r.Path).Distinct().Count() >= 2 && all.Count >= 3,
                within: 60);
            var chat = string.Concat(sent.Where(r => r.Path == "/services/slack").Select(r => Encoding.UTF8.GetString(r.Body)));
            Assert.Contains("production: no node takes writes", chat, StringComparison.Ordinal);
            Assert.Contains("staging", chat, StringComparison.Ordinal);
            var page = JsonElement.Parse(sent.First(r => r.Path == "/v2/enqueue").Body);
            Assert.Equal("the-routing-key", page.GetProperty("routing_key").GetString());
            Assert.Equal("production: no node takes writes", page.GetProperty("payload").GetProperty("summary").GetString());
            await Eventually.HoldsAsync(
                "the mail is there", () => mails.Mails.Contains("MysqlhaNoLeader", StringComparison.Ordinal), seconds: 60);
            Assert.Contains("To: databases@example.com", mails.Mails, StringComparison.Ordinal);
            Assert.DoesNotContain("staging", mails.Mails, StringComparison.Ordinal);
        }
        finally
        {
            alertmanager.Kill();
            await alertmanager.WaitForExitAsync();
            folder.Delete(recursive: true);
        }
    }

    /// <summary>Returns the example from docs, with this test's services in place of the real ones.</summary>
    private static async Task<string> ExampleAsync(string folder)
    {
        await File.WriteAllTextAsync(Path.Combine(folder, "slack-url"), $"http://{Here}:9701/services/slack");
        await File.WriteAllTextAsync(Path.Combine(folder, "pagerduty-key"), "the-routing-key");
        var example = (await File.ReadAllTextAsync(Path.Combine(AlertRules.Folder, "alertmanager.yml")))
            .Replace("/etc/alertmanager/", folder + "/", StringComparison.Ordinal)
            .Replace("smarthost: mail.example.com:587", $"smarthost: {Here}:9702\n        require_tls: false", StringComparison.Ordinal)
            .Replace("group_wait: 5s", "group_wait: 1s", StringComparison.Ordinal);
        return $"global: {{ pagerduty_url: 'http://{Here}:9701/v2/enqueue' }}\n" + Password().Replace(example, "");
    }

    private static async Task<bool> PostAsync(HttpClient http, string alert, string severity, string summary, string cluster = "production")
    {
        try
        {
            object[] alerts =
            [
                new
                {
                    labels = new Dictionary<string, string> { ["alertname"] = alert, ["severity"] = severity, ["cluster"] = cluster },
                    annotations = new Dictionary<string, string> { ["summary"] = summary },
                },
            ];
            using var answer = await http.PostAsJsonAsync("/api/v2/alerts", alerts);
            return answer.IsSuccessStatusCode;
        }
        catch (HttpRequestException)
        {
            return false; // Alertmanager is not listening yet
        }
    }

    [GeneratedRegex(" *auth_[a-z_]+: .*\n")]
    private static partial Regex Password();
}
