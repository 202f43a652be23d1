using System.Text.RegularExpressions;
using MySqlHa.Configuration;
using MySqlHa.Infra.Plan;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Cli;
using MySqlHa.Tests.Infra.Stacks;
using Xunit;

namespace MySqlHa.Tests.Contracts.StackAndAgent;

/// <summary>The stack and the agent share no code; these tests check that they are compatible.</summary>
[Collection(CommandLineRun.Collection)]
public sealed partial class AgentContractTests
{
    internal static readonly Dictionary<string, IReadOnlyList<string>> NoFlags = [];

    [Theory]
    [InlineData("nodes", "3")]
    [InlineData("nodes", "4")]
    [InlineData("nodes", "9")]
    [InlineData("timing", "wan")]
    [InlineData("durability", "power")]
    [InlineData("group", "orders-2")]
    [InlineData("clientUser", "app_7")]
    [InlineData("mysqlSettings", """{"sql_mode": "a \"b\" \\ c: # d", "max_connections": 500, "performance_schema": true}""")]
    [InlineData("mysqlSettings", """{"sql_mode": "", "ft_stopword_file": "a\u2028b\u2029c\ufeff", "time_zone": "+02:00"}""")]
    public void The_agent_reads_the_rendered_configuration_as_planned(string key, string value)
    {
        var plan = Good.Plan((key, value));
        foreach (var node in plan.Nodes)
        {
            var options = AgentOptionsFile.Read(Release.Of(plan, node, "v").AgentYaml, "agent.yaml", NoFlags);
            Assert.Equal(plan.Settings.Group, options.Group);
            Assert.Equal(node.Name, options.Name);
            Assert.Equal(node.PrivateIp, options.Listen);
            Assert.Equal(plan.Nodes.Take(3).Where(n => n != node).Select(n => n.PrivateIp), options.Peers.Select(p => p.Host));
            Assert.Equal(plan.Voters, options.Voters);
            Assert.Equal((Ports.Ring, Ports.Http, Ports.Mysql), (options.Ports.Ring, options.Ports.Http, options.Ports.Mysql));
            Assert.Equal((Paths.Data, Paths.RingKey, "/usr/sbin/mysqld"), (options.Data, options.RingKeyPath, options.Mysqld));
            Assert.Equal(plan.Settings.ClientUser, options.ClientUser);
            Assert.Equal(plan.Settings.MysqlSettings, options.Settings);
            Assert.Equal(GuardOwner.Service, options.Guard);
            Assert.Equal(plan.Settings.Durability, options.Durability.ToString().ToLowerInvariant());
            Assert.Equal($"{Paths.Data}/client.cnf", options.ClientFile);
        }
    }

    [Fact]
    public void One_flush_reaches_the_agents_only_when_it_is_on_and_restarts_no_mysqld()
    {
        var unset = First(Good.Plan());
        var enabled = First(Good.Plan(("oneFlush", "true")));

        Assert.Equal(unset, First(Good.Plan(("oneFlush", "false"))));
        Assert.DoesNotContain("one-flush", unset.AgentYaml, StringComparison.Ordinal);
        Assert.True(AgentOptionsFile.Read(enabled.AgentYaml, "agent.yaml", NoFlags).OneFlush);
        Assert.NotEqual(unset.Id, enabled.Id);
        Assert.Equal(unset.MysqldId, enabled.MysqldId);

        static Release First(ClusterPlan plan) => Release.Of(plan, plan.Nodes[0], "v");
    }

    [Fact]
    public void The_audit_reaches_every_agent_and_restarts_no_server()
    {
        const string Audit = """{"audit": {"tables": ["shop.customers"], "keep": "90d"}}""";
        var backup = ("backup", """{"to": "s3://shop-backups/mysql"}""");
        var profile = ("instanceProfile", "mysql");
        var (off, on) = (Good.Plan(backup, profile), Good.Plan(backup, profile, ("agent", Audit)));
        foreach (var (before, node) in off.Nodes.Zip(on.Nodes))
        {
            var release = Release.Of(on, node, "v");
            var audit = AgentOptionsFile.Read(release.AgentYaml, "agent.yaml", NoFlags).Audit!;
            Assert.Equal(("shop.customers", 90), ($"{Assert.Single(audit.Tables)}", audit.Keep.Days));
            Assert.Equal(Release.Of(off, before, "v").MysqldId, release.MysqldId);
        }

        var refusal = Assert.Throws<PlanException>(() => Good.Plan(("backup", """{"to": "none"}"""), ("agent", Audit)));
        Assert.StartsWith("agent.audit needs backups", Assert.Single(refusal.Problems), StringComparison.Ordinal);
    }

