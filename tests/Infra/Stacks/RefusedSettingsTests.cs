using MySqlHa.Infra.Plan;
using Xunit;

namespace MySqlHa.Tests.Infra.Stacks;

public sealed class RefusedSettingsTests
{
    [Theory]
    [InlineData("group", "Prod!", "group 'Prod!': use 1 to 32 lower-case letters, digits and '-', a letter first")]
    [InlineData("nodes", "2", "nodes '2': use 1, or a whole number from 3 to 9")]
    [InlineData("nodes", "10", "nodes '10': use 1, or a whole number from 3 to 9")]
    [InlineData("nodes", "three", "nodes 'three': use 1, or a whole number from 3 to 9")]
    [InlineData("network", "8.8.0.0/16", "network '8.8.0.0/16': use a private IPv4 network like 10.20.0.0/16, /16 to /22")]
    [InlineData("network", "10.0.0.0/24", "network '10.0.0.0/24': use a private")]
    [InlineData("network", "10.0.0.0/8", "network '10.0.0.0/8': use a private")]
    [InlineData("network", "10.0.0.1/16", "network '10.0.0.1/16': use a private")]
    [InlineData("network", "172.32.0.0/16", "network '172.32.0.0/16': use a private")]
    [InlineData("network", "fd00::/16", "network 'fd00::/16': use a private")]
    [InlineData("network", "ten", "network 'ten': use a private")]
    [InlineData("zones", """["eu-central-1a","eu-central-1b"]""", "zones [eu-central-1a, eu-central-1b]: list at least three different")]
    [InlineData("zones", """["eu-central-1a","eu-central-1b","eu-west-1c"]""", "zones 'eu-west-1c': use zones of eu-central-1, the value")]
    [InlineData("zones", "eu-central-1a", "zones 'eu-central-1a': use a list of zones")]
    [InlineData("architecture", "amd64", "architecture 'amd64': use arm64 or x64")]
    [InlineData("instanceType", "m7i.large", "instanceType 'm7i.large': it is x64, and architecture is arm64: use an arm64 type")]
    [InlineData("instanceType", "large", "instanceType 'large': use an EC2 instance type like m7g.large")]
    [InlineData("rootGb", "4", "rootGb '4': use a whole number from 8 to 1024")]
    [InlineData("dataGb", "100000", "dataGb '100000': use a whole number from 10 to 16384")]
    [InlineData("sshFrom", "[]", "sshFrom []: the stack itself needs this access: add auto, or a range")]
    [InlineData("clientsFrom", """["auto"]""", "clientsFrom 'auto': use a list of IPv4 ranges, like")]
    [InlineData("censusFrom", "[]", "censusFrom []: the stack itself needs this access: add auto, or a range")]
    [InlineData("clientsFrom", """["10.0.0.1/8"]""", "clientsFrom '10.0.0.1/8': use a list of IPv4 ranges")]
    [InlineData("loadBalancer", "true", "loadBalancer 'true': use none, internal or internet-facing")]
    [InlineData("loadBalancer", "internal", "loadBalancer 'internal': no client could reach it: add at least one range to clientsFrom")]
    [InlineData("agent", "all", "agent (not shown): use a mapping of keys of agent.yaml to their values")]
    [InlineData("agent", """{"group": "x"}""", "agent.group is not supported: use hooks, log-level, proxy (max-connections, threads,")]
    [InlineData("agent", """{"proxy": {"read-write": 1}}""", "agent.proxy.read-write is not supported: use hooks, log-level,")]
    [InlineData("agent", """{"api": {"key": "x"}}""", "agent.api.key is not supported: use hooks, log-level,")]
    [InlineData("agent", """{"api": {"tokens": ["mha_1"]}}""", "agent.api.tokens is invalid: use a list of the lines that 'mysqlha")]
    [InlineData("agent", """{"api": {"read": "tokens"}}""", "agent.api.read is invalid: use open or token")]
    [InlineData("agent", """{"proxy": false}""", "agent.proxy is not supported: use hooks, log-level,")]
    [InlineData("tags", "[]", "tags '[]': use a mapping of nodes to their tags, like")]
    [InlineData("tags", """{"node4": {"noload": true}}""", "tags.node4 is not a node: use node1 to node3")]
    [InlineData("tags", """{"node1": 3}""", "tags.node1 '3': use a mapping of tags, like")]
    [InlineData("tags", """{"node1": {"nofail": true}}""", "tags.node1.nofail is not a tag: use nofailover, nosync, clonefrom, noload or")]
    [InlineData("tags", """{"node1": {"priority": 1001}}""", "tags.node1.priority '1001': use a whole number from 0 to 1000")]
    [InlineData("tags", """{"node1": {"noload": "yes"}}""", "tags.node1.noload '\"yes\"': use true or false")]
    [InlineData("ringFrom", "everywhere", "ringFrom 'everywhere': use a list of IPv4 ranges")]
    [InlineData("sshPublicKey", "ecdsa-sha2-nistp256 AAAA", "sshPublicKey 'ecdsa-sha2-nistp256 AAAA': use one line that begins with")]
    [InlineData(
        "sshPublicKey",
        "ssh-ed25519 AAAA me",
        "sshPublicKey given without the other half: remove it, or run `pulumi config set --secret sshPrivateKey`")]
    [InlineData(
        "sshPrivateKey",
        "x",
        "sshPrivateKey given without the other half: remove it, or run `pulumi config set sshPublicKey`")]
    [InlineData("timing", "slow", "timing 'slow': use fast, lan, balanced or wan")]
    [InlineData("durability", "none", "durability 'none': use commit or power")]
    [InlineData("mysqlSettings", "max_connections=5", "mysqlSettings 'max_connections=5': use a mapping of mysqld settings")]
    [InlineData("mysqlSettings", """{"server_id": 7}""", "mysqlSettings.server_id can be set only by the agent")]
    [InlineData("mysqlSettings", """{"loose-sync-binlog": 0}""", "mysqlSettings.loose-sync-binlog can be set only by the agent")]
    [InlineData("mysqlSettings", """{"innodb_flush_method": "nosync"}""", "mysqlSettings.innodb_flush_method 'nosync' skips disk syncs")]
    [InlineData("mysqlSettings", """{"innodb-flush-method": 2}""", "mysqlSettings.innodb-flush-method '2' skips disk syncs")]
    [InlineData("mysqlSettings", """{"a b": 0}""", "mysqlSettings.a b is not a setting name")]
    [InlineData("mysqlSettings", """{"sql_mode": "a\nport = 1"}""", "mysqlSettings.sql_mode '\"a\\nport = 1\"': use one line of text")]
    [InlineData("mysqlSettings", """{"sql_mode": "a", "sql-mode": "b"}""", "mysqlSettings.sql-mode is set twice")]
    [InlineData("clientUser", "root", "clientUser 'root': use letters, digits and _, at most 32")]
    [InlineData("clientUser", "mysqlha_agent", "clientUser 'mysqlha_agent': use letters, digits")]
    [InlineData("ubuntu", "25.10", "ubuntu '25.10': use a release with long-term support")]
    [InlineData("ubuntu", "24.04", "ubuntu '24.04': its archive has MySQL 8.0 only, and 8.4 is needed: use 26.04 or later")]
    [InlineData("image", "ubuntu", "image 'ubuntu': use the id of an image")]
    [InlineData("loginUser", "a b", "loginUser 'a b': use a user of the image")]
    [InlineData("protectData", "yes", "protectData 'yes': use true or false")]
    [InlineData("agentArchive", "agent.zip", "agentArchive 'agent.zip': use the path of a .deb or .tar.gz")]
    [InlineData("owner", "old", "owner 'old': use the full name of a stack, ORGANIZATION/PROJECT/STACK")]
    [InlineData("waitSeconds", "0", "waitSeconds '0': use a whole number from 30 to 3600")]
    [InlineData("node", "3", "node: there is no such key; use one of group, nodes, zones")]
    public void An_invalid_value_is_reported_with_the_allowed_values(string key, string value, string problem)
    {
        var problems = Assert.Throws<PlanException>(() => Good.Settings((key, value))).Problems;
        Assert.Contains(problems, p => p.StartsWith(problem, StringComparison.Ordinal));
        Assert.All(problems, p => Assert.DoesNotContain('\n', p));
    }

