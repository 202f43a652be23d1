using MySqlHa.Supervision;
using Xunit;

namespace MySqlHa.Tests.Agent.Supervision;

public sealed class TrustedProgramTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("program-").FullName;

    public TrustedProgramTests() => File.WriteAllText(Program, "");

    private string Program => Path.Combine(_folder, "mysqld");

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void Refuses_a_program_in_the_nodes_directory()
    {
        TrustedProgram.Require(Program, "/var/lib/mysqlha");
        _ = Assert.Throws<SupervisionException>(() => TrustedProgram.Require(Program, _folder));
    }

    [Theory]
    [InlineData("")]
    [InlineData("mysqld")]
    public void Refuses_a_program_that_others_can_change(string name)
    {
        var open = Path.Combine(_folder, name);
        File.SetUnixFileMode(open, File.GetUnixFileMode(open) | UnixFileMode.OtherWrite);
        var refused = Assert.Throws<SupervisionException>(() => TrustedProgram.Require(Program, "/var/lib/mysqlha"));
        Assert.Contains($"'{open}'", refused.Message, StringComparison.Ordinal);
    }
}
