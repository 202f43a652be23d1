using MySqlHa.Installation;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Installation;

/// <summary>A script and its input reach bash in one stream.</summary>
public sealed class RemoteScriptTests
{
    [Fact]
    public Task The_package_arrives_unchanged_and_is_synced() => AssertInputAsync(RemoteScript.Packages(null, lacksMysql: false, []));

    [Fact]
    public Task The_ring_key_arrives_unchanged_and_is_synced() => AssertInputAsync(RemoteScript.Node("name: db1\n"));

    private static async Task AssertInputAsync(string script)
    {
        const string Main = "\nmain() {";
        const string Harmless = "\nmain() { cat; }\nflush() { echo synced; }\nunused() {";
        Assert.Contains(Main, script, StringComparison.Ordinal);

        var input = script.Replace(Main, Harmless, StringComparison.Ordinal) + "the input\n";
        var (_, output, _) = await new ProgramCall("bash", "-s") { Input = input }.TryAsync();

        Assert.Equal("the input\nsynced\n", output);
    }
}
