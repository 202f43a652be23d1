using MySqlHa.Connections;
using MySqlHa.Linking;
using MySqlHa.Model;
using Xunit;

namespace MySqlHa.Tests.Units.Linking;

public sealed class GrantTests
{
    private static readonly string[] Pieces = ["`", " ON *.* TO ", "'", ".", "*", "\n", "é", ", ", " WITH GRANT OPTION", "x", "\\", "%"];

    [Theory]
    [InlineData("GRANT RELOAD, SUPER, PROCESS ON *.* TO `a`@`%` WITH GRANT OPTION", "GRANT PROCESS ON *.* TO u WITH GRANT OPTION")]
    [InlineData("GRANT SELECT ON *.* TO `a`@`%`",
        "GRANT SELECT ON *.* TO u|REVOKE SELECT ON mysql.* FROM u|REVOKE SELECT ON mysqlha.* FROM u")]
    [InlineData("GRANT CONNECTION_ADMIN,SYSTEM_USER ON *.* TO `a`@`%`", "")]
    [InlineData("GRANT UPDATE ON `mysql`.`user` TO `a`@`%`", "")]
    [InlineData("GRANT DROP ON `my%`.* TO `a`@`%`", "GRANT DROP ON `my_shop`.* TO u|GRANT DROP ON `my-shop`.* TO u")]
    [InlineData(@"GRANT DROP ON `my\_shop`.* TO `a`@`%`", "GRANT DROP ON `my_shop`.* TO u")]
    [InlineData("GRANT DROP ON `not_yet`.* TO `a`@`%`", "GRANT DROP ON `not_yet`.* TO u")]
    [InlineData("GRANT EXECUTE ON FUNCTION `my_shop`.`f` TO `a`@`%`", "GRANT EXECUTE ON FUNCTION `my_shop`.`f` TO u")]
    [InlineData("REVOKE SELECT ON `pay`.* FROM `a`@`%`", "REVOKE SELECT ON `pay`.* FROM u")]
    public void A_grant_is_cut_down_to_an_applications_rights(string line, string expected) =>
        Assert.Equal(expected, string.Join('|', Grant.Read(line)!.For("u", ["mysql", "mysqlha", "my_shop", "my-shop"])));

    [Fact]
    public void No_name_changes_the_meaning_of_a_grant()
    {
        var random = new Random(1);
        string Name() => Sql.Name(string.Concat(random.GetItems(Pieces, random.Next(1, 6))));
        for (var run = 0; run < 2000; run++)
        {
            var grant = $"GRANT SELECT ({Name()}, {Name()}), DELETE ON {Name()}.{Name()}";
            var user = $"{Name()}@{Name()}";
            Assert.Equal([$"{grant} TO u"], Grant.Read($"{grant} TO {user}")!.For("u", []));
            Assert.Null(Grant.Read($"GRANT {Name()}@{Name()} TO {user}"));
            Assert.Null(Grant.Read($"GRANT PROXY ON {Name()}@{Name()} TO {user}"));
        }
    }

    [Theory]
    [InlineData("admin@db.example.com", "admin db.example.com 3306")]
    [InlineData("me@corp@[::1]:3307", "me@corp ::1 3307")]
    [InlineData("admin:secret@db", null)]
    [InlineData("admin@db:65536", null)]
    [InlineData("admin@db;Port=1", null)]
    [InlineData("admin@db\n", null)]
    [InlineData("db", null)]
    public void A_source_is_named_by_user_host_and_port(string text, string? expected) =>
        Assert.Equal(expected, LinkLogin.Read(text) is var (user, host, port) ? $"{user} {host} {port}" : null);
}
