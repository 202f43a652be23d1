using MySqlHa.Backups;
using Xunit;

namespace MySqlHa.Tests.Units.Backups.Restoring;

public sealed class RestoreAccountTests
{
    [Fact]
    public void The_password_satisfies_validate_password()
    {
        var account = RestoreRun.MakeAccount();
        Assert.Contains(account.Password, char.IsAsciiLetterLower);
        Assert.Contains(account.Password, char.IsAsciiLetterUpper);
        Assert.Contains(account.Password, char.IsAsciiDigit);
        Assert.Contains(account.Password, c => !char.IsAsciiLetterOrDigit(c));
        Assert.InRange(account.User.Length, 1, 32);
    }
}
