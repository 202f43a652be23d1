using MySqlHa.Linux;
using MySqlHa.Supervision;
using Xunit;

namespace MySqlHa.Tests.Units.Supervision;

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

    [Theory]
    [InlineData("")]
    [InlineData("mysqld")]
    public void Refuses_a_program_that_its_group_can_change_if_that_has_other_users(string name)
    {
        var open = Path.Combine(_folder, name);
        var group = FileOwner.Of(open)!.Value.Group;
        var shared = new LocalGroups([], [$"staff:x:{group}:guest"]);
        File.SetUnixFileMode(Program, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        TrustedProgram.Require(Program, "/var/lib/mysqlha", shared);

        File.SetUnixFileMode(open, File.GetUnixFileMode(open) | UnixFileMode.GroupWrite);
        TrustedProgram.Require(Program, "/var/lib/mysqlha", new LocalGroups([], [$"staff:x:{group}:"]));
        var refused = Assert.Throws<SupervisionException>(() => TrustedProgram.Require(Program, "/var/lib/mysqlha", shared));
        Assert.Contains($"group {group} could change '{open}'; run: chmod g-w ", refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, true)] // root's, which is also the group of sync
    [InlineData(50, true)] // Debian's staff, without members
    [InlineData(60, true)] // root and the agent's user
    [InlineData(1000, true)] // the user's own, as conda leaves it
    [InlineData(70, false)] // lists another user
    [InlineData(100, false)] // another user's primary group
    [InlineData(80, false)] // lists a user of a directory service
    [InlineData(5000, false)] // known only to a directory service
    public void A_group_is_trusted_if_it_has_only_root_and_the_agents_user(uint group, bool trusted)
    {
        var groups = new LocalGroups(
            ["root:x:0:0::/:/bin/sh", "sync:x:5:0::/:/bin/sync", "db:x:1000:1000::/:/bin/sh", "guest:x:1001:100::/:/bin/sh"],
            ["root:x:0:", "staff:x:50:", "dba:x:60:root,db", "team:x:70:db,guest", "far:x:80:remote", "users:x:100:", "db:x:1000:"]);
        Assert.Equal(trusted, groups.HasOnlyRootAnd(new FileOwner(1000, 1000), group));
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(1000, true)]
    [InlineData(100, false)]
    public void Without_lists_of_users_only_the_groups_of_root_and_of_the_user_alone_are_trusted(uint group, bool trusted) =>
        Assert.Equal(trusted, new LocalGroups([], []).HasOnlyRootAnd(new FileOwner(1000, group), group));
}
