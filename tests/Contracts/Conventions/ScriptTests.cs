using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Contracts.Conventions;

/// <summary>The scripts that a newcomer runs first.</summary>
public sealed partial class ScriptTests
{
    /// <summary>DocumentedCommandTests checks the arguments of ./sandbox.</summary>
    [Fact]
    public async Task The_commands_of_the_readme_can_be_run()
    {
        var scripts = Repository.Lines("README.md").Select(line => Script().Match(line).Value).Where(s => s.Length > 0).ToHashSet();
        Assert.Superset(new HashSet<string> { "./sandbox", "./test", "tools/package" }, scripts);
        foreach (var script in scripts)
        {
            var help = await new ProgramCall(Path.Combine(Repository.Root, script), "--help")
            {
                Variables = { ["MYSQLHA_SANDBOX_AGENT"] = Path.Combine(AppContext.BaseDirectory, "mysqlha") },
                Within = TimeSpan.FromMinutes(2),
            }.RunAsync();
            Assert.Contains(Path.GetFileName(script), help, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData(".ci/run")]
    [InlineData("tools/fetch-mysql")]
    [InlineData("tools/fetch-balancer")]
    [InlineData("tools/packages")]
    public void A_script_without_help_is_executable_and_has_no_syntax_error(string script) =>
        _ = new ProgramCall("bash", "-c", "test -x \"$0\" && bash -n \"$0\"", Path.Combine(Repository.Root, script)).Run();

    [Theory]
    [InlineData("0.0.0.0", 1)]
    [InlineData("127.0.0.1", 0)]
    public async Task Only_a_listener_on_all_addresses_keeps_the_tests_from_starting(string address, int expected)
    {
        using var listener = new TcpListener(IPAddress.Parse(address), 0);
        listener.Start();
        var port = ((IPEndPoint)listener.LocalEndpoint).Port;

        var (exit, output, _) = await new ProgramCall(Path.Combine(Repository.Root, "tests/free-ports"), $"{port}").TryAsync();

        Assert.Equal(expected, exit);
        Assert.Equal(expected == 1, output.Contains($"port {port} of all addresses", StringComparison.Ordinal));
    }

    /// <summary>Under AppArmor's profile, mysqld runs and names its version, but cannot open an option file in the clone.</summary>
    [Theory]
    [InlineData("", "8.4.13 at ")]
    [InlineData("[[ $1 != --defaults-file=* ]] || exit 1", "probably because of AppArmor")]
    public async Task An_installed_mysqld_is_used_only_if_it_may_read_the_clone(string confinement, string expected)
    {
        using var clone = new TemporaryDirectory();
        var tools = Directory.CreateDirectory(clone.File("tools")).FullName;
        Array.ForEach(["fetch-mysql", "from-archive"], name => File.Copy(Path.Combine(Repository.Root, "tools", name), $"{tools}/{name}"));
        AddProgram("mysqld", $"{confinement}\necho 'mysqld  Ver 8.4.13'");
        // Stands in for the download, which leaves a server in the folder after -p.
        AddProgram("micromamba", """mkdir -p "$5/bin" && cp "${0%/*}/mysqld" "$5/bin" """);

        var (exit, chosen, log) = await new ProgramCall($"{tools}/fetch-mysql", "--where")
        {
            Variables = { ["MYSQLD"] = null, ["PATH"] = $"{tools}:{Environment.GetEnvironmentVariable("PATH")}" },
        }.TryAsync();

        Assert.True(exit == 0, log);
        Assert.Contains(expected, log, StringComparison.Ordinal);
        Assert.Equal(confinement.Length == 0 ? $"{tools}/mysqld" : clone.File(".tools/mysql/bin/mysqld"), chosen.Trim());

        void AddProgram(string name, string script)
        {
            File.WriteAllText($"{tools}/{name}", $"#!/usr/bin/env bash\n{script}\n");
            File.SetUnixFileMode($"{tools}/{name}", UnixFileMode.UserRead | UnixFileMode.UserExecute);
        }
    }

    [GeneratedRegex(@"^(\./|tools/)[\w-]+")]
    private static partial Regex Script();
}
