using MySqlHa.Installation;
using MySqlHa.Packaging;
using MySqlHa.Tests.Fixtures.Cli;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Cli;

/// <summary><c>mysqlha install</c> before it reaches a machine; <c>InstallOnMachinesTests</c> has the rest.</summary>
[Collection(CommandLineRun.Collection)]
public sealed class InstallCommandTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("install", "Required argument 'HOST[=ADDRESS]' missing")]
    [InlineData("install db1=fd00::1", "'db1=fd00::1' is not allowed; allowed: HOST or HOST=ADDRESS")]
    [InlineData("install db1 ann@-oProxyCommand=x", "'ann@-oProxyCommand=x' is not allowed")]
    [InlineData("install db1 --group a.b", "--group: 'a.b' is not allowed; allowed: letters")]
    [InlineData("install db1 --timeout soon", "--timeout: 'soon' is not a duration")]
    [InlineData("install db1 --identity /nowhere", "--identity: '/nowhere' does not exist")]
    [InlineData("install db1 --package /nowhere", "--package: '/nowhere' does not exist; allowed: the package mysqlha")]
    [InlineData("install db1 --package /etc/passwd", "--package: '/etc/passwd' is not a Debian package")]
    public async Task Invalid_arguments_are_refused_before_a_machine_is_contacted(string words, string expected)
    {
        var run = await CommandLineRun.OfAsync(words.Split(' '));

        run.Expect(2);
        Assert.Contains(expected, run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void Version_and_architecture_are_read_from_a_package()
    {
        var agent = Directory.CreateDirectory(_directory.File("agent")).FullName;
        File.WriteAllText(Path.Combine(agent, "mysqlha"), "#!/bin/sh\n");
        var path = DebianPackage.Write(agent, "0.3.0-rc.1", "arm64", _directory.File("out"));

        Assert.True(DebianFile.TryRead(path, out var file, out _));
        Assert.Equal(("0.3.0~rc.1", "arm64"), (file.Version, file.Architecture));
        File.WriteAllBytes(path, [.. File.ReadAllBytes(path).Take(200)]);
        Assert.False(DebianFile.TryRead(path, out _, out var wrong));
        Assert.NotEmpty(wrong);
    }

    [Fact]
    public async Task Without_ssh_one_sentence_says_what_to_install()
    {
        var program = SshMachine.Program;
        try
        {
            SshMachine.Program = "/nowhere/ssh";

            var run = await CommandLineRun.OfAsync("install", "db1", "db2", "db3");

            run.Expect(1);
            Assert.StartsWith("mysqlha: '/nowhere/ssh' cannot be run", run.Error, StringComparison.Ordinal);
        }
        finally
        {
            SshMachine.Program = program;
        }
    }
}
