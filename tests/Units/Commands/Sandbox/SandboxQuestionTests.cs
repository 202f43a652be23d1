using MySqlHa.Machines.Hosts;
using Xunit;

namespace MySqlHa.Tests.Units.Sandbox;

/// <summary>Commands of the sandbox that delete data, on a real terminal and without one.</summary>
public sealed class SandboxQuestionTests
{
    /// <param name="typed">The user's input, or null if there is no terminal.</param>
    [Theory]
    [InlineData("replace 2", "no", "(node2)", 4, true)]
    [InlineData("down", "", "(down)", 4, true)]
    [InlineData("down", "down", "(down)", 0, false)]
    [InlineData("down --yes", "no", "is down", 0, false)]
    [InlineData("down --keep-data", "no", "is down", 0, true)]
    [InlineData("down", null, "is down", 0, false)]
    public async Task Only_a_terminal_gets_a_prompt(string words, string? typed, string said, int exit, bool kept)
    {
        using var sandbox = new TemporarySandbox("127.0.62.71");
        var rows = Directory.CreateDirectory(Path.Combine(sandbox.Place.Node("2").DataDirectory, "mysql")).FullName;
        var command = $"dotnet '{Path.Combine(AppContext.BaseDirectory, "mysqlha.dll")}' sandbox {words} --base-ip {sandbox.Place.BaseIp}";
        using var deadline = new CancellationTokenSource(TimeSpan.FromSeconds(60));

        var run = await Shell.RunAsync(
            typed is null ? "sh" : "script", typed is null ? ["-c", command] : ["-qec", command, "/dev/null"], $"{typed}\n",
            environment: [new("MYSQLHA_SANDBOX_HOME", sandbox.Home), new("TERM", "dumb")], cancellation: deadline.Token);

        Assert.True(run.ExitCode == exit && run.Out.Contains(said, StringComparison.Ordinal), run.ToString());
        Assert.Equal(kept, Directory.Exists(rows));
    }
}
