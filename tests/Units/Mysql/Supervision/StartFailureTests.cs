using MySqlHa.Supervision;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Supervision;

public sealed class StartFailureTests
{
    [Theory]
    [InlineData("mysqld: [ERROR] Failed to open required defaults file: /d/run/my.cnf", true)]
    [InlineData("2026-03-01T00:00:00Z 0 [ERROR] [MY-013276] [Server] Failed to set datadir (OS errno: 13 - Permission denied)", true)]
    [InlineData("2026-03-01T00:00:00Z 0 [ERROR] [MY-000067] [Server] unknown variable 'x=1'.", false)]
    public void A_mysqld_that_may_not_use_its_files_gets_advice_about_AppArmor(string logged, bool isDenied)
    {
        using var folder = new TemporaryDirectory();
        var log = folder.File("mysqld.log");
        File.WriteAllLines(log, [logged]);
        var options = new MysqldOptions
        {
            Command = "mysqld", DataDirectory = "/d/mysql", RunDirectory = "/d/run", Host = "127.0.0.1", ServerId = 1, ErrorLog = log,
        };

        var failure = StartFailure.FromExit(new ExitReport(1, ExitCode: 1, Signal: null, []), new MysqldErrorLog(log, 0), options);

        Assert.Equal(isDenied ? SupervisionError.Permissions : SupervisionError.ExitedDuringStart, failure.Error);
        Assert.Equal(isDenied, failure.Message.Contains("/etc/apparmor.d/local/usr.sbin.mysqld", StringComparison.Ordinal));
    }
}
