using System.Data.Common;
using System.Text.Json;
using System.Text.RegularExpressions;
using MySqlHa.Configuration;
using MySqlHa.Tests.Contracts.Documents;
using MySqlHa.Tests.Fixtures.Containers;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Contracts.Containers;

/// <summary>The image's entry point, its config.json, docs/compose.yaml and the reference are consistent.</summary>
public sealed partial class ContainerFilesTests : IDisposable
{
    private const string Entrypoint = "infra/Packaging/Image/entrypoint";

    private static readonly Dictionary<string, IReadOnlyList<string>> NoFlags = [];

    /// <summary>The variables that the entry point reads, except the one that the image sets itself.</summary>
    private static readonly HashSet<string> Variables =
    [
        .. Repository.Lines(Entrypoint).SelectMany(l => Variable().Matches(l)).Select(m => m.Value).Where(v => v != "MYSQLHA_SANDBOX_HOME"),
    ];

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mha-entrypoint-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void The_reference_has_each_variable() => Repository.None(Reference.Of("docs/reference/files.md").Diff(
        "Variables of containers",
        Variables.Order(StringComparer.Ordinal).Select(v => Reference.Row($"`{v}`", "WHAT IT IS FOR")),
        row => Reference.Cells(row)[0]));

    [Fact]
    public void The_compose_nodes_match_the_entry_point_and_the_image()
    {
        var nodes = ComposeService.All.Where(s => s.IsNode).ToList();
        Assert.Equal(3, nodes.Count);
        Repository.None(nodes.SelectMany(n => n.Environment.Keys.Except(Variables).Select(v => $"{n.Name}: nothing reads {v}")));
        using var image = JsonDocument.Parse(File.ReadAllText(Path.Combine(Repository.Root, "infra/Packaging/Image/config.json")));
        var config = image.RootElement.GetProperty("config");
        var exposed = config.GetProperty("ExposedPorts").EnumerateObject().Select(p => p.Name.Split('/')[0]).ToHashSet();
        var volume = config.GetProperty("Volumes").EnumerateObject().Single().Name;
        Assert.All(nodes, node =>
        {
            Assert.Equal(nodes.Select(n => n.Name), node.Environment["MYSQLHA_PEERS"].Split(','));
            Assert.Equal(node.Name, node.Host);
            Assert.Contains($"{node.Name}:{volume}", node.Volumes);
            Assert.All(node.Ports, port => Assert.Contains(port.Split(':')[^1], exposed));
        });
        Assert.Equal(12, nodes.SelectMany(n => n.Ports).Select(p => p.Split(':')[1]).Distinct().Count());
    }

    [Fact]
    public void The_compose_application_uses_the_account_that_the_nodes_create()
    {
        var application = ComposeService.All.Single(s => !s.IsNode);
        var nodes = ComposeService.All.Where(s => s.IsNode).ToList();
        var text = new DbConnectionStringBuilder { ConnectionString = application.Environment["CONNECTION_STRING"] };
        Assert.Equal(nodes[0].Environment["MYSQLHA_PEERS"], text["Server"]);
        Assert.Equal(nodes[0].Environment["MYSQL_USER"], text["User ID"]);
        Assert.Equal(nodes[0].Environment["MYSQL_PASSWORD"], text["Password"]);
        Assert.Equal(nodes[0].Environment["MYSQL_DATABASE"], text["Database"]);
        Assert.Equal(text["Password"], application.Environment["MYSQL_PWD"]);
        Assert.Contains(Assert.Single(application.Waits), nodes.Select(n => n.Name));
    }

    [Fact]
    public void Variable_values_are_escaped_in_YAML_and_SQL()
    {
        var (exit, _, errors) = Run("node", new()
        {
            ["MYSQLHA_LISTEN"] = "127.0.84.11",
            ["MYSQLHA_PEERS"] = "db1, db2:9000",
            ["MYSQLHA_GROUP"] = "shop\", voters: 7, x: \"\\",
            ["MYSQL_DATABASE"] = "a`b",
            ["MYSQL_USER"] = "o'hara",
            ["MYSQL_PASSWORD"] = @"it's \' a ""password"" $(id)",
        });

        Assert.True(exit == 0, errors);
        var yaml = File.ReadAllText(Path.Combine(_folder.FullName, "data", "agent.yaml"));
        var refused = Assert.Throws<ConfigurationException>(() => AgentOptionsFile.Read(yaml, "/agent.yaml", NoFlags));
        Assert.Equal("group", Assert.Single(refused.Problems).Key);
        var others = yaml.Split('\n').Where(l => !l.StartsWith("group:", StringComparison.Ordinal));
        var options = AgentOptionsFile.Read(string.Join('\n', others), "/agent.yaml", NoFlags);
        Assert.Equal(["db1:9638", "db2:9000"], options.Peers.Select(p => $"{p}"));
        Assert.Equal(3, options.Voters);
        Assert.Equal(
            """
            CREATE DATABASE IF NOT EXISTS `a``b`;
            CREATE USER IF NOT EXISTS 'o\'hara' IDENTIFIED BY 'it\'s \\\' a "password" $(id)';
            GRANT ALL ON `a``b`.* TO 'o\'hara';
            DO 0;

            """,
            File.ReadAllText(Path.Combine(_folder.FullName, "sql")));
    }

