using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using MySqlHa.Infra;
using MySqlHa.Infra.Census;
using MySqlHa.Machines.Engine;
using MySqlHa.Provisioning;
using MySqlHa.Tests.Infra.DayTwo;
using MySqlHa.Tests.Infra.DayTwo.Model;
using MySqlHa.Tests.Infra.Stacks;
using MySqlHa.Tests.Support;
using Pulumi;
using Pulumi.Testing;
using Pulumi.Utilities;
using Xunit;

namespace MySqlHa.Tests.Infra.Cli;

/// <summary>The program and the component under Pulumi's own engine, against the model of AWS and its machines.</summary>
[Collection(PulumiCollection.Name)]
public sealed class CliStoryTests
{
    private readonly Cloud _cloud = new(CloudState.Empty);

    [Fact(Skip = "needs tools/fetch-conda pulumi", SkipUnless = nameof(Has.PulumiCli), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Full)]
    public async Task The_commands_of_the_README_create_a_cluster_name_its_leader_and_destroy_it()
    {
        await using var pulumi = await StackAsync();
        _cloud.Caller = OwnAddress.Text;
        _ = await pulumi.RunAsync("preview");
        Assert.Empty(_cloud.State.Parts);
        _ = await pulumi.RunAsync("up --yes");
        _ = await pulumi.RunAsync("up --yes --expect-no-changes");

        var leader = _cloud.State.Hosts.Single(host => host.Value.Node == _cloud.State.Cluster!.Leader).Key;
        Assert.Equal(Effects.PublicIp(_cloud.State, leader), await pulumi.RunAsync("stack output leaderIp"));
        Assert.Empty(_cloud.Harm);
        Assert.DoesNotContain("PRIVATE KEY-----", await pulumi.RunAsync("stack export"), StringComparison.Ordinal);
        Assert.Equal([(22, $"{OwnAddress.Text}/32"), (9631, $"{OwnAddress.Text}/32")], _cloud.Ingress);

        _cloud.Caller = "203.0.113.9";
        using var elsewhere = new AddressService(_cloud.Caller);
        Assert.Empty(await pulumi.StepsAsync());
        await PreviewPullRequestAsync(pulumi);
        _ = await pulumi.RunAsync("up --yes");
        Assert.Contains((22, $"{_cloud.Caller}/32"), _cloud.Ingress);

        _cloud.Caller = "198.51.100.7";
        _ = await pulumi.RunAsync("destroy --yes");
        Assert.All(_cloud.State.Parts.Values, part => Assert.Matches("^aws:(s3|secretsmanager)/", part.Type));
    }

