using System.Net;
using MySqlHa.Administration;
using MySqlHa.Tests.Fixtures.Cli;
using Xunit;

namespace MySqlHa.Tests.Units.Sessions;

public sealed class ProxyCommandTests
{
    [Theory]
    [InlineData("--listen", "localhost:6450")]
    [InlineData("--listen", "127.0.0.1:70000")]
    [InlineData("--leader-timeout", "soon")]
    [InlineData("--max-connections", "0")]
    [InlineData("--lost-lock", "pool")]
    [InlineData("--certificate", "/no/such.pem")]
    [InlineData("--token-file", "/no/such")]
    public async Task A_bad_option_is_named_with_its_value(string option, string value)
    {
        var run = await CommandLineRun.OfAsync("proxy", "--address", "127.0.0.1:1", option, value);
        run.Expect(2);
        Assert.Matches($"{option}:? '{value}'", run.Error);
    }

    [Theory]
    [InlineData("10.1.%", "10.1.2.3", true, true)]
    [InlineData("10.1.2._", "10.1.2.33", false, false)]
    [InlineData("10.0.0.0/8", "::1", false, false)]
    [InlineData("10.1.0.0/255.255.0.0", "10.1.2.3", true, true)]
    [InlineData("FD00::%", "fd00::2", true, true)]
    [InlineData("localhost", "127.0.0.1", false, true)]
    [InlineData("%.example.org", "10.1.2.3", false, null)]
    [InlineData("10.1.2.3/8", "10.1.2.3", null, null)]
    public void An_accounts_host_matches_or_is_undecided(string host, string address, bool? byNumber, bool? withNames) => Assert.Equal(
        (byNumber, withNames),
        (AccountHost.Matches(host, IPAddress.Parse(address), false), AccountHost.Matches(host, IPAddress.Parse(address), true)));
}
