using MySqlHa.Connections;
using MySqlHa.Linking;
using MySqlHa.Model;
using Xunit;

namespace MySqlHa.Tests.Units.Linking;

public sealed class GrantTests
{
    private static readonly string[] Pieces = ["`", " ON *.* TO ", "'", ".", "*", "\n", "é", ", ", " WITH GRANT OPTION", "x", "\\", "%"];

    [Theory]
    [InlineData("GRANT RELOAD, CREATE USER ON *.* TO `a`@`%` WITH GRANT OPTION", "RELOAD, CREATE USER, GRANT OPTION")]
    [InlineData("GRANT CONNECTION_ADMIN,SYSTEM_USER ON *.* TO `a`@`%` WITH GRANT OPTION", "CONNECTION_ADMIN, SYSTEM_USER")]
    [InlineData("GRANT USAGE ON `s`.* TO `a`@`%` WITH GRANT OPTION", "GRANT OPTION on s")]
    [InlineData("GRANT SELECT (id, Mail), INSERT ON `s`.`t` TO `a`@`%`", "INSERT/SELECT (`Mail`)/SELECT (`id`) on s.t")]
    [InlineData("GRANT EXECUTE ON FUNCTION `s`.`f` TO `a`@`%`", "EXECUTE on s.f")]
    [InlineData("REVOKE SELECT, DROP ON `pay`.* FROM `a`@`%`", "DROP/SELECT on pay")]
    public void A_line_is_read_as_single_rights(string line, string expected) =>
        Assert.Equal(expected, string.Join(", ", Right.Describe(Grant.Read(line)!.All)));

    /// <summary>Each grant is a privilege and a pattern.</summary>
    [Theory]
    [InlineData("DROP my%", "DROP on my-shop, DROP on my_shop, DROP on mysql", "")]
    [InlineData(@"DROP my\_shop", "DROP on my_shop", "")]
    [InlineData("DROP not_yet", "DROP on not_yet", "")]
    [InlineData(@"DROP my_s%,SELECT my\_shop", "DROP on my-shop, SELECT on my_shop", "")]
    [InlineData("DROP my%p,SELECT my_shop", "", "DROP/SELECT on my-shop, DROP/SELECT on my_shop")]
    public void Only_the_first_matching_pattern_counts(string grants, string kept, string lost)
    {
        var lines = grants.Split(',').Select(grant => grant.Split(' ')).Select(words => $"GRANT {words[0]} ON `{words[1]}`.* TO `a`@`%`");
        var account = new SourceAccount("a", "%", "", IsLocked: false, "", [.. lines]);
        var rights = new SchemaRights([account], ["my-shop", "my_shop", "mysql"], [], hasPatterns: true);
        Assert.Equal(kept, string.Join(", ", Right.Describe(rights.Kept(account))));
        Assert.Equal(lost, string.Join(", ", Right.Describe(rights.Lost(account))));
    }

    [Fact]
    public void No_name_changes_the_meaning_of_a_grant()
    {
        var random = new Random(1);
        string Text() => string.Concat(random.GetItems(Pieces, random.Next(1, 6)));
        string Name() => Sql.Name(Text());
        for (var run = 0; run < 2000; run++)
        {
            var (first, second, table, user) = (Name(), Name(), $"{Name()}.{Name()}", $"{Name()}@{Name()}");
            var grant = Grant.Read($"GRANT SELECT ({first}, {second}), DELETE ON {table} TO {user}")!;
            Assert.Equal($"GRANT SELECT ({first}), SELECT ({second}), DELETE ON {table} TO u", grant.ToSql("u"));
            var (role, host) = (Text(), Text());
            var roles = $"GRANT {Sql.Name(role)}@{Sql.Name(host)},`r`@`%` TO {user}";
            Assert.Null(Grant.Read(roles));
            Assert.Equal([$"{Sql.Quoted(role)}@{Sql.Quoted(host)}", "'r'@'%'"], Grant.Roles(roles));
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
