using MySqlHa.Infra.Plan;
using MySqlHa.Tests.Support;
using Pulumi;
using Xunit;

namespace MySqlHa.Tests.Infra.Stacks;

/// <summary>Creating a cluster that follows a running server.</summary>
[Collection(PulumiCollection.Name)]
public sealed class LinkTests
{
    private const string Password = "it's $(a) \"secret\" \\";
    private const string Ca = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----";

    private static readonly (string Key, string Value)[] Config =
        [("linkFrom", "admin@shop.example.com"), ("linkPassword", Password), ("linkCa", "unverified")];

    [Theory]
    [InlineData("linkFrom", "shop.example.com:3306", "linkFrom 'shop.example.com:3306': use USER@HOST")]
    [InlineData("linkFrom", "admin@shop:65536", "linkFrom 'admin@shop:65536': use USER@HOST")]
    [InlineData("linkFrom", "-u@shop", "linkFrom '-u@shop': use USER@HOST")]
    [InlineData("linkFrom", "mysql://admin:secret@shop", "linkFrom (not shown): use USER@HOST")]
    [InlineData("linkFrom", null, "linkPassword is given without linkFrom")]
    [InlineData("linkPassword", null, "linkPassword is missing")]
    [InlineData("linkPassword", "a\nb", "linkPassword has a line break")]
    [InlineData("linkCa", null, "linkCa is missing")]
    [InlineData("linkCa", "bundle.pem", "linkCa has no certificate")]
    [InlineData("restoreFrom", "s3://shop-backups", "linkFrom is given with restoreFrom")]
    public void A_wrong_value_is_refused(string key, string? value, string expected)
    {
        var others = Config.Where(c => c.Key != key);
        var refused = Assert.Throws<PlanException>(() => Good.Plan([.. value is null ? others : others.Append((key, value))]));
        Assert.Contains(refused.Problems, p => p.StartsWith(expected, StringComparison.Ordinal));
    }

    [Fact]
    public void Too_many_certificates_are_refused() =>
        A_wrong_value_is_refused("linkCa", Ca.PadRight(12_001, 'A'), "linkCa has 12001 characters");

    [Fact]
    public void A_login_is_refused_or_kept_with_its_port()
    {
        var (random, accepted) = (new Random(1), 0);
        string[] parts = ["admin@", "shop", "shop", "[::1]", ":3307", ":0", ":", "@", "'", " x", "-", "\nx"];
        for (var round = 0; round < 2000; round++)
        {
            var text = string.Concat(random.GetItems(parts, random.Next(1, 5)));
            var read = new ValueReader(
                new Dictionary<string, string> { ["linkFrom"] = text, ["linkPassword"] = "x", ["linkCa"] = Ca }, new HashSet<string>());
            if (Link.Read(read) is { } link && read.Problems.Count == 0)
            {
                accepted++;
                Assert.Equal(text.EndsWith(":3307", StringComparison.Ordinal) ? text : $"{text}:3306", link.From);
                Assert.Matches(@"\A[^-@\s]\S*@\S+\z", link.From);
            }
        }

        Assert.InRange(accepted, 10, 1000);
    }

    [Fact]
    public async Task The_link_starts_after_the_rollout_and_its_password_stays_secret()
    {
        var run = await StackRun.OfAsync(Config.ToDictionary(a => a.Key, a => a.Value));
        var step = run.Named("link");
        Assert.True(run.Named("node1-members").Position < step.Position);
        Assert.True(await Output.IsSecretAsync(((Pulumi.Command.Remote.CommandArgs)step.Args).Stdin.ToOutput()));
    }

    [Theory(Skip = "needs Linux", SkipUnless = nameof(Has.Linux), SkipType = typeof(Has))]
    [InlineData(4, "echo \"${*:1:6}\"; cat - \"$7\"", 0,
        $"node1: link start admin@shop.example.com:3306 --password-file - --source-ca\n{Password}\n{Ca}\n")]
    [InlineData(4, "echo 'log_bin is off' >&2; return 4", 1, "log_bin is off\nthe link did not start")]
    [InlineData(4, "echo 'there are tables [not-empty]' >&2; return 4", 0, "already has tables")]
    [InlineData(0, "return 9", 0, "already has a link")]
    [InlineData(1, "return 9", 0, "already has a link")]
    [InlineData(3, "return 0", 1, "the state of the link is unknown")]
    public async Task The_step_starts_a_link_only_on_an_empty_cluster_without_one(int status, string start, int code, string expected)
    {
        var plan = Good.Plan([.. Config[..^1], ("linkCa", Ca)]);
        var ran = await RunAsync(
            Steps.Link(plan, plan.Settings.Link!),
            $"AGENT=agent; agent() {{ case $2 in status) return {status};; start) {start};; esac; }}");
        Assert.Contains(expected, ran.Output, StringComparison.Ordinal);
        Assert.Equal(code, ran.Code);
    }

    /// <summary>Runs a step with other definitions of some of its functions.</summary>
    private static Task<(int Code, string Output)> RunAsync(string step, string definitions) =>
        LocalShell.RunAsync("-s", step.Insert(step.LastIndexOf("main </dev/null", StringComparison.Ordinal), $"{definitions}\n"));
}
