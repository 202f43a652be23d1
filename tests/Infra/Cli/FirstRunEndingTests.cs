using MySqlHa.Tests.Infra.Stacks;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Infra.Cli;

/// <summary>Runs tools/first-run with shell functions in place of all programs that it calls.</summary>
public sealed class FirstRunEndingTests
{
    [Theory(Skip = "needs Linux", SkipUnless = nameof(Has.Linux), SkipType = typeof(Has))]
    [InlineData("no", "up", "init preview rm", "FAILED")]
    [InlineData("yes", "up", "init preview up destroy rm", "delete snapshots")]
    [InlineData("yes", "up|destroy", "init preview up destroy", "still costs money")]
    public async Task A_declined_or_failed_run_removes_what_it_made_or_says_how(string answer, string failing, string calls, string report)
    {
        using var folder = new TemporaryDirectory();
        var (code, output) = await LocalShell.RunAsync("-s", $$"""
            pulumi() {
                grep -owE 'init|preview|up|destroy|rm' <<<"$*" >>'{{folder.File("calls")}}'
                [[ ! $1 =~ {{failing}} ]]
            }
            aws() { :; }; ssh() { :; }; curl() { :; }
            export -f pulumi aws ssh curl
            echo {{answer}} | '{{Repository.Root}}/tools/first-run' eu-central-1
            """);

        Assert.Equal(1, code);
        Assert.Equal(calls.Split(' '), await File.ReadAllLinesAsync(folder.File("calls")));
        Assert.Contains(report, output, StringComparison.Ordinal);
    }
}
