using System.Text.Json.Nodes;
using MySqlHa.Infra.Census;
using MySqlHa.Infra.Plan;
using MySqlHa.Machines.Engine;
using MySqlHa.Machines.Hosts;
using MySqlHa.Tests.Support;
using Xunit;
using Shell = MySqlHa.Machines.Hosts.Shell;

namespace MySqlHa.Tests.Machines;

/// <summary>A network whose machines are reachable only through a jump host.</summary>
[Collection("machines")]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class JumpHostTests(StackFixture fixture) : IClassFixture<StackFixture>, IDisposable
{
    private const string Direct = "mysqlha-direct";

    private readonly DirectoryInfo _home = Directory.CreateTempSubdirectory("mha-jump-");

    public void Dispose()
    {
        _ = Shell.RunAsync("nft", ["delete", "table", "ip", Direct]).GetAwaiter().GetResult();
        _home.Delete(recursive: true);
    }

    [Fact(Skip = "see tools/machine-root --can", SkipUnless = nameof(Has.Machines), SkipType = typeof(Has))]
    public async Task Up_creates_a_writable_cluster_with_direct_access_blocked()
    {
        var (jump, key, hostKey) = await BootAsync();
        await BlockAsync(jump.Record.Address);
        var settings = new Dictionary<string, string>
        {
            ["vpcId"] = "vpc-0123456789abcdef0",
            ["jumpHost"] = $"ubuntu@{jump.Record.Address}",
            ["jumpHostKey"] = hostKey,
            ["jumpHostPrivateKey"] = key,
        };
        var (good, told) = await fixture.UpAsync(settings);
        Assert.True(good, told);
        Assert.DoesNotContain("did not tell its address", told, StringComparison.Ordinal);
        var throughJump = new HttpCensus(() => new JumpHostHandler(JumpHost.Parse(settings["jumpHost"], hostKey)!, key));
        Assert.Equal(Cidr.OfHost(jump.Record.Address), await throughJump.JumpHostAddressAsync());
        using var foreign = new JumpHostHandler(JumpHost.Parse(settings["jumpHost"], "ssh-ed25519 AAAA")!, key);
        Assert.Null(await foreign.OwnAddressAsync());

        // Connect as the outputs describe, with the password file on the leader.
        var leader = fixture.At(fixture.Output("leaderIp"));
        Assert.Equal(leader.Record.Address, fixture.Output("leaderPrivateIp"));
        const string Write = "sudo mysql --defaults-extra-file=/var/lib/mysqlha/client.cnf "
            + "-N -e 'CREATE DATABASE shop; CREATE TABLE shop.t (n INT PRIMARY KEY); INSERT INTO shop.t VALUES (7); SELECT n FROM shop.t'";
        Assert.Equal("7", await fixture.ExecAsync(leader, $"{Write} --host={leader.Record.Address}"));
        Assert.DoesNotContain(fixture.State.Resources, resource => resource.Type is "aws:ec2/eip:Eip" or "aws:ec2/vpc:Vpc");

        (good, told) = await fixture.UpAsync(settings);
        Assert.True(good, told);
        Assert.Matches(@"Resources: \d+ unchanged \(", told);
    }

    private async Task<(Machine Machine, string Key, string HostKey)> BootAsync()
    {
        var path = Path.Combine(_home.FullName, "key");
        _ = await Shell.MustAsync("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", path);
        var (key, publicKey) = (await File.ReadAllTextAsync(path), (await File.ReadAllTextAsync(path + ".pub")).Trim());
        await new MachineNetwork(fixture.Place).UpAsync(fixture.Network);
        var address = fixture.Network.BaseAddress.ToString()[..^3] + "255.250"; // no node is in the last subnet
        var record = new MachineRecord(
            RecordedProvider.NewId("i-"), "jump", address, fixture.Network.ToString(), [publicKey], "", 8, MachineFault.None);
        var machine = await Machine.CreateAsync(fixture.Place, record);
        await machine.BootAsync((await Shell.MustAsync(Path.Combine(Repository.Root, "tools", "machine-root"), "--where")).Trim());
        var connection = new JsonObject { ["host"] = address, ["user"] = "ubuntu", ["privateKey"] = key, ["dialErrorLimit"] = 60d };
        using var ssh = await SshConnection.DialAsync(connection, default);
        var hostKey = await ssh.RunAsync("cut -d ' ' -f 1,2 /etc/ssh/ssh_host_ed25519_key.pub", null, null, null, default);
        return (machine, key, hostKey.Out.Trim());
    }

    /// <summary>Blocks direct connections from this host. The machines still reach each other.</summary>
    private async Task BlockAsync(string jump)
    {
        var blocked = await Shell.RunAsync(
            "nft",
            ["-f", "-"],
            $$"""
            table ip {{Direct}} {
              chain output {
                type filter hook output priority filter;
                ip daddr {{fixture.Network}} ip daddr != {{jump}} tcp dport { 22, 3306, 6446, 6447, 6450, 9631, 9638 } reject with tcp reset
              }
            }

            """);
        Assert.True(blocked.Good, blocked.Error);
    }
}
