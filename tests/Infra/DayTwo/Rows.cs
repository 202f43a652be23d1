using System.Text.Json;
using MySqlHa.Tests.Infra.DayTwo.Model;
using MySqlHa.Tests.Infra.Stacks;

namespace MySqlHa.Tests.Infra.DayTwo;

/// <summary>A change of each configuration key on a running cluster. A test fails if a key has no row.</summary>
internal static class Rows
{
    private const string Clients = """["10.9.0.0/16"]""";
    private const string Scratch = """{"scratchGb": 50}""";

    private static readonly (string Key, string? Value)[] Balanced = [("loadBalancer", "internal"), ("clientsFrom", Clients)];

    private static readonly (string Key, string? Value)[] JumpHost =
    [
        ("jumpHost", "me@jump.example.com"), ("jumpHostKey", "ssh-ed25519 AAAA"),
        ("jumpHostPrivateKey", "-----BEGIN OPENSSH PRIVATE KEY-----\nx\n"),
    ];

    private static readonly (string Key, string? Value)[] Restore =
        [("restoreFrom", "s3://shop-backups/mysql"), ("restoreKey", "MYSQLHA-BACKUP-KEY-1 a a")];

    private static readonly (string Key, string? Value)[] Link =
        [("linkFrom", "admin@shop.example.com"), ("linkPassword", "a"), ("linkCa", "unverified")];

    private static readonly (string Key, string? Value)[] Standby =
        [("standbyOf", "s3://shop-backups/mysql"), ("standbyKey", "MYSQLHA-BACKUP-KEY-1 a a")];

