using System.Globalization;
using System.Reflection;
using System.Text.RegularExpressions;
using MySqlHa.ApiClient;
using MySqlHa.Configuration;
using MySqlHa.Infra.Plan;
using MySqlHa.Model;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Contracts.Documents;

/// <summary>The generator's sources are complete, and the rest of the reference matches the code.</summary>
public sealed partial class ReferenceTests
{
    private static readonly Reference ConfigurationPage = Reference.Of("docs/reference/configuration.md");
    private static readonly Reference FilesPage = Reference.Of("docs/reference/files.md");

    [Fact]
    public void Each_exit_code_has_a_meaning() => Assert.Equal(
        typeof(ExitCodes).GetFields(BindingFlags.Public | BindingFlags.Static).Select(f => f.GetValue(null)).OfType<int>(),
        ExitCodes.Meanings.Select(m => m.Code));

    [Fact]
    public void Keys_of_the_configuration()
    {
        Assert.Contains(ConfigurationTable.Keys, k => k.Key == "webhooks[].url");
        Assert.Contains(ConfigurationTable.Keys, k => k.Key == "ports.ring" && k.Allowed.Contains("65535", StringComparison.Ordinal));
        Assert.Equal(ConfigurationKeys.All.Select(k => k.Path), ConfigurationTable.Keys.Select(k => k.Key));
        Repository.None(ConfigurationKeys.All.Select(ConfigurationTable.CheckDefault).OfType<string>());
    }

    /// <summary>Compares the ports with the documented defaults of their keys, which the test above verifies.</summary>
    [Fact]
    public void Ports()
    {
        var defaults = ConfigurationKeys.All.ToDictionary(k => $"`{k.Path}`", k => k.Default.Trim('`'));
        string[] keys =
        [
            "`ports.ring`", "`ports.http`", "`ports.mysql`", "`proxy.read-write`", "`proxy.read-only`", "`proxy.sessions`",
            "`proxy.binlog`",
        ];
        Repository.None(ConfigurationPage.Diff(
            "Ports",
            keys.Select(k => Reference.Row(defaults[k], k, "tcp", "WHO CONNECTS")),
            row => string.Join(' ', Reference.Cells(row).Take(2))));
    }

    [Fact]
    public void Ports_that_the_stack_opens()
    {
        var settings = SettingsReader.Read("dev", "eu-central-1", new Dictionary<string, string>());
        var rows = Reference.Of("docs/operation/security.md").Rows("What the stack opens")
            .SelectMany(r => Number().Matches(Reference.Cells(r)[0]))
            .Select(m => int.Parse(m.Value, CultureInfo.InvariantCulture)).Order();
        Assert.Equal(Openings.Of(settings).Select(o => o.Port).Distinct().Order(), rows);
    }

    [Theory]
    [InlineData("group", "`production`", "it is not as with")]
    [InlineData("proxy.max-lag", "`11s`", "it is not as with")]
    [InlineData("hooks.timeout", "`29s`", "it is not as with")]
    [InlineData("voters", "`4`", "3, 5 or 7")]
    [InlineData("name", "required", "is not required")]
    [InlineData("data", "", "has no default")]
    public void A_wrong_default_is_found(string key, string stated, string why) =>
        Assert.Contains(why, ConfigurationTable.CheckDefault(new ConfigurationKey(key, stated, "")));

    [Fact]
    public void Mysqld_settings_owned_by_the_agent()
    {
        var named = Code().Matches(string.Join('\n', ConfigurationPage.Rows("Settings of mysqld")))
            .Select(m => m.Groups[1].Value).ToList();
        Assert.True(named.Count > 10);
        Repository.None(named.Where(n => !ConfigurationTable.IsRefused(n)).Select(n => $"settings: {n} is not refused"));
        Assert.False(ConfigurationTable.IsRefused("max_connections"));
    }

    [Fact]
    public void Each_event_is_described_with_the_scope_that_it_is_published_in()
    {
        var sources = string.Join('\n', Repository.Sources.Where(f => f.StartsWith("agent/Decisions/Core/", StringComparison.Ordinal))
            .SelectMany(Repository.Lines));
        var agreed = Agreed().Matches(sources).SelectMany(m => EventField().Matches(m.Groups[1].Value)).Select(m => m.Groups[1].Value)
            .Select(field => $"{typeof(EventCodes).GetField(field)!.GetValue(null)}").ToHashSet();
        Assert.Contains("epoch-opened", agreed);
        Assert.All(EventCodes.Descriptions, e => Assert.Equal(agreed.Contains(e.Code) ? EventScope.Cluster : EventScope.Node, e.Scope));
    }

