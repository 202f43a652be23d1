using System.Text.RegularExpressions;
using MySqlHa.Api;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Fixtures.Prometheus;
using MySqlHa.Tests.Support;
using MySqlHa.Transport;
using Xunit;

namespace MySqlHa.Tests.Units.Api.Prometheus;

/// <summary>Checks the metrics and alert rules with promtool.</summary>
public sealed partial class PromtoolTests
{
    [Fact(Skip = "needs prometheus", SkipUnless = nameof(Has.Prometheus), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Full)]
    public async Task The_metrics_pass_promtool()
    {
        var text = Metrics.Of(SampleCluster.SeenByLeader, TimeSpan.FromSeconds(0.8), TimeSpan.FromSeconds(1));
        var (exit, said) = await RunAsync(["check", "metrics"], text);
        Assert.True(exit == 0 && said.Trim().Length == 0, said);

        (exit, said) = await RunAsync(["check", "metrics"], text.Replace(" histogram", " counter", StringComparison.Ordinal));
        Assert.True(exit != 0, $"promtool accepted invalid metrics: {said}");
    }

    [Fact(Skip = "needs prometheus", SkipUnless = nameof(Has.Prometheus), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Full)]
    public async Task The_alert_rules_pass_their_tests_and_the_example_configuration_is_valid()
    {
        using var folder = new TemporaryDirectory();
        foreach (var name in (string[])["prometheus.yml", "mysqlha-alerts.yml"])
        {
            File.Copy(Path.Combine(AlertRules.Folder, name), folder.File(name));
        }

        await File.WriteAllTextAsync(folder.File("mysqlha.token"), RunningApi.Token);
        await File.WriteAllTextAsync(folder.File("mysqlha-ca.pem"), RingKey.Create("test").AuthorityPem);
        var (exit, said) = await RunAsync(["check", "config", "prometheus.yml"], within: folder.Path);
        Assert.True(exit == 0, said);
        (exit, said) = await RunAsync(["test", "rules", "mysqlha-alerts.test.yml"]);
        Assert.True(exit == 0, said);
    }

    /// <summary>Mutates every alert to fire always, then never. Each alert's tests must fail.</summary>
    [Fact(Skip = "needs prometheus", SkipUnless = nameof(Has.Prometheus), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Nightly)]
    [Trait(Lane.Name, Lane.Alone)]
    public async Task Breaking_any_rule_fails_a_test()
    {
        var folder = Directory.CreateTempSubdirectory("mysqlha-rules-");
        try
        {
            var tests = await File.ReadAllTextAsync(Path.Combine(AlertRules.Folder, "mysqlha-alerts.test.yml"));
            await File.WriteAllTextAsync(Path.Combine(folder.FullName, "tests.yml"), tests);
            foreach (var mutant in new[] { "sum(vector(1)) > 0 or ", "vector(0) > 1 and " })
            {
                var rules = Expression().Replace(AlertRules.Text(), $"${{1}}{mutant}");
                await File.WriteAllTextAsync(Path.Combine(folder.FullName, "mysqlha-alerts.yml"), rules);
                var (exit, said) = await RunAsync(["test", "rules", "tests.yml"], within: folder.FullName);
                Assert.NotEqual(0, exit);
                Assert.All(AlertRules.All, alert => Assert.Contains($"alertname=\\\"{alert.Name}\\\"", said, StringComparison.Ordinal));
            }
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [Fact]
    public void Each_alert_has_a_summary_a_description_and_a_runbook()
    {
        var headings = Repository.Lines("docs/operation/runbook.md")
            .Where(l => l.StartsWith("## ", StringComparison.Ordinal)).Select(l => l[3..]).ToHashSet();
        var tested = File.ReadAllText(Path.Combine(AlertRules.Folder, "mysqlha-alerts.test.yml"));
        Assert.All(AlertRules.All, alert =>
        {
            Assert.Contains(alert.Severity, new[] { "critical", "warning", "info" });
            Assert.NotEmpty(alert.Summary);
            Assert.True(alert.Description.Length > 40, alert.Name);
            Assert.Equal($"docs/operation/runbook.md#{alert.Name.ToLowerInvariant()}", alert.Runbook);
            Assert.Contains(alert.Name, headings);
            Assert.Contains($"- name: '{alert.Name}: ", tested, StringComparison.Ordinal);
        });
    }

    [Fact]
    public void Each_alert_is_in_the_index_of_the_runbooks()
    {
        var index = string.Join('\n', Repository.Lines("docs/operation/runbook.md").Where(line => line.StartsWith('|')));
        Assert.All(AlertRules.All, alert => Assert.Contains($"[{alert.Name}](#", index, StringComparison.Ordinal));
    }

    private static async Task<(int Exit, string Said)> RunAsync(string[] words, string input = "", string? within = null)
    {
        var (exit, output, errors) = await new ProgramCall(Programs.Promtool!, words)
        {
            Folder = within ?? AlertRules.Folder,
            Input = input,
            Within = TimeSpan.FromMinutes(5),
        }.TryAsync();
        return (exit, output + errors);
    }

    // Also matches YAML's folding indicator, which would be invalid after the inserted mutation.
    [GeneratedRegex(@"(expr: )(>-\s+)?")]
    private static partial Regex Expression();
}
