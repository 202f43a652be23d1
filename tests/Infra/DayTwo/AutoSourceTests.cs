using MySqlHa.Infra.Survey;
using MySqlHa.Machines.Engine;
using MySqlHa.Tests.Infra.DayTwo.Model;
using MySqlHa.Tests.Infra.Stacks;
using Xunit;

namespace MySqlHa.Tests.Infra.DayTwo;

/// <summary>By default only the computer that runs Pulumi reaches ssh and the API. The model enforces the groups' rules.</summary>
[Collection(PulumiCollection.Name)]
public sealed class AutoSourceTests
{
    private const string Office = "198.51.100.7";
    private const string Home = "203.0.113.9";

    private static readonly Dictionary<string, string?> Defaults = new() { ["sshFrom"] = null, ["censusFrom"] = null };

    [Fact]
    public async Task A_stack_without_settings_opens_nothing_to_the_internet()
    {
        var stack = await CreateInOfficeAsync();
        Assert.Equal([(22, $"{Office}/32"), (9631, $"{Office}/32")], stack.Cloud.Ingress);
        Assert.All(stack.Cloud.Of(Types.SecurityGroup), one => Assert.DoesNotContain("ipv6", $"{one.Inputs}", StringComparison.Ordinal));
        Assert.DoesNotContain("whole internet", stack.Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_preview_elsewhere_shows_no_change_and_an_up_there_rolls_a_setting_out()
    {
        var stack = await CreateInOfficeAsync();
        using var address = MoveTo(stack, Home);
        Assert.True(await stack.UpAsync(Defaults, preview: true), stack.Log);
        Assert.Matches(@"Resources: \d+ unchanged \(", stack.Log);

        Assert.True(await stack.CheckedUpAsync(new Dictionary<string, string?>(Defaults) { ["timing"] = "wan" }), stack.Log);
        Assert.Equal([(22, $"{Home}/32"), (9631, $"{Home}/32")], stack.Cloud.Ingress);
    }

    [Fact]
    public async Task A_survey_that_reaches_no_agent_changes_no_machine()
    {
        var stack = await CreateInOfficeAsync();
        var larger = new Dictionary<string, string?>(Defaults) { ["instanceType"] = "m7g.xlarge" };
        using var address = MoveTo(stack, Home);

        Assert.True(await stack.CheckedUpAsync(larger), stack.Log);
        Assert.All(stack.Cloud.Of(Types.Instance), machine => Assert.Equal("m7g.large", machine.Text("instanceType")));

        Assert.True(await stack.CheckedUpAsync(larger), stack.Log);
        Assert.All(stack.Cloud.Of(Types.Instance), machine => Assert.Equal("m7g.xlarge", machine.Text("instanceType")));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    [InlineData("2001:db8::7")]
    [InlineData("0.0.0.0/0")]
    [InlineData("<html>Log in to the guest network</html>")]
    public async Task A_failed_look_up_is_refused_with_the_keys_and_changes_nothing(string? answer)
    {
        var stack = await CreateInOfficeAsync();
        using var address = new AddressService(answer is null ? [] : [answer]);

        Assert.False(await stack.UpAsync(Defaults));
        Assert.Contains("or set sshFrom and censusFrom to a range that includes this computer", stack.Log, StringComparison.Ordinal);
        Assert.Equal(0, stack.Cloud.Operations);

        var ranges = Defaults.ToDictionary(key => key.Key, string? (_) => $"{Office}/32");
        Assert.True(await stack.CheckedUpAsync(ranges), stack.Log);
    }

    [Fact]
    public async Task All_addresses_of_a_gateway_stand_beside_the_given_ranges_and_clients_reach_the_census()
    {
        using var address = new AddressService(Home, Office, "no address");
        Assert.StartsWith("http://127.0.0.1:", Environment.GetEnvironmentVariable(AutoSource.UrlVariable), StringComparison.Ordinal);
        var stack = LivingStack.New();
        var keys = new Dictionary<string, string?>
        {
            ["sshFrom"] = "auto, 198.51.100.0/24", ["censusFrom"] = """["auto"]""", ["clientsFrom"] = $"10.20.9.0/24, {Home}/32",
        };
        Assert.True(await stack.CheckedUpAsync(keys), stack.Log);

        Assert.Equal(["198.51.100.0/24", $"{Home}/32"], RangesOf(22));
        Assert.Equal([$"{Office}/32", $"{Home}/32", "10.20.9.0/24"], RangesOf(9631));

        IEnumerable<string> RangesOf(int port) => stack.Cloud.Ingress.Where(rule => rule.Port == port).Select(rule => rule.Range);
    }

    [Theory]
    [InlineData(false, "10.7.0.0/16")]
    [InlineData(true, "10.7.0.0/16", Stacks.StackRun.JumpHostAddress + "/32")]
    public async Task Without_public_addresses_it_is_the_VPC_with_the_jump_host(bool hasJumpHost, params string[] expected)
    {
        using var unasked = new AddressService();
        var keys = new Dictionary<string, string> { ["subnetIds"] = """["subnet-0000000a", "subnet-0000000b", "subnet-0000000c"]""" };
        if (hasJumpHost)
        {
            keys["jumpHost"] = "me@jump.example.com";
            keys["jumpHostKey"] = "ssh-ed25519 AAAA";
            keys["jumpHostPrivateKey"] = "-----BEGIN OPENSSH PRIVATE KEY-----\nx\n";
        }

        var rules = Json.From((await Stacks.StackRun.OfAsync(keys)).Named("firewall-nodes").Inputs)!["ingress"]!.AsArray();
        var lists = rules.Select(rule => rule!["cidrBlocks"]?.AsArray().Select(range => $"{range}")).Where(list => list?.Any() == true);
        Assert.Equal([expected, expected], lists);
    }

    private static async Task<LivingStack> CreateInOfficeAsync()
    {
        using var address = new AddressService(Office);
        var stack = await LivingStack.CreateAsync(new Dictionary<string, string?> { ["sshFrom"] = "auto", ["censusFrom"] = "auto" });
        stack.Cloud.Caller = Office;
        Assert.True(await stack.CheckedUpAsync(Defaults), stack.Log);
        Assert.Equal(0, stack.Cloud.Operations);
        return stack;
    }

    private static AddressService MoveTo(LivingStack stack, string address)
    {
        stack.Cloud.Caller = address;
        return new AddressService(address);
    }
}