    [Fact]
    public void The_generator_sees_every_metric()
    {
        var inSources = Repository.Sources.Where(f => f.StartsWith("agent/Node/Api/", StringComparison.Ordinal))
            .SelectMany(Repository.Lines)
            .SelectMany(l => MetricName().Matches(l)).Select(m => m.Groups[1].Value).ToHashSet();
        Assert.Empty(inSources.Where(n => !n.EndsWith('_')).Except(MetricList.Read().Select(m => m.Name)));
    }

    /// <summary>Covers the agent, its package, ./sandbox and the tools. Variables passed to hooks are in docs/operation/hooks.md.</summary>
    [Fact]
    public void Environment_variables()
    {
        string[] places = ["agent/", "infra/Packaging/Debian/", "sandbox", "tools/"];
        var used = Repository.Tracked.Where(f => places.Any(p => f.StartsWith(p, StringComparison.Ordinal)))
            .Where(f => !f.StartsWith("agent/Node/Notifications/Hooks/", StringComparison.Ordinal))
            .SelectMany(Repository.Lines).SelectMany(l => Variable().Matches(l)).Select(m => m.Value).ToHashSet();
        Assert.Contains("MYSQLHA_ADDRESS", used);
        Repository.None(FilesPage.Diff(
            "Environment", used.Order(StringComparer.Ordinal).Select(v => Reference.Row($"`{v}`", "WHAT IT IS FOR")), First));
    }

    [Fact]
    public void Documented_data_files_appear_in_the_agents_source()
    {
        var sources = Repository.Sources.Where(f => f.StartsWith("agent/", StringComparison.Ordinal)).SelectMany(Repository.Lines);
        var source = string.Join('\n', sources);
        var named = FilesPage.Rows("Files below data").SelectMany(r => Code().Matches(Reference.Cells(r)[0]))
            .Select(m => m.Groups[1].Value).ToList();
        Assert.True(named.Count > 10);
        Repository.None(named.Where(n => !source.Contains($"\"{n.TrimEnd('/').Split('/')[^1]}\"", StringComparison.Ordinal))
            .Select(n => $"docs/reference/files.md, 'Files below data': the agent names no file {n}"));
    }

    [Fact]
    public void A_missing_extra_or_duplicate_row_is_reported_with_the_fix()
    {
        var table = new Reference(
            "x.md",
            ["# A", "## Keys", "| key | |", "| --- | --- |", "| `a` | one |", "| `b` | two |", "| `b` | three |", "## B", "| `c` | |"]);
        string[] expected = [Reference.Row("`a`", "one"), Reference.Row("`d`", "one|two")];
        Assert.Equal(
            [
                @"x.md, 'Keys': add this row: | `d` | one\|two |",
                "x.md, 'Keys': remove this row: | `b` | two |",
                "x.md, 'Keys': remove this row: | `b` | three |",
                "x.md, 'Keys': duplicate row: `b`",
            ],
            table.Diff("Keys", expected, First));
        Assert.Contains("x.md, 'Keys': remove this row: | `a` | one |", table.Diff("Keys", [Reference.Row("`a`", "ONE")]));
    }

    private static string First(string row) => Reference.Cells(row)[0];

    [GeneratedRegex("`([^`]+)`")]
    private static partial Regex Code();

    [GeneratedRegex("[0-9]+")]
    private static partial Regex Number();

    [GeneratedRegex(@"\bAgreed\(\s*([^,]*)")]
    private static partial Regex Agreed();

    [GeneratedRegex(@"EventCodes\.(\w+)")]
    private static partial Regex EventField();

    [GeneratedRegex("\"(mysqlha_[a-z_]+|process_[a-z_]+)\"")]
    private static partial Regex MetricName();

    [GeneratedRegex(@"\b(MYSQLHA_[A-Z_]*[A-Z]|MYSQLD|OTEL_[A-Z_]+|JOURNAL_STREAM)\b(?!_)")]
    private static partial Regex Variable();
}