    [Fact]
    public void The_agent_reads_passed_through_settings_and_per_node_tags()
    {
        var plan = Good.Plan(
            ("agent",
                """
                {"log-level": "debug", "api": {"read": "token", "tls": "required", "tokens": ["a read sha256:HASH"]},
                 "proxy": {"threads": 2, "max-lag": "3s", "close-lag": "30s", "lost-lock": "session"},
                 "hooks": {"directory": "/etc/mysqlha/hooks"},
                 "webhooks": [{"url": "https://chat.example/ä?a=\"b\"", "events": ["epoch-opened"]}]}
                """.Replace("HASH", new string('a', 64), StringComparison.Ordinal)),
            ("maintenanceWindow", "sat:23:30-sun:00:30"),
            ("tags", """{"node2": {"nofailover": true, "priority": 7}}"""));
        var options = plan.Nodes.Select(n => AgentOptionsFile.Read(Release.Of(plan, n, "v").AgentYaml, "agent.yaml", NoFlags)).ToList();
        Assert.Equal($"a read sha256:{new string('a', 64)}\n", plan.Settings.Tokens);
        _ = MySqlHa.Api.TokenFile.Parse(plan.Settings.Tokens);
        foreach (var (node, of) in plan.Nodes.Zip(options))
        {
            Assert.Equal(node.Name == "node2" ? new NodeTags(true, 7, false, false, false) : NodeTags.None, of.Tags);
            Assert.Equal((2, TimeSpan.FromSeconds(3), 6446), (of.Proxy!.Threads, of.Proxy.MaxLag, of.Proxy.ReadWrite));
            Assert.True(of.Proxy.LostLockSparesJob);
            Assert.Equal(Microsoft.Extensions.Logging.LogLevel.Debug, of.LogLevel);
            Assert.Equal((true, true, Paths.Tokens), (of.Api.ReadNeedsToken, of.Api.TlsRequired, of.Api.Tokens));
            Assert.Equal("sat:23:30-sun:00:30", $"{of.MaintenanceWindow}");
            Assert.Equal("/etc/mysqlha/hooks", of.Hooks!.Directory);
            Assert.Equal("https://chat.example/%C3%A4?a=%22b%22", Assert.Single(of.Webhooks).Url.AbsoluteUri);
        }
    }

    [Fact]
    public async Task The_commands_that_the_steps_use_exist_in_the_agent()
    {
        var scripts = Directory.GetFiles(Path.Combine(Support.Repository.Root, "infra", "Cluster", "Plan", "Scripts"))
            .Select(File.ReadAllText).Append(MySqlHa.Packaging.DebianFiles.Text("hand-over"));
        var calls = scripts.SelectMany(script => StackCall().Matches(script)).ToList();
        var commands = CommandLineRun.Root.Subcommands.Single(command => command.Name == "stack").Subcommands;
        Assert.NotEmpty(calls);
        foreach (var call in calls)
        {
            var options = Assert.Single(commands, command => command.Name == call.Groups[1].Value).Options.Select(option => option.Name);
            Assert.All(call.Groups[2].Captures, option => Assert.Contains(option.Value, options));
        }

        var key = await CommandLineRun.OfAsync(Steps.NewRingKey(Good.Plan(), "v").Split(' ')[1..]);
        key.Expect(0);
        Assert.StartsWith("production-", MySqlHa.Transport.RingKey.Parse(key.Output).NameAndRevision, StringComparison.Ordinal);
    }

    [GeneratedRegex(@"(?m)(?:^ +|\{ |/mysqlha )stack ([a-z-]+)(?:.*?(--[a-z-]+))*")]
    private static partial Regex StackCall();
}