    public static IReadOnlyList<Row> All { get; } =
    [
        One("group", "another", "shop"),
        One("nodes", "five", "5"),
        One("nodes", "one", "1"),
        One("nodes", "five become three", "3", ("nodes", "5")),
        One("zones", "another order", Zones("bca")),
        One("zones", "one more", Zones("abcd")),
        One("zones", "one for another", Zones("abd")),
        One("zones", "one more for five nodes", Zones("abcd"), ("nodes", "5")),
        One("network", "another", "10.30.0.0/16"),
        One("network", "larger around it", "10.20.0.0/18", ("network", "10.20.0.0/20")),
        Many("architecture", "the other", [("architecture", "x64"), ("instanceType", "m7i.large")]),
        One("instanceType", "larger", "m7g.xlarge"),
        One("instanceType", "none that exists", Refusals.NoSuchType),
        One("rootGb", "larger", "32") with { OneWay = true },
        One("rootGb", "smaller", "8"),
        One("dataGb", "larger", "200") with { OneWay = true },
        One("dataGb", "smaller", "50"),
        One("dataGbMax", "set", "500"),
        One("loginSecret", "set", "true"),
        One("alarmsTo", "an address", "oncall@example.com", ("backup", """{"to": "none"}""")),
        One("sshFrom", "narrower", Clients),
        One("censusFrom", "narrower", Clients),
        One("ringFrom", "others", Clients),
        One("clientsFrom", "others", Clients),
        Many("loadBalancer", "a first one", Balanced),
        One("loadBalancer", "from outside too", "internet-facing", Balanced),
        One("preserveClientIp", "off", "false", Balanced),
        One("loadBalancer", "none any more", "none", Balanced),
        Many("sshPublicKey", "an own one", KeyPair('a')),
        Many("sshPrivateKey", "another own one", KeyPair('b'), KeyPair('a')),
        One("timing", "for far networks", "wan"),
        One("durability", "against power cuts", "power"),
        One("mysqlVersion", "another", "8.4.11"),
        One("mysqlSettings", "one more", """{"max_connections": "500"}"""),
        One("mysqlSettings", "one that no server knows", $$"""{"{{Rules.UnknownSetting}}": "500"}"""),
        One("agent", "another level", """{"log-level": "debug"}"""),
        One("backup", "a team's bucket", """{"to": "s3://shop-backups/mysql"}""", ("instanceProfile", "backups")),
        One("backup", "a lock", """{"lock": true}"""),
        One("backup", "none any more", """{"to": "none"}"""),
        One("backup", "a first one", """{"to": "new"}""", ("backup", """{"to": "none"}""")),
        Many("restoreFrom", "a cluster that has data", Restore),
        Many("restoreTo", "another moment", [.. Restore, ("restoreTo", "2026-03-08T14:20:00Z")]),
        Many("restoreAsStoredAt", "an earlier state", [.. Restore, ("restoreAsStoredAt", "2026-03-08T14:20:00Z")]),
        Many("restorePreparedXa", "a decision", [.. Restore, ("restorePreparedXa", "commit")]),
        Many("restoreKey", "another key", [Restore[0], ("restoreKey", "MYSQLHA-BACKUP-KEY-1 b b")], Restore),
        One("tags", "a wish", """{"node3": {"nofailover": true}}"""),
        One("clientUser", "another", "shop"),
        One("ubuntu", "the next", "28.04"),
        One("image", "an own one", "ami-0fedcba9876543210"),
        One("loginUser", "root", "root"),
        One("protectData", "protected", "true"),
        One("agentArchive", "another version", LivingStack.AnotherArchive),
        One("waitSeconds", "longer", "600"),
        Many("vpcId", "into a network that exists", [("vpcId", FakeTeam.Vpc), ("network", "10.7.64.0/20")]),
        One("subnetIds", "into subnets that exist", """["subnet-0000000a", "subnet-0000000b", "subnet-0000000c"]"""),
        One("publicAddresses", "none any more", "false"),
        Many("jumpHost", "a first one", JumpHost),
        Many("jumpHostKey", "a first one with its key", JumpHost),
        Many("jumpHostPrivateKey", "a key for it", JumpHost),
        One("iops", "more", "6000", ("iops", "3000")),
        One("throughput", "more", "500", ("throughput", "125")),
        One("kmsKeyId", "a first one", "alias/databases"),
        One("securityGroupIds", "a first one", """["sg-0000000a"]"""),
        One("instanceProfile", "a first one", "backup-reader"),
        One("placementGroup", "a first one", "spread"),
        One("tenancy", "machines of one's own", "dedicated"),
        One("resourceTags", "one more", """{"CostCenter": "42"}"""),
        One("namePrefix", "a first one", "acme-"),
        One("owner", "another", "acme/mysql-ha-stack/old"),
        One("backup", "scratch volumes", Scratch, ("backup", """{"scratchGb": 0}""")),
        One("backup", "larger scratch volumes", """{"scratchGb": 80}""", ("backup", Scratch)) with { OneWay = true },
        One("backup", "smaller scratch volumes", """{"scratchGb": 20}""", ("backup", Scratch)),
        One("backup", "no scratch volumes any more", """{"scratchGb": 0}""", ("backup", Scratch)),
        Many("linkFrom", "none any more", [("linkFrom", null), ("linkPassword", null), ("linkCa", null)], Link),
        One("linkPassword", "another", "b", Link),
        One("linkCa", "a first one", "-----BEGIN CERTIFICATE-----", Link),
        One("maintenanceWindow", "a first one", "sun:03:00-sun:04:00"),
        One("withoutToken", "all", "all"),
        One("acceptInterruption", "set", "true"),
        One("oneFlush", "on", "true"),
        One("backupRegion", "another", "eu-north-1", ("backupRegion", "eu-west-1")),
        Many("standbyOf", "none any more", [("standbyOf", null), ("standbyKey", null)], Standby),
        One("standbyKey", "another", "MYSQLHA-BACKUP-KEY-1 b b", Standby),
        One("standbyCluster", "named", "1a2b3c4d", Standby),
    ];

    private static Row One(string key, string title, string value, params (string Key, string? Value)[] before) =>
        Many(key, title, [(key, value)], before);

    private static Row Many(string key, string title, (string Key, string? Value)[] changes, params (string Key, string? Value)[] before) =>
        new(key, title, changes.ToDictionary(c => c.Key, c => c.Value), before.ToDictionary(b => b.Key, b => b.Value));

    private static string Zones(string letters) => JsonSerializer.Serialize(letters.Select(letter => $"eu-central-1{letter}"));

    private static (string Key, string? Value)[] KeyPair(char letter)
    {
        var key = $"K{new string(letter, 17)}x";
        return
        [
            ("sshPublicKey", $"ssh-ed25519 AAAA{key} somebody"),
            ("sshPrivateKey", $"-----BEGIN OPENSSH PRIVATE KEY-----\n{key}\n-----END OPENSSH PRIVATE KEY-----\n"),
        ];
    }
}