    [Fact]
    public void All_problems_are_reported_together()
    {
        var values = new Dictionary<string, string>
        {
            ["group"] = "Prod!", ["nodes"] = "2", ["timing"] = "slow", ["zones"] = """["a","a"]""",
        };
        var wrong = Assert.Throws<PlanException>(() => SettingsReader.Read("dev", null, values));
        Assert.Equal(
            ["aws:region is missing", "group 'Prod!'", "nodes '2'", "timing 'slow'", "zones 'a' 2 times", "zones [a, a]"],
            wrong.Problems.Select(p => p.Split(": ")[0]).Order(StringComparer.Ordinal));
        Assert.StartsWith("The configuration cannot be used (6 to fix):\n  ", wrong.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_region_must_be_well_formed() =>
        Assert.Contains(
            "aws:region 'Frankfurt': use a region like eu-central-1",
            Assert.Throws<PlanException>(() => SettingsReader.Read("dev", "Frankfurt", new Dictionary<string, string>())).Problems);

    [Fact]
    public void A_network_with_fewer_subnets_than_zones_is_a_problem()
    {
        var zones = """["eu-central-1a","eu-central-1b","eu-central-1c","eu-central-1d","eu-central-1e"]""";
        var wrong = Assert.Throws<PlanException>(() => Good.Settings(("network", "10.0.0.0/22"), ("zones", zones)));
        Assert.Equal(["network '10.0.0.0/22': it has 4 subnets of /24, and 5 zones need one each: use a larger network"], wrong.Problems);
    }

    [Fact]
    public void An_invalid_private_key_is_refused_and_not_shown()
    {
        var wrong = Assert.Throws<PlanException>(
            () => Good.Settings(("sshPublicKey", "ssh-ed25519 AAAA me"), ("sshPrivateKey", "hunter2")));
        Assert.Equal(["sshPrivateKey (not shown): use the text of a private key file, from -----BEGIN to the end"], wrong.Problems);
    }

    [Theory]
    [InlineData("production", true)]
    [InlineData("prod", true)]
    [InlineData("shop-prod-eu", true)]
    [InlineData("dev", false)]
    [InlineData("product", false)]
    public void Data_of_a_production_stack_is_protected_by_default(string stack, bool isProtected)
    {
        Assert.Equal(isProtected, SettingsReader.Read(stack, Good.Region, new Dictionary<string, string>()).ProtectData);
        Assert.False(SettingsReader.Read(stack, Good.Region, new Dictionary<string, string> { ["protectData"] = "false" }).ProtectData);
    }
}