    [Fact(Skip = "needs tools/fetch-conda pulumi", SkipUnless = nameof(Has.PulumiCli), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task The_answers_to_pulumi_new_reach_the_stack_of_a_project_with_another_name()
    {
        using var template = new TemporaryDirectory();
        Array.ForEach(Directory.GetFiles(Repository.Root, "Pulumi*.yaml"), file => File.Copy(file, template.File(Path.GetFileName(file))));
        _ = Directory.CreateDirectory(template.File("infra"));
        await using var pulumi = await StackAsync();
        var archive = await pulumi.RunAsync("config get agentArchive");

        const string Answers = "-c sshFrom=203.0.113.7/32 -c instanceType=t4g.medium -c dataGb=20";
        _ = await pulumi.RunAsync($"new --yes --offline --name shop --dir shop {Answers}", template.Path);
        _ = await pulumi.RunAsync("config --cwd shop set agentArchive", archive);
        _ = await pulumi.RunAsync("up --cwd shop --yes");

        Assert.StartsWith("about 99 USD", await pulumi.RunAsync("stack --cwd shop output monthlyCost"), StringComparison.Ordinal);
        var state = await pulumi.RunAsync("stack --cwd shop export --show-secrets");
        string[] effects = ["203.0.113.7/32", "sun:03:00-sun:04:00", @"without-token\W+census"];
        Assert.All(effects, effect => Assert.Matches(effect, state));
    }

    [Fact(Skip = "needs tools/fetch-conda pulumi", SkipUnless = nameof(Has.PulumiCli), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_failed_first_up_leaves_the_key_and_another_key_takes_one_up_and_another_region_is_refused()
    {
        await using var pulumi = await StackAsync();
        _ = await pulumi.RunAsync("config set --path", $"mysqlSettings.{Rules.UnknownSetting}", "1");
        _ = await pulumi.RefusedAsync("up --yes");
        var stored = (await pulumi.StateAsync("--show-secrets"))["login-ssh-key"]["outputs"]!["stdout"]!["plaintext"];
        var pair = JsonSerializer.Deserialize<string>($"{stored}")!.Split("ssh-ed25519");
        _ = await pulumi.RunAsync("config rm mysqlSettings");
        _ = await pulumi.RunAsync("up --yes");

        // The model's machines accept every key text with the same id in it.
        _ = await pulumi.RunAsync("config set --secret sshPrivateKey --", pair[0].Replace("x\n", "xy\n", StringComparison.Ordinal));
        _ = await pulumi.RunAsync("config set --plaintext sshPublicKey", $"ssh-ed25519{pair[1]} again");
        _ = await pulumi.RunAsync("up --yes");
        Assert.Empty(await pulumi.StepsAsync());

        _ = await pulumi.RunAsync("config set --path backup.to none");
        Assert.Contains("an instance profile stays attached", await pulumi.RunAsync("preview"), StringComparison.Ordinal);

        _cloud.HidesResources = true;
        _ = await pulumi.RunAsync("config set aws:region eu-central-2");
        Assert.Contains("was created in eu-central-1", await pulumi.RefusedAsync("preview"), StringComparison.Ordinal);
    }

    [Fact(Skip = "needs tools/fetch-conda pulumi", SkipUnless = nameof(Has.PulumiCli), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_new_security_group_changes_one_firewall_and_a_protected_component_can_be_changed()
    {
        var (hasGroup, protect, change) = (false, true, new Action<MySqlClusterArgs>(_ => { }));
        await using var pulumi = await PulumiCli.StartAsync(Providers(), () => Deployment.RunAsync(() =>
        {
            var args = new MySqlClusterArgs { AgentArchive = ProgramRun.Archive, Nodes = 1 };
            if (hasGroup)
            {
                var vpc = new Pulumi.Aws.Ec2.Vpc("team", new() { CidrBlock = "10.9.0.0/16" });
                var group = new Pulumi.Aws.Ec2.SecurityGroup("application", new() { VpcId = vpc.Id });
                args.ClientsFrom.Add(group.Id.Apply(id => $"sg-{id.Split('-')[1]}"));
            }

            change(args);
            _ = new MySqlCluster("orders", args, new Census(_cloud), new ComponentResourceOptions { Protect = protect });
        }));
        _ = await pulumi.RunAsync("up --yes");

        hasGroup = true;
        Assert.Equal(["create application", "create team", "update orders-firewall-nodes"], await pulumi.StepsAsync());
        change = args => args.Nodes = args.ClientsFrom.Apply(all => all.Length);
        Assert.Contains("nodes: not known", await pulumi.RefusedAsync("preview"), StringComparison.Ordinal);

        change = args => args.Timing = "wan";
        _ = await pulumi.RunAsync("up --yes");
        var state = await pulumi.StateAsync();
        Assert.All(
            ["orders-node1-data", "orders-ring-key", "orders-login-ssh-key"], name => Assert.True((bool?)state[name]["protect"], name));
        Assert.Contains("::application", $"{state["orders-firewall-nodes"]["dependencies"]}", StringComparison.Ordinal);
        Assert.Contains("protected", await pulumi.RefusedAsync("destroy --yes"), StringComparison.Ordinal);

        _cloud.ChangeExternally("the machine stops", now => Effects.Stopped(now, now.Hosts.Keys.Single()));
        Assert.Contains("node1 has no running machine", await pulumi.RunAsync("preview --refresh=false"), StringComparison.Ordinal);
        protect = false;
        _ = await pulumi.RunAsync("up --yes");
        _ = await pulumi.RunAsync("destroy --yes");
        Assert.Empty(_cloud.Of(Types.SecurityGroup));
    }

    [Fact(Skip = "needs tools/fetch-conda pulumi", SkipUnless = nameof(Has.PulumiCli), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_component_uses_only_its_own_provider_and_an_alias_renames_and_moves_it_without_a_change()
    {
        var (name, isMoved) = ("orders", false);
        await using var pulumi = await PulumiCli.StartAsync(Providers(), () => Deployment.RunAsync(() =>
        {
            var team = new ComponentResource("team:index:Team", "team");
            var options = new ComponentResourceOptions { Providers = { new Pulumi.Aws.Provider("own") }, Parent = isMoved ? team : null };
            options.Aliases.Add(new Alias { Name = "orders", NoParent = true });
            _ = new MySqlCluster(name, new MySqlClusterArgs { AgentArchive = ProgramRun.Archive, Nodes = 1 }, new Census(_cloud), options);
        }));
        _ = await pulumi.RunAsync("config set --path pulumi:disable-default-providers[0] aws");
        Assert.DoesNotContain("AWS does not report", await pulumi.RunAsync("up --yes --skip-preview"), StringComparison.Ordinal);

        name = "shop";
        Assert.Empty(await pulumi.StepsAsync());
        isMoved = true;
        Assert.Empty(await pulumi.StepsAsync());
    }

    [Fact(Skip = "needs tools/fetch-conda pulumi", SkipUnless = nameof(Has.PulumiCli), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_timeout_in_a_program_with_the_component_fails_the_update_and_deletes_nothing()
    {
        var timesOut = false;
        await using var pulumi = await PulumiCli.StartAsync(Providers(), () => Deployment.RunAsync(() =>
        {
            var range = timesOut ? Task.FromCanceled<string>(new CancellationToken(canceled: true)) : Task.FromResult("192.0.2.0/24");
            var args = new MySqlClusterArgs { AgentArchive = ProgramRun.Archive, Nodes = 1, SshFrom = { Output.Create(range) } };
            _ = new MySqlCluster("orders", args, new Census(_cloud));
        }));
        _ = await pulumi.RunAsync("up --yes");
        var parts = _cloud.State.Parts;

        timesOut = true;
        _ = await pulumi.RefusedAsync("up --yes --skip-preview");
        Assert.Equal(parts, _cloud.State.Parts);
    }

    /// <summary>What pulumi/actions does in the workflow "preview", for a pull request that lets other clients in.</summary>
    private async Task PreviewPullRequestAsync(PulumiCli pulumi)
    {
        const string OfStack = "--stack organization/dev";
        var parts = _cloud.State.Parts;
        var state = await pulumi.RunAsync("stack export");
        _ = await pulumi.RunAsync("config set --plaintext --path clientsFrom[0] 192.0.2.0/24");

        _ = await pulumi.RunAsync($"stack select {OfStack}");
        var comment = await pulumi.RunAsync($"preview --refresh --exec-kind auto.local {OfStack}");
        var outputs = await pulumi.RunAsync($"stack output --json --show-secrets {OfStack}");

        Assert.Matches("firewall-nodes +update", comment);
        Assert.DoesNotContain("PRIVATE KEY-----", comment, StringComparison.Ordinal);
        Assert.Contains("\"leaderIp\"", outputs, StringComparison.Ordinal);
        Assert.Equal(state, await pulumi.RunAsync("stack export"));
        Assert.Equal(parts, _cloud.State.Parts);
    }

    private Task<PulumiCli> StackAsync() => PulumiCli.OfStackAsync(Providers(), new Census(_cloud), ProgramRun.Archive);

    private ProviderService Providers() =>
        new(LivingStack.Providers(_cloud), new StateFile(path: null), (token, given) => Lookups.Answer(_cloud, token, given));
}