    [Theory]
    [InlineData("MYSQLHA_RING_KEY_FILE", "", "MYSQLHA_RING_KEY_FILE is missing")]
    [InlineData("MYSQLHA_RING_KEY_FILE", "/no/such/folder/key", "there is no file '/no/such/folder/key'")]
    [InlineData("MYSQLHA_LISTEN", "10.0.0.1\n10.0.1.1", "several addresses (10.0.0.1 10.0.1.1)")]
    [InlineData("MYSQLHA_CONFIG_FILE", "/no/such/file", "MYSQLHA_CONFIG_FILE: '/no/such/file' cannot be read")]
    [InlineData("MYSQL_USER", "shop", "MYSQL_PASSWORD or MYSQL_PASSWORD_FILE is missing")]
    [InlineData("MYSQL_PASSWORD", "secret", "MYSQL_USER is missing")]
    [InlineData("MYSQL_PASSWORD_FILE", "/no/such/file", "MYSQL_PASSWORD_FILE: '/no/such/file' cannot be read")]
    public void An_invalid_variable_is_refused_with_a_clear_error(string variable, string value, string why)
    {
        var (exit, _, errors) = Run("node", new() { ["MYSQLHA_LISTEN"] = "127.0.84.11", [variable] = value });

        Assert.Equal(2, exit);
        Assert.Contains(why, errors, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", errors, StringComparison.Ordinal);
    }

    [Fact]
    public void The_log_of_a_sandbox_has_no_secret_but_the_command_that_shows_them()
    {
        var node = _folder.CreateSubdirectory("sandbox/127.0.0.11/node1/data");
        File.WriteAllText(Path.Combine(node.FullName, "client.cnf"), "[client]\npassword=hidden-password\n");

        var (exit, output, errors) = Run("sandbox", new() { ["MYSQLHA_SANDBOX_HOME"] = Path.Combine(_folder.FullName, "sandbox") });

        Assert.True(exit == 0, errors);
        Assert.DoesNotContain("hidden", output + errors, StringComparison.Ordinal);
        var file = Path.Combine(_folder.FullName, "data", "secrets");
        Assert.Matches($@"docker exec \S+ cat {Regex.Escape(file)} ", output);
        Assert.Matches(
            @"^password +hidden-password\nweb page +http://127.0.0.1:9631/#token=hidden-read\ntoken +hidden-admin ",
            File.ReadAllText(file));
    }

    [Fact]
    public void The_documents_publish_ports_only_on_the_loopback_address()
    {
        var documented = PublishedPort().Matches(string.Join('\n', Repository.Lines("docs/start/containers.md")));
        Assert.NotEmpty(documented);
        Assert.All(
            documented.Select(port => port.Groups[1].Value).Concat(ComposeService.All.SelectMany(service => service.Ports)),
            port => Assert.StartsWith("127.0.0.1:", port, StringComparison.Ordinal));
    }

    /// <summary>Runs the entry point with a test folder as its volume, and with stub programs that only record their input.</summary>
    private (int Exit, string Output, string Errors) Run(string mode, Dictionary<string, string> variables)
    {
        var (data, programs) = (_folder.CreateSubdirectory("data").FullName, _folder.CreateSubdirectory("bin").FullName);
        var script = Path.Combine(_folder.FullName, "entrypoint");
        var text = string.Join('\n', Repository.Lines(Entrypoint)).Replace("/var/lib/mysqlha", data, StringComparison.Ordinal);
        File.WriteAllText(script, text);
        WriteStub(programs, "mysqlha", """
            case $1 in
                ring) while [ $# -gt 1 ]; do shift; done; echo key >"$1" ;;
                agent) sleep 1 ;;
                sandbox) printf 'started\n\npage:  http://127.0.0.12:9631/#token=hidden-read\ntoken:  hidden-admin\n' ;;
            esac
            """);
        WriteStub(programs, "haproxy", "");
        WriteStub(programs, "mysql", $"cat >'{_folder.FullName}/sql'");
        File.WriteAllText(Path.Combine(_folder.FullName, "key"), "key");
        var call = new ProgramCall(mode == "sandbox" ? "bash" : "sh", script, mode); // the image's shell has pipefail, but not every dash
        call.Variables["PATH"] = $"{programs}:{Environment.GetEnvironmentVariable("PATH")}";
        call.Variables["MYSQLHA_RING_KEY_FILE"] = Path.Combine(_folder.FullName, "key");
        foreach (var (name, value) in variables)
        {
            call.Variables[name] = value;
        }

        return call.Try();
    }

    private static void WriteStub(string folder, string name, string text)
    {
        var path = Path.Combine(folder, name);
        File.WriteAllText(path, $"#!/bin/sh\n{text}\n");
#pragma warning disable CA1416 // the tests run on Linux
        File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
#pragma warning restore CA1416
    }

    [GeneratedRegex(@"\b(MYSQLHA|MYSQL)_[A-Z_]*[A-Z]\b")]
    private static partial Regex Variable();

    [GeneratedRegex(@"-p (\S+:\d+)")]
    private static partial Regex PublishedPort();
}
