using System.Net;
using System.Net.Sockets;
using MySqlHa.ApiClient;
using MySqlHa.Configuration;
using MySqlHa.Model;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Sandbox;

public sealed class SandboxPlaceTests
{
    [Fact]
    public void Nodes_have_consecutive_addresses_and_folders_of_their_own()
    {
        using var sandbox = new TemporarySandbox("127.0.51.31");
        Assert.Equal(["127.0.51.31", "127.0.51.32", "127.0.51.33"], sandbox.Place.Nodes.Select(n => n.Ip));
        Assert.Equal(3, sandbox.Place.Nodes.Select(n => n.DataDirectory).Distinct().Count(Directory.Exists));
    }

    [Theory]
    [InlineData("2", 2)]
    [InlineData("node2", 2)]
    [InlineData("NODE3", 3)]
    [InlineData("127.0.51.32", 2)]
    [InlineData("http://127.0.51.32:9631/census", 2)]
    [InlineData("4", null)]
    [InlineData("node", null)]
    [InlineData("", null)]
    public void A_node_is_named_by_number_name_address_or_link(string text, int? number)
    {
        using var sandbox = new TemporarySandbox("127.0.51.31");
        Assert.Equal(number, sandbox.Place.Find(text)?.Number);
        if (number is null)
        {
            var refused = Assert.Throws<SandboxException>(() => sandbox.Place.Node(text));
            Assert.Contains("use 1 to 3, or node1, node2, node3", refused.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void The_agent_configuration_has_the_nodes_identity_and_peers()
    {
        using var sandbox = new TemporarySandbox("127.0.51.31");
        var node = sandbox.Place.Nodes[1];
        var options = AgentOptionsFile.Load(node.ConfigFile, new Dictionary<string, IReadOnlyList<string>>());
        Assert.Equal(("production", "node2", 3), (options.Group, options.Name, options.Voters));
        Assert.Equal(new NodeAddress("127.0.51.32", RingPort: 9638, HttpPort: 9631, MysqlPort: 3306), options.Address);
        Assert.Equal(["127.0.51.31", "127.0.51.33"], options.Peers.Select(p => p.Host));
        Assert.Equal((node.DataDirectory, node.ClientFile), (options.Data, options.ClientFile));
        Assert.Equal((sandbox.Place.RingKeyFile, "/bin/true", Timing.Lan), (options.RingKeyPath, options.Mysqld, options.Timing));
    }

    [Fact]
    public void The_ring_key_is_made_once_and_for_its_owner_only()
    {
        using var sandbox = new TemporarySandbox("127.0.51.31");
        var key = File.ReadAllText(sandbox.Place.RingKeyFile);
        sandbox.Place.Prepare(sandbox.Place.Settings! with { Timing = "fast" });
        Assert.Equal(key, File.ReadAllText(sandbox.Place.RingKeyFile));
#pragma warning disable CA1416 // the tests run on Linux
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(sandbox.Place.RingKeyFile));
#pragma warning restore CA1416
    }

    [Theory]
    [InlineData("nonsense", ExitCodes.Usage, "--ring-of nonsense: ")]
    [InlineData("127.0.51.99", ExitCodes.Error, "there is no sandbox at 127.0.51.99")]
    public void An_unknown_ring_is_refused_before_anything_is_written(string ring, int exit, string why)
    {
        using var sandbox = new TemporarySandbox("127.0.51.31");
        var other = SandboxPlace.At("127.0.51.81", Path.GetDirectoryName(sandbox.Place.Directory)!);

        var error = Assert.Throws<SandboxException>(() => other.Prepare(sandbox.Place.Settings! with { RingOf = ring }));

        Assert.Equal(exit, error.Exit);
        Assert.StartsWith(why, error.Message, StringComparison.Ordinal);
        Assert.False(Directory.Exists(other.Directory));
        Assert.Null(other.Settings);
    }

    [Fact]
    public void Printed_commands_are_quoted_correctly_for_a_shell()
    {
        string[] words = ["/home of ann's/mysql", "--defaults-file=/a b/$HOME/`id`/c.cnf", "-P", "3306", "", "*"];
        var printed = new ProgramCall("/bin/sh", "-c", $"printf '%s\\n' {ShellWords.Of(words)}").Run();
        Assert.Equal(string.Join('\n', words) + "\n", printed);
        Assert.Equal("mysql --defaults-file=/a/c.cnf -P 3306", ShellWords.Of("mysql", "--defaults-file=/a/c.cnf", "-P", "3306"));
    }

    [Fact]
    public void A_port_taken_on_all_addresses_is_distinguished_from_one_taken_on_a_single_address()
    {
        using var everywhere = new TcpListener(IPAddress.Any, 0);
        using var here = new TcpListener(IPAddress.Parse("127.0.51.31"), 0);
        everywhere.Start();
        here.Start();
        Assert.Contains($" by process {Environment.ProcessId} (", TakenPort.Everywhere(PortOf(everywhere)), StringComparison.Ordinal);
        Assert.Null(TakenPort.Everywhere(PortOf(here)));

        static int PortOf(TcpListener listener) => ((IPEndPoint)listener.LocalEndpoint).Port;
    }

    [Fact]
    public void A_custom_mysqld_port_is_stored_and_passed_to_the_agents()
    {
        using var sandbox = new TemporarySandbox("127.0.51.31");
        sandbox.Place.Prepare(sandbox.Place.Settings! with { MysqlPort = 13306 });
        var node = sandbox.Reopened().Nodes[1];
        Assert.Equal(13306, node.Address.MysqlPort);
        var options = AgentOptionsFile.Load(node.ConfigFile, new Dictionary<string, IReadOnlyList<string>>());
        Assert.Equal(13306, options.Address.MysqlPort);
    }

    [Fact]
    public void A_sandbox_of_somebody_else_is_refused_with_its_owners_name()
    {
        SandboxOwner.RequireOwn(Path.Combine(Path.GetTempPath(), "there is none"));
        using var sandbox = new TemporarySandbox("127.0.51.31");
        SandboxOwner.RequireOwn(sandbox.Place.Directory);
        var other = Environment.IsPrivilegedProcess ? OfNobody() : "/";
        var refusal = Assert.Throws<SandboxException>(() => SandboxOwner.RequireOwn(other));
        Assert.Equal(ExitCodes.Refused, refusal.Exit);
        var owner = Environment.IsPrivilegedProcess ? "nobody" : "root";
        Assert.Contains($"belongs to {owner}: run this command as {owner}", refusal.Message, StringComparison.Ordinal);

        string OfNobody()
        {
            _ = new ProgramCall("chown", "nobody", sandbox.Place.Directory).Run();
            return sandbox.Place.Directory;
        }
    }

    [Fact]
    public void A_sandbox_stores_its_settings()
    {
        using var sandbox = new TemporarySandbox("127.0.51.31");
        Assert.Equal(sandbox.Place.Settings, sandbox.Reopened().Settings);
    }

    [Fact]
    public void A_sandbox_opens_after_an_interrupted_shrink()
    {
        using var sandbox = new TemporarySandbox("127.0.51.31");
        sandbox.Place.Prepare(sandbox.Place.Settings! with { Nodes = 4 });
        Assert.Equal(4, sandbox.Reopened().Nodes.Count);
    }

    [Fact]
    public void A_sandbox_that_grows_keeps_its_first_nodes_and_its_ring()
    {
        using var sandbox = new TemporarySandbox("127.0.51.31");
        var key = File.ReadAllText(sandbox.Place.RingKeyFile);
        sandbox.Place.Prepare(sandbox.Place.Settings! with { Nodes = 5 });
        Assert.Equal(["127.0.51.31", "127.0.51.32", "127.0.51.33", "127.0.51.34", "127.0.51.35"], sandbox.Place.Nodes.Select(n => n.Ip));
        Assert.Contains("127.0.51.35", File.ReadAllText(sandbox.Place.Nodes[0].ConfigFile), StringComparison.Ordinal);
        Assert.Equal(key, File.ReadAllText(sandbox.Place.RingKeyFile));
    }

    [Theory]
    [InlineData(3, 3)]
    [InlineData(4, 3)]
    [InlineData(5, 5)]
    [InlineData(6, 5)]
    [InlineData(9, 7)]
    public void An_odd_number_of_the_nodes_votes(int nodes, int voters) =>
        Assert.Equal(voters, new SandboxSettings(nodes, "lan", "").Voters);

    [Theory]
    [InlineData("127.0.0.1")]
    [InlineData("127.0.0.250")]
    [InlineData("10.0.0.11")]
    [InlineData("127.0.11")]
    [InlineData("node1")]
    [InlineData("::1")]
    public void A_base_address_must_be_loopback_and_leave_room_for_the_nodes(string address) =>
        Assert.Equal(ExitCodes.Usage, Assert.Throws<SandboxException>(() => SandboxPlace.At(address, Path.GetTempPath())).Exit);

    [Theory]
    [InlineData("0")]
    [InlineData("4")]
    [InlineData("two")]
    public void An_unknown_node_is_a_usage_error(string number)
    {
        using var sandbox = new TemporarySandbox("127.0.51.31");
        Assert.Equal(ExitCodes.Usage, Assert.Throws<SandboxException>(() => sandbox.Place.Node(number)).Exit);
    }
}
