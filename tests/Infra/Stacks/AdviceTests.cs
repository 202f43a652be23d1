using MySqlHa.Infra.Plan;
using MySqlHa.Infra.Survey;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Infra.Stacks;

public sealed class AdviceTests
{
    private static readonly Dictionary<string, string> Ready = new()
    {
        ["alarmsTo"] = "oncall@example.com",
        ["dataGbMax"] = "500",
        ["maintenanceWindow"] = "sun:03:00-sun:04:00",
    };

    [Fact]
    public void A_production_stack_gets_one_warning_with_all_that_it_lacks()
    {
        var warning = Assert.Single(Warnings("shop-prod", []));
        Assert.All(Ready.Keys, key => Assert.Contains($"set {key}", warning, StringComparison.Ordinal));
        Assert.Empty(Warnings("shop-prod", Ready));
        Assert.DoesNotContain(Warnings("dev", []), text => text.Contains("alarmsTo", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("alarmsTo", "none")]
    [InlineData("dataGbMax", "0")]
    [InlineData("maintenanceWindow", "none")]
    [InlineData("withoutToken", "all")]
    [InlineData("sshFrom", "0.0.0.0/0")]
    [InlineData("censusFrom", "0.0.0.0/0")]
    [InlineData("ringFrom", "0.0.0.0/0")]
    [InlineData("clientsFrom", "0.0.0.0/0")]
    [InlineData("backup", """{"to": "none"}""")]
    [InlineData("nodes", "1")]
    [InlineData("protectData", "false")]
    public void Each_lack_is_one_line_that_names_its_key(string key, string value)
    {
        var warning = Assert.Single(Warnings("prod", new(Ready) { [key] = value }));
        Assert.Contains(key, Assert.Single(warning.Split('\n')[1..]), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("standbyOf", "s3://shop/mysql", "standbyKey")]
    [InlineData("restoreFrom", "s3://shop/mysql", "restoreKey")]
    [InlineData("linkFrom", "admin@shop.example.com", "linkPassword")]
    public void A_stack_with_the_data_of_another_server_counts_as_production(string key, string source, string secret)
    {
        var values = new Dictionary<string, string> { [key] = source, [secret] = StandbySource.KeyStart };
        if (key == "linkFrom")
        {
            values["linkCa"] = "unverified";
        }

        var warning = Assert.Single(Warnings("second", values));
        Assert.StartsWith($"the stack second gets its data by {key}, and is not ready", warning, StringComparison.Ordinal);
        Assert.All(Ready.Keys.Append("protectData"), lack => Assert.Contains($"set {lack}", warning, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("aws/backups.md", "restored")]
    [InlineData("aws/standby.md", "standby")]
    [InlineData("start/production.md", "prod")]
    public void The_documented_commands_give_a_closed_and_protected_stack(string page, string stack)
    {
        var commands = Repository.Lines($"docs/{page}")
            .Select(line => line.Trim())
            .SkipWhile(line => line != $"pulumi stack init {stack}")
            .TakeWhile(line => line != "pulumi up")
            .Skip(1);
        var values = new Dictionary<string, string>();
        foreach (var command in commands)
        {
            var (key, value) = command.Split(' ') switch
            {
                ["pulumi", "config", "set", "--secret", var name, "<", "backup.key"] => (name, StandbySource.KeyStart),
                ["pulumi", "config", "set", "--path", "backup.keep", var time] => ("backup", $$"""{"keep": "{{time}}"}"""),
                ["pulumi", "config", "set", var name, var text, ..] => (name, text.Trim('\'')),
                _ => throw new FormatException($"{page}: unknown command '{command}'"),
            };
            values[key] = value;
        }

        Assert.True(values.Remove("aws:region"));
        Assert.Equal("true", values["protectData"]);
        Assert.Empty(Warnings(stack, values));
    }

    [Fact]
    public void An_api_that_always_needs_a_token_lacks_nothing() =>
        Assert.Empty(Warnings("prod", new(Ready) { ["withoutToken"] = "all", ["agent"] = """{"api": {"read": "token"}}""" }));

    [Theory]
    [InlineData("10.9.0.0/16", "0.0.0.0/0", true)]
    [InlineData("172.31.0.0/16", "10.0.0.0/8", true)]
    [InlineData("10.9.0.0/16", "10.0.0.0/8", false)]
    [InlineData("10.20.7.0/24", "0.0.0.0/0", false)]
    [InlineData("192.0.2.0/24", "0.0.0.0/0", false)]
    public void Private_clients_outside_a_new_vpc_need_a_route(string clients, string route, bool warns)
    {
        var routes = new OwnRoutes([Cidr.Parse(route)!.Value], HasEarlierRoute: false);
        Assert.Equal(warns, routes.Warnings(Good.Settings(("clientsFrom", clients))).Any());
        Assert.Empty(routes.Warnings(Good.Settings(("clientsFrom", clients), ("vpcId", FakeTeam.Vpc), ("network", "10.7.64.0/20"))));
    }

    [Theory]
    [InlineData("sunday", "maintenanceWindow 'sunday': it is not a weekly window")]
    [InlineData("sun:04:00-sun:03:00", "choose 30 minutes to 24 hours")]
    public void A_bad_window_is_refused(string window, string error) => Assert.Contains(
        error, Assert.Throws<PlanException>(() => Good.Settings(("maintenanceWindow", window))).Message, StringComparison.Ordinal);

    [Fact]
    public void The_window_reaches_the_agents_only_when_it_is_set_and_restarts_no_mysqld()
    {
        var without = Good.Plan();
        var plan = Good.Plan(("maintenanceWindow", "Sun:03:00-Sun:04:00"));
        Assert.Equal(["maintenance-window: sun:03:00-sun:04:00"], Lines(plan).Except(Lines(without)));
        Assert.Empty(Lines(without).Except(Lines(plan)));
        Assert.Equal(AgentYaml.MysqldPart(without.Settings), AgentYaml.MysqldPart(plan.Settings));

        static string[] Lines(ClusterPlan plan) => AgentYaml.Render(plan, plan.Nodes[0]).Split('\n');
    }

    private static IEnumerable<string> Warnings(string stack, Dictionary<string, string> values) =>
        Advice.For(ClusterPlan.Of(ExistingVolumes.WithDefaults(SettingsReader.Read(stack, Good.Region, values), [])));
}
