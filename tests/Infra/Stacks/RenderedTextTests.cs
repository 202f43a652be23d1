using MySqlHa.Infra.Plan;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Infra.Stacks;

/// <summary>
/// Compares the texts sent to the machines with approved files. UPDATE_APPROVED=1 rewrites these files; review the diff. An embedded file
/// of this repository (a script or another approved text) is replaced by its name.
/// </summary>
public sealed class RenderedTextTests
{
    private static readonly ClusterPlan Plan = Good.Plan(("mysqlSettings", """{"sql_mode": "ANSI_QUOTES", "max_connections": 500}"""));
    private static readonly PlannedNode Node = Plan.Nodes[1];
    private static readonly Release Release = Release.Of(Plan, Node, "0123456789ab");

    public static TheoryData<string> Names => [.. Texts.Keys];

    public static TheoryData<string> Scripts => [.. Texts.Keys.Where(name => name.EndsWith(".sh", StringComparison.Ordinal))];

    private static Dictionary<string, string> Texts => new()
    {
        ["agent.yaml"] = Release.AgentYaml,
        ["mysqlha.service"] = Release.AgentUnit,
        ["mysqlha-guard.service"] = Release.GuardUnit,
        ["mysqlha-fence.service"] = Release.FenceUnit,
        ["user-data.yaml"] = UserData.Render(
            Node, "-----BEGIN OPENSSH PRIVATE KEY-----\nAAAA\n-----END OPENSSH PRIVATE KEY-----\n", "ssh-ed25519 BBBB c\n"),
        ["runner.sh"] = Shell.Runner + "\n",
        ["host-key.sh"] = Steps.NewHostKey(Plan, Node),
        ["reach.sh"] = Steps.Reach(Plan, Node),
        ["prepare.sh"] = Steps.Prepare(Plan, Node, "vol-0abc"),
        ["stage.sh"] = Steps.Stage(Plan, Node, Release),
        ["new-ring-key.sh"] = Steps.NewRingKey(Plan, Release.Version),
        ["current-ring-key.sh"] = Steps.CurrentRingKey(),
        ["put-ring-key.sh"] = Steps.PutRingKey(Node),
        ["current-backup-key.sh"] = Steps.CurrentBackupKey(),
        ["put-backup-key.sh"] = Steps.PutBackupKey(Node),
        ["saved-backup-keys.sh"] = Steps.ListSavedBackupKeys(Node),
        ["restore.sh"] = Steps.Restore(Plan, Plan.Nodes[0], Release.Version, new Restore("s3://shop/mysql", "latest", "a key\nanother")),
        ["first-round.sh"] = Steps.ActivateOnFollower(Plan, Node, Release),
        ["second-round.sh"] = Steps.ActivateOnLeader(Plan, Node, Release),
        ["members.sh"] = Steps.Members(Plan, Release.Version),
        ["newer.sh"] = Steps.Newer(Plan, "ami-0abc"),
        ["client-names.sh"] = Steps.ClientNames(Plan, Node, ["198.51.100.1", "db.elb.example.com"]),
        ["tokens.sh"] = Steps.Tokens(Plan, Node, "mha_0abc"),
        ["stop-older.sh"] = Steps.StopOlder(Plan, Node),
        ["password.sh"] = Steps.ReadPassword(Plan),
    };

    [Theory]
    [MemberData(nameof(Names))]
    public void A_text_matches_its_approved_file(string name)
    {
        var file = Path.Combine(Repository.Root, "tests", "Infra", "Stacks", "Approved", name);
        if (Environment.GetEnvironmentVariable("UPDATE_APPROVED") == "1")
        {
            File.WriteAllText(file, Folded(name));
        }

        Assert.Equal(File.ReadAllText(file), Folded(name));
    }

    [Fact]
    public void Only_a_complete_script_is_replaced_by_its_name()
    {
        var script = Shell.Script("reach");
        Assert.Equal("<Scripts/reach.sh>\n", Fold(script));
        Assert.Equal(script[..^5], Fold(script[..^5]));
    }

    [Theory(Skip = "needs Linux", SkipUnless = nameof(Has.Linux), SkipType = typeof(Has))]
    [MemberData(nameof(Scripts))]
    public async Task Every_script_has_valid_shell_syntax(string name)
    {
        Assert.Equal((0, ""), await LocalShell.RunAsync("-n", Texts[name]));
    }

    [Fact(Skip = "needs Linux", SkipUnless = nameof(Has.Linux), SkipType = typeof(Has))]
    public async Task Any_value_reaches_a_step_unchanged()
    {
        const string Value = "it's $HOME `id` \\ \"x\"\nEND";
        var (code, output) = await LocalShell.RunAsync("-s", $"v={Shell.Quoted(Value)}; printf '%s' \"$v\"");
        Assert.Equal((0, Value), (code, output));
    }

    private static string Folded(string name) =>
        Fold(new[] { "agent.yaml", "mysqlha.service", "mysqlha-guard.service", "mysqlha-fence.service" }.Where(other => other != name)
            .Aggregate(Texts[name], (text, other) => text.Replace(Texts[other], $"<{other}>\n", StringComparison.Ordinal)));

    private static string Fold(string text)
    {
        var scripts = Path.Combine(Repository.Root, "infra", "Cluster", "Plan", "Scripts");
        // These scripts are shared with 'mysqlha install' and with the package.
        var shared = Path.Combine(Repository.Root, "agent", "Commands", "Installation", "Scripts", "mysql.sh");
        var fence = Path.Combine(Repository.Root, "infra", "Packaging", "Debian", "fence");
        foreach (var script in Directory.EnumerateFiles(scripts).Order(StringComparer.Ordinal).Append(shared).Append(fence))
        {
            var whole = File.ReadAllText(script);
            var mark = $"<Scripts/{Path.GetFileName(script)}>\n";
            text = text.Replace(whole, mark, StringComparison.Ordinal)
                .Replace(Shell.Quoted(whole)[1..^1], mark, StringComparison.Ordinal);
        }

        return text;
    }
}
