using MySqlHa.Model;
using MySqlHa.Runtime;
using Xunit;

namespace MySqlHa.Tests.Units.Backups.Following;

public sealed class InheritedPasswordTests
{
    private static readonly ClusterAccountNames Primary = Accounts(1);
    private static readonly ClusterAccountNames NewStandby = Accounts(2);

    [Fact]
    public void A_standby_inherits_only_the_applications_password()
    {
        var standby = Accounts(2, NewStandby.Seal("", Primary.Application.Password));

        Assert.NotEqual(Primary.Application, NewStandby.Application);
        Assert.Equal(Primary.Application, standby.Application);
        Assert.Equal(NewStandby.Agent, standby.Agent);
        Assert.Equal(NewStandby.Cloning, standby.Cloning);
    }

    [Fact]
    public void An_inherited_password_holds_only_for_its_rotation()
    {
        var standby = Accounts(2, NewStandby.Seal("one", Primary.SaltedPassword("one")));

        Assert.Equal(Primary.SaltedPassword("one"), standby.SaltedPassword("one"));
        Assert.Equal(NewStandby.SaltedPassword("two"), standby.SaltedPassword("two"));
    }

    [Fact]
    public void The_stored_form_is_fixed_and_depends_on_the_secret_and_the_rotation()
    {
        var stored = new InheritedLogin("salt", "sV13ZtFYOQ2zTVUR5sWr3Q==");

        Assert.Equal("sample-password", Accounts(2, stored).SaltedPassword("salt"));
        Assert.Equal(stored, NewStandby.Seal("salt", "sample-password"));
        Assert.NotEqual(stored.Sealed, NewStandby.Seal("other", "sample-password").Sealed);
        Assert.NotEqual(stored.Sealed, Primary.Seal("salt", "sample-password").Sealed);
    }

    private static ClusterAccountNames Accounts(byte secret, InheritedLogin? login = null) =>
        new([.. Enumerable.Repeat(secret, 32)], "app", login);
}
