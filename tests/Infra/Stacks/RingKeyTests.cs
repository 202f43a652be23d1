using MySqlHa.Infra.Plan;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Infra.Stacks;

/// <summary>The ring keeps the key that operators installed last, and a new machine gets that key.</summary>
[Collection(PulumiCollection.Name)]
public sealed class RingKeyTests : IDisposable
{
    private readonly DirectoryInfo _etc = Directory.CreateTempSubdirectory("mha-ring-key-");

    public void Dispose() => _etc.Delete(recursive: true);

    [Theory]
    [InlineData(false, "node3")]
    [InlineData(true, "node1")]
    public async Task The_key_is_read_from_a_member_or_initially_the_first_machine_and_sent_to_all(bool first, string from)
    {
        var run = await StackRun.OfAsync(leader: "node3", first: first);
        var read = run.Named("ring-key-now");
        Assert.Equal($"198.51.100.{from[4]}", read.Map("connection")["host"]);
        Assert.Equal($"stdout-{from}-own-host-key", read.Map("connection")["hostKey"]);
        Assert.Equal($"{StackRun.Marker}-ring-key", read.Text("stdin"));
        Assert.All(
            new[] { 1, 2, 3 }, n => Assert.Equal($"{StackRun.Marker}-ring-key-now", run.Named($"node{n}-ring-key").Text("stdin")));
    }

    [Fact]
    public async Task A_new_machine_triggers_a_new_read_of_the_key_and_existing_machines_are_unchanged()
    {
        var five = await StackRun.OfAsync(new Dictionary<string, string> { ["nodes"] = "5" });
        var read = five.Named("ring-key-now");
        Assert.Equal(Enumerable.Range(1, 5).Select(n => $"node{n}-machine-id"), read.List<string>("triggers"));
        Assert.Superset(new HashSet<string> { "connection", "create", "stdin" }, read.Options.IgnoreChanges.ToHashSet());
        Assert.All(new[] { 1, 5 }, n => Assert.Equal(["stdin"], five.Named($"node{n}-ring-key").Options.IgnoreChanges));
        Assert.NotEqual(true, read.Options.Protect); // otherwise the key could not be read again
    }

    [Fact(Skip = "needs Linux", SkipUnless = nameof(Has.Linux), SkipType = typeof(Has))]
    public async Task An_installed_key_wins_over_the_supplied_key()
    {
        Assert.Equal((0, "the first\n"), await RunAsync(Steps.CurrentRingKey(), "the first"));
        Write("release", "0123456789ab");
        var (code, output) = await RunAsync(Steps.CurrentRingKey(), "the first");
        Assert.Equal(1, code);
        Assert.Contains("this node has no ring key in", output, StringComparison.Ordinal);
        Write("ring.key", "two keys,\nthe second accepted\n");
        Assert.Equal((0, "two keys,\nthe second accepted\n"), await RunAsync(Steps.CurrentRingKey(), "the first"));
    }

    [Fact(Skip = "needs Linux", SkipUnless = nameof(Has.Linux), SkipType = typeof(Has))]
    public async Task A_machine_installs_a_key_only_once()
    {
        var put = Steps.PutRingKey(Good.Plan().Nodes[1]).Replace("chown mysqlha:mysqlha", "true", StringComparison.Ordinal);
        Assert.Equal((1, "node2 (10.20.1.11): no ring key came over standard input: run pulumi up again\n"), await RunAsync(put, ""));
        Assert.Equal((0, ""), await RunAsync(put, "one"));
        Assert.Equal((0, ""), await RunAsync(put, "one"));
        Assert.Equal((0, "node2: keeps the ring key that it has\n"), await RunAsync(put, "another"));
        Assert.Equal("one", File.ReadAllText(Path.Combine(_etc.FullName, "ring.key")));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(Path.Combine(_etc.FullName, "ring.key")));
        _ = Assert.Single(_etc.GetFiles());
    }

    [Fact(Skip = "needs Linux", SkipUnless = nameof(Has.Linux), SkipType = typeof(Has))]
    public async Task An_empty_key_is_repaired_from_the_stacks()
    {
        Write("release", "0123456789ab");
        Write("ring.key", "");
        Assert.Equal((0, "the first\n"), await RunAsync(Steps.CurrentRingKey(), "the first"));
        var put = Steps.PutRingKey(Good.Plan().Nodes[1]).Replace("chown mysqlha:mysqlha", "true", StringComparison.Ordinal);
        Assert.Contains("its ring key was empty", (await RunAsync(put, "the first")).Output, StringComparison.Ordinal);
        Assert.Equal("the first", File.ReadAllText(Path.Combine(_etc.FullName, "ring.key")));
    }

    private void Write(string file, string text) => File.WriteAllText(Path.Combine(_etc.FullName, file), text);

    /// <summary>Runs a command in a temporary folder, as the current user.</summary>
    private Task<(int Code, string Output)> RunAsync(string command, string stdin)
    {
        var here = command.Replace("/etc/mysqlha", _etc.FullName, StringComparison.Ordinal)
            .Replace("root='sudo -n'", "root=", StringComparison.Ordinal);
        return LocalShell.RunAsync("-s", $"printf %s {Shell.Quoted(stdin)} | {{ {here}\n}}");
    }
}
