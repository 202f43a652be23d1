using System.CommandLine;
using System.Text.Json.Nodes;
using Xunit;

namespace MySqlHa.Tests.Contracts.Released;

/// <summary>Tests which interface changes the comparison accepts and rejects, one change at a time.</summary>
public sealed class FactsTests
{
    private static readonly Func<string, IEnumerable<string>> Http = json => Facts.Shape("GET /census", JsonNode.Parse(json));

    [Fact]
    public void More_commands_options_properties_and_metrics_pass()
    {
        Assert.Empty(Lost(Line(new Option<string>("--to")), Line(new Option<string>("--to", "-t"), new Option<bool>("--now"))));
        Assert.Empty(Lost(Http("""{"a":[{"b":1}]}"""), Http("""{"a":[{"b":2,"c":null},{"b":3}],"d":"x"}""")));
        Assert.Empty(Lost(["m = gauge"], ["m = gauge", "m, label zone = there", "n = counter"]));
    }

    [Fact]
    public void An_option_that_is_renamed_takes_a_value_or_becomes_required_is_detected()
    {
        var then = Line(new Option<bool>("--now"));
        Assert.Equal(["x --now = a switch is gone"], Lost(then, Line(new Option<bool>("--at-once"))));
        Assert.Equal(["x --now = a switch is 'one value' now"], Lost(then, Line(new Option<string>("--now"))));
        var needed = new Option<string>("--why") { Required = true };
        Assert.Equal(["x, needed = nothing is '--why' now"], Lost(then, Line(new Option<bool>("--now"), needed)));
        Assert.Equal(["x --for, without it = 5s is '9s' now"], Lost(Line(Default("5s")), Line(Default("9s"))));
    }

    [Fact]
    public void A_removed_property_or_a_changed_type_or_keyword_is_detected()
    {
        var then = Http("""{"role":"leader","lag":1.5}""");
        Assert.Equal(["GET /census .lag = number is gone"], Lost(then, Http("""{"role":"leader","delay":1.5}""")));
        Assert.Equal(["GET /census .lag = number is 'string' now"], Lost(then, Http("""{"role":"leader","lag":"1.5 s"}""")));
        Assert.Equal(["""GET /census .role = "leader" is '"primary"' now"""], Lost(then, Http("""{"role":"primary","lag":2}""")));
    }

    [Fact]
    public void A_new_required_property_fails_in_a_request_and_passes_in_a_response()
    {
        const string schema = """{"type":"object","properties":{"a":{"type":"integer"}},"required":["a"]}""";
        var more = schema.Replace("""["a"]""", """["a","b"]""", StringComparison.Ordinal);
        Assert.Empty(Lost(OpenApi("responses", schema), OpenApi("responses", more)));
        Assert.Equal(
            ["""requestBody.schema.required = ["a"] is '["a","b"]' now"""],
            Lost(OpenApi("requestBody", schema), OpenApi("requestBody", more)));
    }

    [Fact]
    public void A_changed_resource_name_parent_or_exit_code_is_detected()
    {
        string[] then = ["3 nodes, aws:ec2/vpc:Vpc network-vpc, below the stack = known", "mysqlha status, exit code = 3"];
        Assert.Equal(2, Lost(then, ["3 nodes, aws:ec2/vpc:Vpc vpc, below the stack = known", "mysqlha status, exit code = 1"]).Count);
        Assert.Single(Lost(then, [then[0].Replace("the stack", "a:b:Network network", StringComparison.Ordinal), then[1]]));
    }

    [Fact]
    public void The_next_release_is_sampled_with_every_key_of_agent_yaml() => Assert.Empty(AgentYamlFacts.Missing());

    private static List<string> Lost(IEnumerable<string> then, IEnumerable<string> now) =>
        [.. Facts.Lost(then, now).Select(l => $"{l.Fact} {l.Wrong}")];

    private static IEnumerable<string> Line(params Option[] options)
    {
        var command = new Command("x");
        options.ToList().ForEach(command.Options.Add);
        return CommandFacts.Of(command, "x", []);
    }

    private static Option<string> Default(string value) => new("--for") { DefaultValueFactory = _ => value };

    private static IEnumerable<string> OpenApi(string of, string schema) =>
        OpenApiFacts.Of(new JsonObject { [of] = new JsonObject { ["schema"] = JsonNode.Parse(schema) } });
}
